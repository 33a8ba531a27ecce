# Written by "make manifests" from charts/posnet/templates/webhook/secret.yaml.
# The operator creates and renews the certificate.
apiVersion: v1
kind: Secret
metadata:
  name: posnet-webhook-cert
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
