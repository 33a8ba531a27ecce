# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: a staking network with two checkpoints, a revert, and a retention that posnet set has raised.

# The chain rests between commands, so a checkpoint and its reports are of the same block.
cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators:
    - {name: alice, stake: 4000000, commissionPercent: 10}
    - {name: bob, stake: 4000000, storage: {archive: true}}
  storage: {keepBlocks: 2000}
  staking: {epochBlocks: 5, unbondingBlocks: 20}
  builder: {when: "pool.size >= 1", interval: 10ms}
  consensus: {minBlockInterval: 1ms}
  ledger:
    blockReward: 100
    devAccounts: {count: 2, balance: 1000000}
EOF

is_at_rest() {
  local height
  height=$(call status | jq .height)
  sleep 3
  holds status ".height == $height and .index.head == $height" && at 1 holds status ".height == $height"
}

# report_state GROUP stores the head, the stakes and the accounts.
report_state() {
  await is_at_rest

  call status >"reported/status-$1.json"
  report "$1/staking" call --fail '{"op":"staking"}'
  for account in dev0 dev1; do
    for command in balance history delegations; do
      report "$1/$command-$account" "$command" "$account" -o json
    done
  done
}

up -f network.yaml
await holds status '.voting and .peers == 1'
run delegate --from dev0 --to alice 300000
await holds staking '.totals.pending == 0'

# The edit restarts alice. That moves her blocks to a table, which the checkpoints then share.
"$posnet" set 'storage: {keepBlocks: 5000}'
run send --from dev0 --to dev1 50
report_state first
"$posnet" checkpoint save first

run delegate --from dev1 --to bob 40000
run undelegate --from dev0 --validator alice 70000
report_state second
"$posnet" checkpoint save second

# From here on, only the second checkpoint has its blocks.
"$posnet" revert first
run delegate --from dev1 --to alice 9000
report_state node
report offline/checkpoints checkpoint list -o json

holds status '.reverts == 1'
call status >reported/status.json
stop

jq -e '. == {keepBlocks: 2000, archives: ["bob"]}' .posnet/stored/retention.json
