# A network for lessons: tokens can be sent without keys, and anyone can join the lottery from a phone or with nc.
#
#   go run ./cmd/posnet up --sample classroom
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: classroom
spec:
  validators:
    - {name: alice, stake: 25}
    - {name: bob, stake: 25}
    - {name: carol, stake: 25}
    - {name: dave, stake: 25}

  # A block for every three records. Without records there are no blocks.
  builder:
    when: "pool.size >= 3"

  # Guests cause blocks, too. Five minutes give 600 draws, enough to see wins follow the balances.
  consensus:
    minBlockInterval: 500ms

  # Open accounts are UUIDs without a key: anyone can spend from them. Use them for lessons only. Tokens sent
  # from 00000000-0000-0000-0000-000000000000 are minted. The accounts dev0 to dev4 have well-known keys.
  ledger:
    openAccounts: true
    devAccounts: {count: 5, balance: 1000000}
    blockReward: 1
  faucet:
    enabled: true
    maxAmount: 1000000

  # Guests take part in the draw with a balance as their weight: a guest with 100 wins as often as all four validators
  # together. They do not vote on blocks. A guest of the page stays in the draw. "nc localhost 9090" asks for a balance,
  # and for a new heart rate (BPM) after each win.
  console:
    enabled: true
    guests: true
    # Existing networks need these limits. "posnet init classroom" writes those for a new one.
    maxGuests: 40
    maxBalance: 1000
