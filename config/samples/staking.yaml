# Something at stake: delegation, rewards, slashing and jail.
#
#   go run ./cmd/posnet up -f config/samples/staking.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: staking
spec:
  # The stake is a validator's own bond, in tokens. Delegations and rewards add to its weight. It keeps the commission
  # of each reward, and shares the rest with its delegators.
  validators:
    - {name: alice, stake: 3000000, commissionPercent: 10}
    - {name: bob, stake: 2700000, commissionPercent: 5}
    - {name: carol, stake: 2300000}
    - {name: dave, stake: 2000000, commissionPercent: 10}

  # Staking counts blocks, not time. With two blocks a second, an epoch lasts 10 seconds.
  builder:
    when: "true"
  consensus:
    minBlockInterval: 500ms
    proposeTimeout: 1s

  # Saving this file applies the settings above to the running network. Those below need a new chain: posnet reset.

  # These are the defaults, which "staking: {}" also gives.
  staking:
    epochBlocks: 20             # weights change at the end of an epoch
    unbondingBlocks: 200        # undelegated tokens are paid after this time
    maxDelegationPercent: 100   # of a validator's own bond
    doubleSign: {slashPercent: 5}
    downtime: {windowBlocks: 100, minSignedPercent: 50, slashPercent: 0, jailBlocks: 60}

  # Each of the accounts dev0 to dev4 has enough to raise dave's share from 20 % to 27 %. Their keys are public.
  ledger:
    blockReward: 1000
    devAccounts: {count: 5, balance: 1000000}
