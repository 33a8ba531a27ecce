# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: records with data, inside and above a stored segment of the index.

segment_blocks=1024 # a node stores no shorter segment

# start RULE runs the network with a builder rule. One validator keeps the archive small.
start() {
  cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators: [{name: alice, stake: 1}]
  builder: {when: "$1", interval: 10ms}
  consensus: {minBlockInterval: 1ms}
  ledger:
    blockReward: 0
    maxDataBytes: 64
    devAccounts: {count: 2, balance: 1000}
EOF
  up -f network.yaml
  await holds status .voting
}

send() { "$posnet" send --url "$url" "$@"; }

start 'pool.size >= 1'
send --from dev0 --to dev1 50 --data order-17
printf '\0\377\n' | send --from dev0 --data-file -
send --from dev1 --to dev0 5
send --from dev1 --to label:shop 7 --data "$(printf 'é%.0s' {1..32})" # the most data
stop

start "pool.size >= 1 || height <= $segment_blocks"
await holds status ".index.head == $segment_blocks"
send --from dev0 --to dev1 3 --data order-18
stop

# The restart moves the blocks from the write-ahead log to a table.
start 'pool.size >= 1'
send --from dev1 --to dev0 2 --data refund-18

call status >reported/status.json
for account in dev0 dev1 label:shop; do
  report "node/balance-${account#label:}" balance "$account" -o json
  report "node/history-${account#label:}" history "$account" -o json
done

report node/page-1 history dev0 --limit 3 -o json
report node/page-2 history dev0 --cursor "$(jq -er .next reported/node/page-1.json)" -o json
report node/block-by-hash call --fail "{\"op\":\"block\",\"args\":{\"hash\":$(call block '{"height":2}' | jq .hash)}}"

order=$(jq -r '.records[-1].id' reported/node/history-dev0.json)
report node/proof proof "$order" -o json
"$posnet" proof --url "$url" "$order" --write proof.json
report offline/proof proof --check proof.json --network "$(jq -r .networkId reported/status.json)" -o json
stop
