apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: net}
spec:
  validators: [{name: alice, stake: 40}, {name: bob, stake: 30}, {name: carol, stake: 20}, {name: dave, stake: 10}]
  builder: {when: "idle >= duration('500ms')"}
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: outage}
spec:
  network: net
  load: {rate: 5}
  steps:
  - {name: "</title></svg><img src=x>", equivocate: [dave], for: 10s, always: "blocks >= 0 || '<img src=x>' == ''"}
  - {name: split, partition: [[carol]], for: 3s}
  # A node warns of a stall after 10 to 11 s. The step ends with the next poll, which this length puts next to the violation.
  - {name: halt, stop: [alice], until: blocks >= 3, for: 12250ms}
  - {name: never, until: lag == 0}
