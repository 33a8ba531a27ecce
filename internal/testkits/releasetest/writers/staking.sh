# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: tokens and validators in each state of staking, a snapshot, and proofs.

accounts=(dev0 dev1 dev2)

# Blocks are slow, so that several commands fit into one epoch.
cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators:
    - {name: alice, stake: 4000000, commissionPercent: 10}
    - {name: bob, stake: 4000000}
    - {name: carol, stake: 1000000}
    - {name: dave, stake: 1000000}
  staking:
    epochBlocks: 20
    unbondingBlocks: 40
    downtime: {windowBlocks: 10, slashPercent: 1, jailBlocks: 50}
  builder: {when: "true"}
  consensus: {minBlockInterval: 500ms}
  ledger:
    blockReward: 100
    maxDataBytes: 64
    devAccounts: {count: 3, balance: 1000000}
EOF

cat >restored.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: restored}
spec:
  validators: [{name: erin, stake: 1}]
  builder: {when: "pool.size >= 1"}
  ledger: {snapshot: saved}
EOF

await_state() { await holds staking "any(.validators[]; .name == \"$1\" and .state == \"$2\")"; }

go build -C "$testdata" -o "$work/equivocate" equivocate.go
up -f network.yaml
await holds status '.voting and .peers == 3'

run delegate --from dev0 --to alice 300000
run delegate --from dev2 --to carol 100000
run delegate --from dev2 --to dave 200000
await holds staking '.totals.pending == 0 and .head % 20 >= 2'
call status | jq -r '"\(.height):\(.headHash)"' >trusted-block.txt
run undelegate --from dev0 --validator alice 70000

"$work/equivocate" -url "127.0.0.1:$((port + 3))" -authority .posnet/stored/authority.json
await_state dave banned
"$posnet" stop carol
await_state carol jailed

await holds staking '.totals.unbonding > 0 and .head % 20 >= 2 and .head % 20 <= 8'
record=$(run send --from dev1 --to dev2 50 --data order-17 -o json | jq -r .id)
run delegate --from dev1 --to bob 40000
run undelegate --from dev2 --validator dave 30000

halt
holds staking '.totals.pending > 0 and .totals.unbonding > 0 and any(.validators[]; .state == "jailed")'

call status >reported/status.json
for op in staking validators stakes handovers; do
  report "node/$op" call --fail "{\"op\":\"$op\"}"
done
for account in "${accounts[@]}"; do
  for command in balance history delegations; do
    report "node/$command-$account" "$command" "$account" -o json
  done
done

report_proofs "$record"
run snapshot save saved >snapshot.yaml
stop

up -f restored.yaml -f snapshot.yaml --dir "$work/restored"
await holds status .voting
for account in "${accounts[@]}"; do
  report "restored/balance-$account" balance "$account" -o json
done
stop
