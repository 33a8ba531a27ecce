# What happens if validators stay connected, but neither propose nor vote?
#
#   go run ./cmd/posnet test -f config/samples/tests/withhold.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: withhold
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
  name: withhold
spec:
  network: withhold
  load: {rate: 50}
  steps:
    - name: warm up
      until: "height >= 5"
    # When alice is drawn, the others wait for her proposal until the timeout, and continue in the next round.
    - name: one is silent
      withhold: [alice]
      for: 3m
      until: "missed.alice >= 1 && maxRound >= 1"
    # All stake is online, but only 57 of 100 votes.
    - name: two are silent
      withhold: [carol, dave]
      for: 10s
      always: "blocks <= 1 && onlineStake == 1.0"
    - name: recovery
      until: "blocks >= 5 && lag == 0"
