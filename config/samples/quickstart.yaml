# Four validators on one machine or in a cluster:
#
#   go run ./cmd/posnet up -f config/samples/quickstart.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: quickstart
spec:
  # The stake is a validator's weight in the draw: alice wins about 30 of 100 blocks. A block is final once
  # validators with more than two thirds of the stake have signed it. No validator holds a third here, so the
  # chain continues if any one of them fails.
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}

  # Build a block for every three records, and at least every two seconds. The second condition produces empty
  # blocks, so that there is something to see at once.
  builder:
    when: "pool.size >= 3 || idle >= duration('2s')"
    interval: 250ms

  # The accounts dev0 to dev4 can spend tokens at once: posnet send --from dev0 --to dev1 50. They are the same on
  # every network, and their keys are public.
  ledger:
    devAccounts: {count: 5, balance: 1000000}

  # The faucet mints tokens for anyone, up to maxAmount per request. To fix the balances instead, disable it and
  # list them under ledger.accounts.
  faucet:
    enabled: true
    maxAmount: 1000000
