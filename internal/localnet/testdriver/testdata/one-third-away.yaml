# A wrong copy of config/samples/tests/one-third-away.yaml, which must fail.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: one-third-away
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
  name: one-third-away
spec:
  network: one-third-away
  load: {rate: 50}
  steps:
    - name: warm up
      until: "height >= 5"
    # Alice only reaches clients. The others have 70 % of the stake, which is a quorum. When alice is drawn, they
    # wait for her proposal until the timeout.
    - name: one third away
      disconnect: [alice, dave]
      for: 20s
      always: "maxBlockTime < duration('15s')"
    - name: recovery
      until: "blocks >= 3 && lag == 0"
