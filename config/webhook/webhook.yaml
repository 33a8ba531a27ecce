# Written by "make manifests" from charts/posnet/templates/webhook/webhook.yaml.
# The operator sets caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: posnet-webhook
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
  annotations:
    # AKS would edit the namespaceSelector, and the next server-side apply would then conflict.
    # The webhook sees only posnet's kinds, so it cannot block the cluster's own objects.
    admissions.enforcer/disabled: "true"
webhooks:
  - name: posnetworks.posnet.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: posnet-webhook
        namespace: posnet-system
        path: /validate-posnet-dev-v1alpha1-posnetwork
    rules:
      - apiGroups: [posnet.dev]
        apiVersions: [v1alpha1]
        operations: [CREATE, UPDATE]
        resources: [posnetworks]
        scope: "*"
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
  - name: postests.posnet.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: posnet-webhook
        namespace: posnet-system
        path: /validate-posnet-dev-v1alpha1-postest
    rules:
      - apiGroups: [posnet.dev]
        apiVersions: [v1alpha1]
        operations: [CREATE, UPDATE]
        resources: [postests]
        scope: "*"
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
