# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: the objects of a cluster whose operator has stopped in the middle of a move.
# The release's own test environment provides the cluster.

cp "$testdata/move_test.go" "$work/source/controllers/test/apiserver/write_move_test.go"
POSNET_TEST_FULL=1 go test -C "$work/source" -trimpath -vet=off -count=1 ./controllers/test/apiserver -run '^TestWriteMove$' \
  -objects "$PWD/objects.json"

jq -e '[.[].metadata | select(.deletionTimestamp).name] == ["data-alpha-dave-0"]' objects.json
jq -e 'any(.[]; .kind == "PosNetwork" and all(.status.validatorStatuses[]; .executedFrom))' objects.json
jq -e '[.[].status.validatorStatuses[]? | select(.moving).name] == ["dave"]' objects.json
