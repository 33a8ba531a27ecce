# A wrong copy of config/samples/tests/no-quorum.yaml, which must fail.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: no-quorum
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
  name: no-quorum
spec:
  network: no-quorum
  load: {rate: 50}
  steps:
    - name: warm up
      until: "height >= 5"
    # Neither half has more than two thirds of the stake. A block that was nearly committed may still be.
    - name: no quorum
      disconnect: [dave]
      for: 20s
      always: "blocks <= 1"
    - name: recovery
      until: "blocks >= 5 && lag == 0"
