# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: the objects of a cluster whose operator has committed a reset, and stopped during the deletion.
# The release's own test environment provides the cluster.

cp "$testdata/move_test.go" "$work/source/controllers/test/apiserver/write_move_test.go"
cp "$testdata/reset_test.go" "$work/source/controllers/test/apiserver/write_reset_test.go"
POSNET_TEST_FULL=1 go test -C "$work/source" -trimpath -vet=off -count=1 ./controllers/test/apiserver -run '^TestWriteReset$' \
  -objects "$PWD/objects.json"

jq -e 'any(.[]; .status.reset.state == "Running")' objects.json
jq -e '[.[] | select(.kind == "PersistentVolumeClaim" and (.metadata.deletionTimestamp | not))] | length == 2' objects.json
