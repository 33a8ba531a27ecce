# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: the objects of a cluster whose chain is lost, and whose reset waits for the trial of an image.
# The release's own test environment provides the cluster.

cp "$testdata/move_test.go" "$work/source/controllers/test/apiserver/write_move_test.go"
cp "$testdata/trial_test.go" "$work/source/controllers/test/apiserver/write_trial_test.go"
POSNET_TEST_FULL=1 go test -C "$work/source" -trimpath -vet=off -count=1 ./controllers/test/apiserver -run '^TestWriteTrial$' \
  -objects "$PWD/objects.json"

jq -e 'any(.[]; .status.reset.state == "Waiting" and .status.reset.deadline) and any(.[]; .kind == "Job")' objects.json
jq -e 'any(.[]; .metadata.annotations["posnet.dev/chain-record"] // "{}" | fromjson | .lostAt)' objects.json
