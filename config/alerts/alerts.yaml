# Written by "make manifests" from charts/posnet/templates/alerts/alerts.yaml.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: posnet
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
spec:
  groups:
    - name: posnet
      rules:
        # Each condition in the status of a network that asks for action has one alert. "max by" drops
        # the labels of the operator's pod, so that an alert continues when the operator restarts.
        - alert: PosnetQuorumLost
          expr: max by (namespace, network) (posnet_network_condition{condition="QuorumLost"}) == 1
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: "The network {{ $labels.namespace }}/{{ $labels.network }} has no quorum and commits no blocks."
            runbook: posnet manual alerts#posnetquorumlost
            runbook_url: https://github.com/posnet/posnet/blob/main/docs/alerts.md#posnetquorumlost
        - alert: PosnetDiverged
          expr: max by (namespace, network) (posnet_network_condition{condition="Diverged"}) == 1
          labels: {severity: critical}
          annotations:
            summary: "Validators of the network {{ $labels.namespace }}/{{ $labels.network }} have different blocks at one height."
            runbook: posnet manual alerts#posnetdiverged
            runbook_url: https://github.com/posnet/posnet/blob/main/docs/alerts.md#posnetdiverged
        - alert: PosnetStalled
          expr: max by (namespace, network) (posnet_network_condition{condition="Stalled"}) == 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "The network {{ $labels.namespace }}/{{ $labels.network }} cannot match its spec without intervention."
            runbook: posnet manual alerts#posnetstalled
            runbook_url: https://github.com/posnet/posnet/blob/main/docs/alerts.md#posnetstalled
        - alert: PosnetDrainBlocked # early, because the upgrade of a managed cluster has a deadline
          expr: max by (namespace, network) (posnet_network_condition{condition="DrainBlocked"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The network {{ $labels.namespace }}/{{ $labels.network }} holds up the drain of a host."
            runbook: posnet manual alerts#posnetdrainblocked
            runbook_url: https://github.com/posnet/posnet/blob/main/docs/alerts.md#posnetdrainblocked
        - alert: PosnetDegraded # unless another alert reports the cause
          expr: |
            max by (namespace, network) (posnet_network_condition{condition="Degraded"}) == 1
            unless on (namespace, network) posnet_network_condition{condition=~"QuorumLost|Diverged|Stalled"} == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "A validator of the network {{ $labels.namespace }}/{{ $labels.network }} is offline or behind, or no block is committed."
            runbook: posnet manual alerts#posnetdegraded
            runbook_url: https://github.com/posnet/posnet/blob/main/docs/alerts.md#posnetdegraded
        - alert: PosnetStorageLow
          expr: max by (namespace, network) (posnet_network_condition{condition="StorageLow"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "A volume of the network {{ $labels.namespace }}/{{ $labels.network }} is nearly full."
            runbook: posnet manual alerts#posnetstoragelow
            runbook_url: https://github.com/posnet/posnet/blob/main/docs/alerts.md#posnetstoragelow
        - alert: PosnetLotteryUnfair
          expr: max by (namespace, network) (posnet_network_condition{condition="LotteryFair"}) == 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "The draws of the network {{ $labels.namespace }}/{{ $labels.network }} do not match its stakes."
            runbook: posnet manual alerts#posnetlotteryunfair
            runbook_url: https://github.com/posnet/posnet/blob/main/docs/alerts.md#posnetlotteryunfair
        - alert: PosnetValidatorBanned
          expr: max by (namespace, network) (posnet_network_condition{condition="ValidatorBanned"}) == 1
          labels: {severity: warning}
          annotations:
            summary: "A validator of the network {{ $labels.namespace }}/{{ $labels.network }} is slashed and banned for double signing."
            runbook: posnet manual alerts#posnetvalidatorbanned
            runbook_url: https://github.com/posnet/posnet/blob/main/docs/alerts.md#posnetvalidatorbanned
        - alert: PosnetValidatorJailed # unless another alert reports that a node is offline
          expr: |
            max by (namespace, network) (posnet_network_condition{condition="ValidatorJailed"}) == 1
            unless on (namespace, network) posnet_network_condition{condition="Degraded"} == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "A validator of the network {{ $labels.namespace }}/{{ $labels.network }} stays in jail although its node runs."
            runbook: posnet manual alerts#posnetvalidatorjailed
            runbook_url: https://github.com/posnet/posnet/blob/main/docs/alerts.md#posnetvalidatorjailed
        # Without an operator, the alerts above have no data.
        - alert: PosnetOperatorDown
          expr: count(count by (namespace, network) (posnet_ready) unless on (namespace, network) posnet_network_height) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "No operator reports the status of {{ $value }} running networks."
            runbook: posnet manual alerts#posnetoperatordown
            runbook_url: https://github.com/posnet/posnet/blob/main/docs/alerts.md#posnetoperatordown
