# A network for developing applications: a block as soon as a record waits.
#
#   go run ./cmd/posnet up -f config/samples/dev.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: dev
spec:
  # The stake is a validator's weight in the draw and in the vote. A block is final once validators with more than
  # two thirds of the stake have signed it, so that any one of these may fail: posnet stop bob.
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}

  # Without records there are no blocks. For empty blocks too, append: || idle >= duration('2s')
  builder:
    when: "pool.size >= 1"
    interval: 250ms

  # No pause between blocks. If the drawn validator hangs, the next one proposes after a second.
  consensus:
    minBlockInterval: 0s
    proposeTimeout: 1s

  # Saving this file applies the settings above to the running network. Those below need a new chain: posnet reset.

  # The accounts dev0 to dev9 can spend tokens at once: posnet send --from dev0 --to dev1 50. Their keys are public.
  ledger:
    devAccounts: {count: 10, balance: 1000000}
    # With this limit, transfers can carry signed data: posnet send --data TEXT.
    maxDataBytes: 1024

  # The faucet mints tokens for anyone, up to maxAmount per request: posnet mint dev0 100.
  faucet:
    enabled: true
    maxAmount: 1000000
