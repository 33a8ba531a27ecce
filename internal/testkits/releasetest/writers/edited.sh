# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: two networks that differ from their manifests because of posnet set.

# The built-in network has no file, so its directory alone has the settings of its genesis.
up
await holds status .voting
"$posnet" set --reset 'ledger: {blockReward: 10}'
run send --from dev0 --to dev1 50
call status >reported/status-dev.json
report dev/history-dev1 history dev1 -o json
stop

cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators:
    - {name: alice, stake: 50}
    - {name: bob, stake: 30}
  builder: {when: "pool.size >= 1", interval: 50ms}
  consensus: {minBlockInterval: 50ms}
  ledger:
    devAccounts: {count: 2, balance: 1000}
EOF

# After the edit, the quorum needs each validator, also carol, whom the manifest lacks.
up -f network.yaml
await holds status '.voting and .peers == 1'
"$posnet" set --network stored 'validators: [{name: bob, stake: 50}, {name: carol, stake: 50}]' 'logLevel: debug'
for _ in 1 2 3; do
  run send --from dev0 --to dev1 7
done
await holds validators '[.validators[].effectiveStake] | sort == [50, 50, 50]'

halt
call status >reported/status.json
report node/history-dev1 history dev1 -o json
stop
