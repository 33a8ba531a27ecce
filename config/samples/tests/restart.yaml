# Does dave remember its vote when it is killed while the validators agree on a block?
#
#   go run ./cmd/posnet test -f config/samples/tests/restart.yaml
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
  consensus:
    minBlockInterval: 1s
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
    # carol and dave prevote a block. It cannot become final, because the others do not hear them.
    - name: undecided
      cut: [{to: [alice, bob]}]
      for: 5s
      always: "blocks <= 1"
    - name: killed
      stop: [dave]
      disconnect: [carol]
      for: 5s
      always: "blocks <= 1"
    # No peer can return the vote. If dave has forgotten it, it now prevotes nil, and carol has both votes.
    - name: alone
      cut: [{from: [carol]}, {to: [dave]}]
      for: 10s
      always: "blocks <= 1"
    - name: recovery
      until: "blocks >= 5 && lag == 0"
