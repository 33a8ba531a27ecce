# Written by "make manifests" from charts/posnet/templates/network-policy/operator.yaml.
# The API server and the kubelet connect from outside the pod network, so that the webhook
# and health ports are open to all. The metrics port is open within the cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: posnet-operator
      app.kubernetes.io/instance: posnet
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: health, protocol: TCP}
        - {port: webhook, protocol: TCP}
    - from:
        - namespaceSelector: {}
      ports:
        - {port: metrics, protocol: TCP}
