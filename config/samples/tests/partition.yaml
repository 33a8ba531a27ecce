# Does the chain pause instead of forking if the network splits into three groups?
#
#   go run ./cmd/posnet test -f config/samples/tests/partition.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: partition
spec:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}
  builder:
    when: "pool.size >= 1 || idle >= duration('1s')"
  storage:
    whenDeleted: Delete
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: partition
spec:
  network: partition
  load: {rate: 50}
  steps:
    - name: warm up
      until: "height >= 5"
    # No group has more than two thirds of the stake. A block that was nearly committed may still be.
    - name: three groups
      partition: [[alice, bob], [carol], [dave]]
      for: 10s
      always: "blocks <= 1"
    - name: carol returns
      partition: [[alice, bob, carol], [dave]]
      until: "heights.carol >= heights.dave + 3"
    - name: recovery
      until: "blocks >= 5 && lag == 0"
