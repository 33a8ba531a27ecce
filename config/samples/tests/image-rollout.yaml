# Can an image replace that of a running network without a pause?
#
# The validators restart one after another. A laptop and the simulator have no images, so the step also edits the
# configuration, which restarts them in the same way.
#
#   go run ./cmd/posnet test -f config/samples/tests/image-rollout.yaml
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
    # To test an image in a cluster, put it here. This is the default image under its full name.
    - name: rollout
      apply:
        image: docker.io/posnet/posnet:0.11.0
        builder: {interval: 200ms}
      for: 10m
      until: "restarts.alice >= 1 && restarts.bob >= 1 && restarts.carol >= 1 && restarts.dave >= 1 && lag == 0"
      always: "maxBlockTime < duration('30s')"
    - name: new version
      until: "blocks >= 5 && lag == 0"
      always: "maxBlockTime < duration('30s')"
