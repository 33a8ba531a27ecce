# Blocks by time instead of by number: a block is built when the oldest and the newest waiting record are at least
# three minutes apart.
#
#   go run ./cmd/posnet up -f config/samples/span.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: span
spec:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}

  # pool.span is the time between the arrival of the oldest and of the newest record. It is zero for a single
  # record, however long that waits; pool.age is the age of the oldest record.
  # "posnet manual rules" lists all variables.
  builder:
    when: "pool.span >= duration('3m')"

  # Accounts without keys, to send records by hand: see classroom.yaml.
  ledger:
    openAccounts: true
  faucet:
    enabled: true
    maxAmount: 1000000
