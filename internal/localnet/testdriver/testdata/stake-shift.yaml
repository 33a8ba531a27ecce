# A wrong copy of config/samples/tests/stake-shift.yaml, which must fail.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: stake-shift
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
  name: stake-shift
spec:
  network: stake-shift
  steps:
    - name: warm up
      until: "height >= 5"
    - name: shift
      apply:
        validators:
          - {name: alice, stake: 45}
          - {name: dave, stake: 1}
      for: 1m
      until: "blocks >= 1"
    # Dave now wins about 43 of 100 blocks, and alice 10.
    - name: draw
      for: 20s
      until: "blocks >= 20 && won.dave > 2 * won.alice && fair"
