# Does the chain stay safe if a validator signs conflicting votes, and do the others notice?
#
#   go run ./cmd/posnet test -f config/samples/tests/equivocate.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: equivocate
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
  # A cluster requires this consent for equivocate and wipe.
  disruption:
    allowDestructiveTests: true
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: equivocate
spec:
  network: equivocate
  load: {rate: 50}
  steps:
    - name: warm up
      until: "height >= 5"
    # Dave tells his peers different things. The step passes only if they store evidence against him.
    - name: double signing
      equivocate: [dave]
      until: "blocks >= 5 && equivocations >= 1"
    - name: recovery
      until: "blocks >= 5 && lag == 0"
