apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: net}
spec:
  # The application prefers alice. A quorum needs bob and carol.
  validators: [{name: alice, stake: 1}, {name: bob, stake: 50}, {name: carol, stake: 49}]
  # A payment stays in the pool for several polls, while the validators are idle.
  builder: {when: "pool.age >= duration('1500ms')", interval: 100ms}
  consensus: {minBlockInterval: 100ms, proposeTimeout: 1s}
  ledger: {devAccounts: {count: 4, balance: 5000}}
  console: {enabled: true}
