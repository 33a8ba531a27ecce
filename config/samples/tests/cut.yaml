# Do blocks continue if links lose all messages in one direction?
#
#   go run ./cmd/posnet test -f config/samples/tests/cut.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: cut
spec:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}
  builder:
    when: "pool.size >= 1 || idle >= duration('1s')"
  consensus:
    minBlockInterval: 500ms
  storage:
    whenDeleted: Delete
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: cut
spec:
  network: cut
  load: {rate: 50}
  steps:
    - name: warm up
      until: "height >= 5"
    # Bob gets the proposals and votes of alice from carol and dave.
    - name: one link
      cut: [{from: [alice], to: [bob]}]
      until: "blocks >= 5 && lag == 0"
    # The others have 80 % of the stake. They still see a connection to dave, and wait for his proposals.
    - name: dave cannot send
      cut: [{from: [dave]}]
      until: "blocks >= 5"
    # Carol and dave cannot vote for blocks that they do not receive. A block that was nearly committed may still be.
    - name: two cannot receive
      cut: [{to: [carol, dave]}]
      for: 10s
      always: "blocks <= 1"
    - name: recovery
      until: "blocks >= 5 && lag == 0"
