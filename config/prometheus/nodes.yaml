# Written by "make manifests" from charts/posnet/templates/prometheus/nodes.yaml.
# Nodes of all networks. Tenants choose the images of nodes, so the labels that identify a node come
# from its pod, and honorLabels is false: metrics cannot override them.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: posnet-nodes
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
spec:
  namespaceSelector: {any: true}
  selector:
    matchLabels:
      app.kubernetes.io/name: posnet
      app.kubernetes.io/component: network
  endpoints:
    - port: metrics # only the Service NETWORK-nodes has it, so each node is scraped once
      interval: 30s
      relabelings: # without the default action, Argo CD can report a drift
        - {sourceLabels: [__meta_kubernetes_pod_label_posnet_dev_network], targetLabel: network, action: replace}
        - {sourceLabels: [__meta_kubernetes_pod_label_posnet_dev_validator], targetLabel: validator, action: replace}
