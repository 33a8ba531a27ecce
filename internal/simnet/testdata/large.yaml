# A hundred validators in ten regions, with 400 transfers per second. The round trips of the regions a to d are made up.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: large}
spec:
  validators:
    - {name: us, stake: 10, replicas: 10, region: us-east}
    - {name: eu, stake: 10, replicas: 10, region: europe}
    - {name: jp, stake: 10, replicas: 10, region: japan}
    - {name: br, stake: 10, replicas: 10, region: brazil}
    - {name: au, stake: 10, replicas: 10, region: australia}
    - {name: za, stake: 10, replicas: 10, region: south-africa}
    - {name: a, stake: 10, replicas: 10, region: a}
    - {name: b, stake: 10, replicas: 10, region: b}
    - {name: c, stake: 10, replicas: 10, region: c}
    - {name: d, stake: 10, replicas: 10, region: d}
  regions:
    - {name: a, roundTrips: {us-east: 65ms, europe: 140ms, japan: 110ms, brazil: 175ms, australia: 140ms, south-africa: 285ms}}
    - {name: b, roundTrips: {us-east: 190ms, europe: 120ms, japan: 130ms, brazil: 300ms, australia: 150ms, south-africa: 160ms, a: 230ms}}
    - {name: c, roundTrips: {us-east: 110ms, europe: 30ms, japan: 245ms, brazil: 215ms, australia: 290ms, south-africa: 175ms, a: 170ms, b: 140ms}}
    - {name: d, roundTrips: {us-east: 180ms, europe: 240ms, japan: 35ms, brazil: 290ms, australia: 145ms, south-africa: 280ms, a: 135ms, b: 130ms, c: 270ms}}
  builder: {when: "true"}
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: large}
spec:
  network: large
  load: {rate: 400}
  steps: [{name: measure, for: 10s}]
