# Are transfers still committed if validators leave them out of their blocks?
#
#   go run ./cmd/posnet test -f config/samples/tests/censor.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: censor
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
  name: censor
spec:
  network: censor
  load: {rate: 50}
  steps:
    - name: warm up
      until: "height >= 5"
    # The transfers wait for a block of carol or dave. The step lasts until both censors have had a turn.
    - name: censorship
      censor: [alice, bob]
      for: 3m
      until: "won.carol + won.dave >= 2 && load.committed >= 100"
    - name: recovery
      until: "blocks >= 5 && lag == 0"
