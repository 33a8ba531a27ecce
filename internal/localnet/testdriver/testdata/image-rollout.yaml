# A wrong copy of config/samples/tests/image-rollout.yaml, which must fail.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: image-rollout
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
  name: image-rollout
spec:
  network: image-rollout
  load: {rate: 50}
  steps:
    - name: warm up
      until: "height >= 5"
    # The restarted validators build no blocks.
    - name: rollout
      apply:
        builder: {when: "false"}
      for: 10m
      until: "restarts.alice >= 1 && restarts.bob >= 1 && restarts.carol >= 1 && restarts.dave >= 1 && lag == 0"
    - name: new version
      until: "blocks >= 5 && lag == 0"
      always: "maxBlockTime < duration('5s')"
