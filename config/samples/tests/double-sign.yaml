# What does double signing cost a validator and those who delegate to it?
#
#   go run ./cmd/posnet test -f config/samples/tests/double-sign.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: double-sign
spec:
  validators:
    - {name: alice, stake: 3000000}
    - {name: bob, stake: 2700000}
    - {name: carol, stake: 2300000}
    - {name: dave, stake: 2000000, commissionPercent: 10}
  # The defaults: epochs have 20 blocks, and double signing burns 5 %.
  staking: {}
  ledger:
    blockReward: 100
    devAccounts: {count: 1, balance: 1000000}
  builder:
    when: "true"
  consensus:
    minBlockInterval: 250ms
    proposeTimeout: 1s
  storage:
    whenDeleted: Delete
  # A cluster requires this consent for equivocate and wipe.
  disruption:
    allowDestructiveTests: true
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: double-sign
spec:
  network: double-sign
  steps:
    # The tokens add to dave's weight at the end of the epoch.
    - name: dev0 delegates
      delegate: [{account: dev0, validator: dave, amount: 1000000}]
      until: "stake.dave >= 3000000"
    - name: dev0 earns
      until: "delegated.dev0 > 1000000"
      always: "burned == 0"
    - name: dave signs twice
      equivocate: [dave]
      until: "banned.dave && stake.dave == 0"
    # In percent of what they had bonded, rounded down. Their rewards are far less than 1 %.
    - name: both lose 5 %
      until: "100 * delegated.dev0 / 1000000 == 95 && 100 * ownStake.dave / 2000000 == 95"
      for: 10s
    - name: the chain continues
      until: "blocks >= 10"
      always: "won.dave == 0 && burned == slashed.dave"
