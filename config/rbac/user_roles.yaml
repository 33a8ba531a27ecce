# Written by "make manifests" from charts/posnet/templates/rbac/user_roles.yaml.
# Extend the cluster roles view, edit and admin to networks, snapshots and tests.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: posnet-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
rules:
  - apiGroups: [posnet.dev]
    resources: [posnetworks, possnapshots, postests]
    verbs: [create, update, patch, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: posnet-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
rules:
  - apiGroups: [posnet.dev]
    resources: [posnetworks, posnetworks/status, possnapshots, possnapshots/status, postests, postests/status]
    verbs: [get, list, watch]
