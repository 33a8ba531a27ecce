# A wrong copy of config/samples/tests/double-sign.yaml, which must fail.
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
  staking: {doubleSign: {slashPercent: 4}}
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
    - name: dev0 delegates
      delegate: [{account: dev0, validator: dave, amount: 1000000}]
      until: "stake.dave >= 3000000"
    - name: dev0 earns
      until: "delegated.dev0 > 1000000"
      always: "burned == 0"
    - name: dave signs twice
      equivocate: [dave]
      until: "banned.dave && stake.dave == 0"
    - name: both lose 5 %
      until: "100 * delegated.dev0 / 1000000 == 95 && 100 * ownStake.dave / 2000000 == 95"
      for: 10s
    - name: the chain continues
      until: "blocks >= 10"
      always: "won.dave == 0 && burned == slashed.dave"
