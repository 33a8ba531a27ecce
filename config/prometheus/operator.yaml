# Written by "make manifests" from charts/posnet/templates/prometheus/operator.yaml.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: posnet-operator
      app.kubernetes.io/instance: posnet
  endpoints:
    # The label "namespace" of the operator's metrics is that of the network. Without
    # honorLabels, Prometheus would replace it with the operator's namespace.
    - {port: metrics, interval: 30s, honorLabels: true}
