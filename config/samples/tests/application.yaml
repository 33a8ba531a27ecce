# Does your application survive halts, crashes and slow links?
#
#   go run ./cmd/posnet test -f config/samples/tests/application.yaml --repeat -- npm test
#
# On a laptop, this test is built in: posnet test -- npm test. Its first step then waits until the command connects.
# With this file, use --ready-line if your command takes more than a few seconds to start.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: application
spec:
  # These are the settings of the built-in network dev. Any three validators are a quorum, and no two are.
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}
  builder:
    when: "pool.size >= 1"
    interval: 250ms
  consensus:
    minBlockInterval: 0s
    proposeTimeout: 1s
  ledger:
    devAccounts: {count: 10, balance: 1000000}
    maxDataBytes: 1024
  faucet:
    enabled: true
    maxAmount: 1000000
  storage:
    whenDeleted: Delete
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: application
spec:
  network: application
  # There is no load, so all records are those of your application. To check its payments, add for example:
  # always: "balance.dev1 <= 1000050"
  steps:
    # Two nodes accept payments, but commit none. If your application gives up and signs a new payment, it pays twice.
    # The halt must outlast the timeout of your application. A partition would hide some double payments: those on
    # different sides can get the same nonce.
    - name: halt
      stop: [carol, dave]
      for: 10s
    # The connections to the first node of POSNET_URLS break. bob still has the payments.
    - name: crash in the halt
      stop: [alice, carol, dave]
      for: 3s
    # Only a few blocks fit into this step. So if the first halt has delayed only a setup, the second one meets a payment.
    - name: slow links
      delay: {by: 400ms}
      for: 2s
    - name: second halt
      stop: [carol, dave]
      for: 7s
    # The chain continues, but alice accepts payments that she cannot pass on, and reports old balances.
    - name: alice is cut off
      disconnect: [alice]
      delay: {by: 200ms}
      for: 5s
    - name: no faults
      for: 5s
