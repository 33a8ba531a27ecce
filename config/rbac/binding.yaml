# Written by "make manifests" from charts/posnet/templates/rbac/binding.yaml.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: posnet-operator-webhook
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: posnet-operator-webhook}
subjects: [{kind: ServiceAccount, name: posnet-operator, namespace: posnet-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: posnet-operator-hosts
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: posnet-operator-hosts}
subjects: [{kind: ServiceAccount, name: posnet-operator, namespace: posnet-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: posnet-operator
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: posnet-operator}
subjects: [{kind: ServiceAccount, name: posnet-operator, namespace: posnet-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: posnet-operator}
subjects: [{kind: ServiceAccount, name: posnet-operator, namespace: posnet-system}]
