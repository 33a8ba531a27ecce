# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: the objects of a network with regions, a finished run of an experiment, and a running test.
# The release's own test environment provides the cluster.

cp "$testdata/move_test.go" "$work/source/controllers/test/apiserver/write_move_test.go"
cp "$testdata/experiment_test.go" "$work/source/controllers/test/apiserver/write_experiment_test.go"
POSNET_TEST_FULL=1 go test -C "$work/source" -trimpath -vet=off -count=1 ./controllers/test/apiserver -run '^TestWriteExperiment$' \
  -objects "$PWD/objects.json"

jq -e 'any(.[].status.steps[]?; .measures and .stake and .latencyByRegion and .load.committedInStep)' objects.json
jq -e '[.[] | select(.kind == "PosTest") | .status.verdict // .status.step] | sort == ["Passed", "second"]' objects.json
