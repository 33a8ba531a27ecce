apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: net}
spec:
  validators: [{name: alice, stake: 1000000}, {name: bob, stake: 1000000}]
  builder: {when: "pool.size >= 1", interval: 100ms}
  consensus: {minBlockInterval: 100ms}
  ledger: {devAccounts: {count: 4, balance: 5000}}
  staking: {}
