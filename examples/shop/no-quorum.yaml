# Deprecated: use pause.yaml, which is the same test. This file remains for scripts that name it.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: shop-no-quorum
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
  name: shop-no-quorum
spec:
  network: shop-no-quorum
  steps:
    # Only payments make blocks, so the faults start while customers pay, however long the program takes to start.
    - name: first payments
      until: "height >= 3"
      for: 2m
    - name: no quorum
      disconnect: [carol, dave]
      for: 20s
      always: "blocks <= 1"
    - name: recovery
      until: "lag == 0"
