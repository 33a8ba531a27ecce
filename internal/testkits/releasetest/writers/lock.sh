# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: the objects of a cluster that has lost a host during a move, so that a key stays locked.
# The release's own test environment provides the cluster.

cp "$testdata/move_test.go" "$work/source/controllers/test/apiserver/write_move_test.go"
POSNET_TEST_FULL=1 go test -C "$work/source" -trimpath -vet=off -count=1 ./controllers/test/apiserver -run '^TestWriteLock$' \
  -objects "$PWD/objects.json"

jq -e '[.[].metadata | select(.annotations["posnet.dev/in-use-on"]).name] == ["alpha-dave-keys"]' objects.json
