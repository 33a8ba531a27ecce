# How long does a transfer take, if each message between the validators takes longer?
#
#   go run ./cmd/posnet test -f config/samples/tests/latency.yaml --simulate --vary latency=10ms,50ms,100ms,200ms
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: latency
spec:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}
  # A transfer waits only for the votes.
  builder:
    when: "pool.size >= 1"
  consensus:
    minBlockInterval: 0s
  storage:
    whenDeleted: Delete
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: latency
spec:
  network: latency
  load: {rate: 1}
  steps:
    - name: measure
      for: 20s
