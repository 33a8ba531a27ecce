# Rewards that outweigh the stakes: four equal validators, of which luck makes one rich.
#
#   go run ./cmd/posnet up -f config/samples/compounding.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: compounding
spec:
  validators:
    - {name: alice, stake: 2500}
    - {name: bob, stake: 2500}
    - {name: carol, stake: 2500}
    - {name: dave, stake: 2500}

  builder:
    when: "true"
  consensus:
    minBlockInterval: 500ms
    proposeTimeout: 1s

  # The settings below are part of the genesis. After an edit, start a new chain: posnet reset.

  # A reward adds to the winner's weight three blocks later. Without delegations, only luck changes the shares.
  staking:
    epochBlocks: 1
    maxDelegationPercent: 0

  # One reward is as large as all stakes together. Compare with 10.
  ledger:
    blockReward: 10000
