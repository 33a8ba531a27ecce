# Does the shop book each payment once if its nodes are killed?
#
#   posnet test -f restarts.yaml -- npm test
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: shop-restarts
spec:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}
  builder:
    when: "pool.size >= 1"
    interval: 250ms
  consensus:
    minBlockInterval: 500ms
  ledger:
    maxDataBytes: 64
  storage:
    whenDeleted: Delete
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata:
  name: shop-restarts
spec:
  network: shop-restarts
  steps:
    # Only payments make blocks, so the faults start while customers pay, however long the program takes to start.
    - name: first payments
      until: "height >= 3"
      for: 2m
    # Shop and customers connect to alice first, and then to bob.
    - name: first node
      stop: [alice]
      for: 3s
    - name: three nodes
      stop: [bob, carol, dave]
      for: 3s
    - name: recovery
      until: "lag == 0"
