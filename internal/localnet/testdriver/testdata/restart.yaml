# A wrong copy of config/samples/tests/restart.yaml, which must fail.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: restart
spec:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}
  builder:
    when: "pool.size >= 1 || idle >= duration('1s')"
    interval: 250ms
  storage:
    whenDeleted: Delete
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: restart
spec:
  network: restart
  load: {rate: 50}
  steps:
    - name: warm up
      until: "height >= 5"
    - name: killed
      stop: [carol, dave]
      for: 20s
      always: "maxBlockTime < duration('5s')"
    # Both continue without the others, who could tell them what they have signed.
    - name: alone
      disconnect: [carol, dave]
      for: 20s
      always: "blocks <= 1"
    - name: recovery
      until: "blocks >= 5 && lag == 0"
