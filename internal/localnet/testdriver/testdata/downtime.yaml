# A wrong copy of config/samples/tests/downtime.yaml, which must fail.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: downtime
spec:
  validators:
    - {name: alice, stake: 3000000}
    - {name: bob, stake: 2700000}
    - {name: carol, stake: 2300000}
    - {name: dave, stake: 2000000}
  staking:
    downtime: {windowBlocks: 20, minSignedPercent: 50, jailBlocks: 20, slashPercent: 1}
  builder:
    when: "true"
  consensus:
    minBlockInterval: 250ms
    proposeTimeout: 1s
  storage:
    whenDeleted: Delete
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: downtime
spec:
  network: downtime
  steps:
    - name: warm up
      until: "blocks >= 5"
    - name: dave is away
      stop: [dave]
      until: "jailed.dave && stake.dave == 0"
      always: "!jailed.alice && !jailed.bob && !jailed.carol"
      for: 2m
    - name: dave returns
      until: "!jailed.dave && stake.dave >= 2000000"
      always: "burned == 0"
      for: 2m
    - name: dave wins again
      until: "won.dave >= 1"
