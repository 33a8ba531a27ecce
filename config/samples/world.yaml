# Six validators on six continents, with the delays of real links.
#
#   go run ./cmd/posnet up -f config/samples/world.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: world
spec:
  # These are the built-in regions. Each node delays what it sends by half the round trip to the receiver's region,
  # from 43 ms between us-east and europe to 161 ms between brazil and south-africa. Clients are not delayed.
  validators:
    - {name: alice, stake: 10, region: us-east}
    - {name: bob, stake: 10, region: europe}
    - {name: carol, stake: 10, region: japan}
    - {name: dave, stake: 10, region: brazil}
    - {name: erin, stake: 10, region: australia}
    - {name: frank, stake: 10, region: south-africa}

  # You can add a region of your own, or override a round trip. Saving this file restarts no node.
  # regions:
  #   - {name: europe, roundTrips: {us-east: 70ms}}

  # Build a block as soon as a record waits, so that only the distances decide how long a transfer takes.
  builder:
    when: "pool.size >= 1 || idle >= duration('2s')"
    interval: 250ms
  consensus:
    minBlockInterval: 10ms

  # The accounts dev0 to dev4 can spend tokens at once: posnet send --from dev0 --to dev1 50. Their keys are public.
  ledger:
    devAccounts: {count: 5, balance: 1000000}
