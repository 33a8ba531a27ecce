# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: a validator that prunes, an archive with the only copy of the first blocks, and an archive
# that began at a snapshot.

keep_blocks=1000 # the smallest limit

# write_manifest [NODE] takes a further entry for the list of validators.
write_manifest() {
  cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators:
    - {name: alice, stake: 1}
    - {name: early, stake: 0, storage: {archive: true}}
    ${1:-}
  storage: {keepBlocks: $keep_blocks}
  builder: {when: "pool.size >= 1", interval: 10ms}
  consensus: {minBlockInterval: 1ms}
  ledger:
    blockReward: 0
    devAccounts: {count: 2, balance: 1000}
EOF
}

write_manifest
up -f network.yaml
await holds status .voting
await at 1 holds status .ready
record=$(run send --from dev0 --to dev1 50 -o json | jq -r .id)
run send --from dev1 --to dev0 5
await at 1 holds status '.index.head == 2'

at 1 report early/history-dev1 history dev1 -o json
at 1 report early/proof proof "$record" -o json
at 1 run proof "$record" --write proof.json

"$posnet" stop early
"$posnet" mine $((keep_blocks + 100))

# A node keeps the blocks after its snapshots. The restart replaces that of the genesis.
"$posnet" stop alice
"$posnet" start alice
await holds status '.oldest > 3'

# With early as a peer, late would take the first blocks from it, and be stranded, too.
write_manifest '- {name: late, stake: 0, storage: {archive: true}}'
await at 2 holds status '.ready and .oldest > 3'
"$posnet" start early || true # it reports the missing blocks
run send --from dev0 --to dev1 7
await at 2 holds status ".index.head == $(call status | jq .height)"
await at 1 holds status '.archive.missingTo > 0'

call status >reported/status.json
at 1 call status >reported/status-early.json
at 2 call status >reported/status-late.json
at 2 report late/history-dev1 history dev1 -o json
stop
