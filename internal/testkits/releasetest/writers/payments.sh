# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: the pending records that the release's clients and its command give users to store.
# The release's own table of clients runs them. Needs Python, and "npm ci --prefix hack/page".

cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators: [{name: alice, stake: 1}]
  builder: {when: manual}
  faucet: {enabled: true}
  ledger:
    devAccounts: {count: 4, balance: 1000}
EOF

ln -s "$package/../../../hack/page/node_modules" "$work/source/hack/page/node_modules"
cp "$testdata/payments_test.go" "$work/source/test/clients/write_payments_test.go"

up -f network.yaml
await holds status .voting
POSNET_TEST_FULL=1 CI=true go test -C "$work/source" -trimpath -vet=off -count=1 ./test/clients -run '^TestWritePayments$' \
  -url "$url" -payments "$PWD/payments.json"
jq -e '[.Go[], .JavaScript[], .Python[] | .record.t | strings] | length == 6' payments.json

holds status '.poolSize == 8'
"$posnet" mine 1
holds status '.height == 1 and .poolSize == 0'

call status >reported/status.json
stop
