# A wrong copy of config/samples/tests/join-under-load.yaml, which must fail.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: join-under-load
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
  name: join-under-load
spec:
  network: join-under-load
  load: {rate: 100}
  steps:
    - name: warm up
      until: "height >= 5"
    # The edit stays in place. The new validator catches up, gets its stake, and wins blocks.
    - name: join
      apply:
        validators:
          - {name: eve, stake: 20}
      stop: [eve]
      for: 20s
      until: "won.eve >= 1 && lag == 0"
      always: "maxBlockTime < duration('15s')"
