apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: bench
spec:
  validators:
    - {name: node, stake: 25, replicas: 4}

  builder:
    when: "pool.size >= 1"
    interval: 100ms

  consensus:
    minBlockInterval: 0s
    proposeTimeout: 1s

  ledger:
    openAccounts: false
    blockReward: 1
  faucet:
    enabled: true
    maxAmount: 1000000000000
---
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: classroom
spec:
  validators:
    - {name: class, stake: 25, replicas: 4}

  builder:
    when: "pool.size >= 3"

  ledger:
    openAccounts: true
    blockReward: 1
  faucet:
    enabled: true
    maxAmount: 1000000

  console:
    enabled: true
    guests: true
    maxGuests: 40
    maxBalance: 1000
---
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: quickstart
spec:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}

  builder:
    when: "pool.size >= 3 || idle >= duration('2s')"
    interval: 250ms

  faucet:
    enabled: true
    maxAmount: 1000000
---
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: span
spec:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}

  builder:
    when: "pool.span >= duration('3m')"

  ledger:
    openAccounts: true
  faucet:
    enabled: true
    maxAmount: 1000000
