# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: a slash, a deposit that waits for a stopped validator, their events, and proofs.

# The long window keeps carol out of jail, which would end the wait.
cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators:
    - {name: alice, stake: 4000000}
    - {name: bob, stake: 3000000}
    - {name: carol, stake: 2000000}
    - {name: dave, stake: 1000000}
  staking:
    epochBlocks: 5
    downtime: {windowBlocks: 1000}
  builder: {when: "true"}
  consensus: {minBlockInterval: 500ms}
  ledger:
    blockReward: 100
    maxDataBytes: 64
    devAccounts: {count: 3, balance: 3000000}
EOF

go build -C "$testdata" -o "$work/equivocate" equivocate.go
up -f network.yaml
await holds status '.voting and .peers == 3'

run delegate --from dev2 --to dave 200000
await holds staking '.totals.pending == 0'
call status | jq -r '"\(.height):\(.headHash)"' >trusted-block.txt

"$work/equivocate" -url "127.0.0.1:$((port + 3))" -authority .posnet/stored/authority.json
await holds staking 'any(.validators[]; .state == "banned" and .effectiveStake == 0)'

# With this deposit, alice and bob would be no quorum without carol.
"$posnet" stop carol
run delegate --from dev1 --to carol 1900000
record=$(run send --from dev0 --to dev2 50 --data order-17 -o json | jq -r .id)
await holds staking '.epochDelay >= 3'

halt
holds staking '.awaited == ["carol"] and .totals.pending == 1900000'

call status >reported/status.json
for op in staking validators stakes handovers events; do
  report "node/$op" call --fail "{\"op\":\"$op\"}"
done
for account in dev1 dev2; do
  report "node/balance-$account" balance "$account" -o json
  report "node/delegations-$account" delegations "$account" -o json
  key=$(jq .account "reported/node/balance-$account.json")
  report "node/events-$account" call --fail "{\"op\":\"events\",\"args\":{\"account\":$key}}"
done

report_proofs "$record"
stop
