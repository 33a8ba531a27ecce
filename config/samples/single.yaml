# The quickest network for the tests of an application: one validator, with the accounts and the faucet of the sample dev.
#
#   go run ./cmd/posnet up -f config/samples/single.yaml
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: single
spec:
  # No votes cross the network. To test what happens when a node fails, use the sample dev, which has four validators.
  validators:
    - {name: alice, stake: 100}

  builder:
    when: "pool.size >= 1"
    interval: 250ms
  consensus:
    minBlockInterval: 0s

  ledger:
    devAccounts: {count: 10, balance: 1000000}
    maxDataBytes: 1024
  faucet:
    enabled: true
    maxAmount: 1000000
