# Is a validator jailed while it is away, and does it return by itself?
#
#   go run ./cmd/posnet test -f config/samples/tests/downtime.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: downtime
spec:
  validators:
    - {name: alice, stake: 3000000}
    - {name: bob, stake: 2700000}
    - {name: carol, stake: 2300000}
    - {name: dave, stake: 2000000}
  # A validator that signs fewer than 10 of 20 blocks is jailed for 20 blocks. By default, this burns nothing.
  staking:
    downtime: {windowBlocks: 20, minSignedPercent: 50, jailBlocks: 20}
  builder:
    when: "true"
  consensus:
    minBlockInterval: 250ms
    proposeTimeout: 1s
  storage:
    whenDeleted: Delete
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: downtime
spec:
  network: downtime
  steps:
    # After the start of a network, absences count once all validators have voted.
    - name: warm up
      until: "blocks >= 5"
    - name: dave is away
      stop: [dave]
      until: "jailed.dave && stake.dave == 0"
      always: "!jailed.alice && !jailed.bob && !jailed.carol"
      for: 2m
    # His node catches up, waits for the end of the term, and sends an unjail record.
    - name: dave returns
      until: "!jailed.dave && stake.dave >= 2000000"
      always: "burned == 0"
      for: 2m
    - name: dave wins again
      until: "won.dave >= 1"
