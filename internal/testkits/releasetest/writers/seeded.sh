# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: a network with a seed and with regions, whose time has moved before and after a checkpoint.

cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators:
    - {name: alice, stake: 50, region: europe}
    - {name: bob, stake: 50, region: lab}
  regions: [{name: lab, roundTrips: {europe: 4ms}}]
  builder: {when: manual}
  consensus: {minBlockInterval: 1ms}
  faucet: {enabled: true}
  ledger:
    blockReward: 100
    devAccounts: {count: 2, balance: 1000}
EOF

up -f network.yaml --seed 7
await holds status '.voting and .peers == 1'

"$posnet" mine --advance 336h
call status >reported/status-first.json
"$posnet" checkpoint save first

# After a revert, the same call must give these blocks the same winners.
"$posnet" mine 16
call blocks >reported/blocks.json

"$posnet" mine --advance 24h
await holds status '.index.head == .height'
call status >reported/status.json
stop

jq -e '.advancedSeconds == 336 * 3600' reported/status-first.json
jq -e '.advancedSeconds == 360 * 3600 and .regions.own == "europe"' reported/status.json
