# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: the objects of a network on two hosts, as the release's operator has written them.
# The release's own test environment provides the cluster.

cp "$testdata/hosts_test.go" "$work/source/controllers/test/apiserver/write_hosts_test.go"
POSNET_TEST_FULL=1 go test -C "$work/source" -trimpath -vet=off -count=1 ./controllers/test/apiserver -run '^TestWriteHosts$' \
  -objects "$PWD/objects.json"

jq -e 'any(.[]; .kind == "PosNetwork" and all(.status.validatorStatuses[]; .host and .executedFrom))' objects.json
