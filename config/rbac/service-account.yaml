# Written by "make manifests" from charts/posnet/templates/rbac/service-account.yaml.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
