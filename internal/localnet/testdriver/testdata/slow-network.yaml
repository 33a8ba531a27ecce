# A wrong copy of config/samples/tests/slow-network.yaml, which must fail.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: slow-network
spec:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}
  builder:
    when: "pool.size >= 1 || idle >= duration('1s')"
    interval: 250ms
  consensus:
    minBlockInterval: 500ms
  storage:
    whenDeleted: Delete
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: slow-network
spec:
  network: slow-network
  load: {rate: 50}
  steps:
    # Later steps compare their latency with this one, because absolute limits depend on the machine.
    - name: fast
      until: "blocks >= 5"
    - name: between continents
      delay: {by: 8s}
      for: 20s
      always: "maxBlockTime < duration('15s')"
    - name: one slow validator
      delay: {by: 2s, validators: [dave]}
      until: "blocks >= 10 && load.slowdown < 20"
