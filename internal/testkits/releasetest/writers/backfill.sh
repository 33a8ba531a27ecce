# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: a staking network whose validator bob has lost his disk, and was stopped during backfill.

# alice is a quorum without bob. The rewards change the validator set in each epoch.
cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators:
    - {name: alice, stake: 9000000}
    - {name: bob, stake: 1000}
  storage: {keepBlocks: 1000}
  staking: {epochBlocks: 100}
  builder: {when: "pool.size >= 1", interval: 10ms}
  consensus: {minBlockInterval: 1ms}
  ledger:
    blockReward: 100
    devAccounts: {count: 2, balance: 1000000}
EOF

up -f network.yaml
await holds status '.voting and .peers == 1'

# Backfill fetches the newest blocks first, so bob gets only the second payment.
"$posnet" mine 200
run send --from dev0 --to dev1 5
"$posnet" mine 800
run send --from dev0 --to dev1 7
"$posnet" mine 100

# A node keeps the blocks after its snapshots. The restart replaces that of the genesis.
"$posnet" stop alice
"$posnet" start alice
await holds status '.oldest > 3'

# Each response has at most 256 blocks, and the delay leaves time to stop bob between two of them.
"$posnet" fault delay 3s alice --for 1h
"$posnet" fault wipe bob &
wipe=$!

# Until he votes, bob requests further blocks, so the stored chain would grow at its next start.
await at 1 holds status '.voting and .backfill.active and .oldest < .backfill.executedFrom'
at 1 call status | jq .backfill >reported/backfill-bob.json

# The command would wait for the end of the backfill.
kill "$wipe"
wait "$wipe" || true
"$posnet" stop bob
"$posnet" fault clear

await holds status '.index.head == .height'
call status >reported/status.json
run history dev0 -o json >reported/history.json
call draw "$(jq -c '{height: .records[0].height, limit: 1}' reported/history.json)" >reported/draw.json
stop

verify .posnet/stored/bob >reported/verify-bob.json
jq -e --slurpfile history reported/history.json --slurpfile backfill reported/backfill-bob.json '
  .chains[0] as $bob | [$history[0].records[].height] as [$second, $first]
  | $first < $bob.from and $bob.from <= $second and $second < $backfill[0].executedFrom' reported/verify-bob.json
