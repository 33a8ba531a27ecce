# Written by "make manifests" from charts/posnet/templates/manager/service.yaml.
apiVersion: v1
kind: Service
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
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
  ports:
    - {name: metrics, port: 8080, targetPort: metrics, protocol: TCP}
