# Does a validator that has lost its disk catch up, and vote again without contradicting itself?
#
#   go run ./cmd/posnet test -f config/samples/tests/wipe.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: wipe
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
  name: wipe
spec:
  network: wipe
  load: {rate: 50}
  steps:
    - name: warm up
      until: "height >= 5"
    # Dave keeps his keys, and gets the blocks from the others. The step lasts until he votes again.
    - name: lost disk
      wipe: [dave]
      for: 2m
      until: "restarts.dave >= 1 && lag == 0"
    - name: recovery
      until: "blocks >= 5 && lag == 0"
