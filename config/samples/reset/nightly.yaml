# Give the network quickstart a new chain each night. Apply this file in the namespace of the network.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: quickstart-reset
spec:
  schedule: "0 3 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600 # a missed reset must not happen during the day
  jobTemplate:
    spec:
      backoffLimit: 0 # a second attempt would delete the new chain
      activeDeadlineSeconds: 900
      template:
        spec:
          serviceAccountName: quickstart-reset
          restartPolicy: Never
          # On OpenShift, remove runAsUser: the cluster assigns one.
          securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}

          # The image has no shell, so each command is a container.
          initContainers:
            # This fails if a request of the manifest is waiting, for example for its snapshot. The next step would replace it.
            - name: idle
              image: &image registry.k8s.io/kubectl:v1.37.4 # for Kubernetes 1.36 to 1.38; otherwise use your version
              securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              resources: &small {requests: {cpu: 10m, memory: 32Mi}, limits: {cpu: 200m, memory: 128Mi}} # a quota can require all four
              args:
                - annotate
                - posnet/quickstart
                - posnet.dev/reset-of= # a JSON patch can only add to annotations that exist
                - --overwrite
                - --field-manager=posnet
                - --output=go-template={{with .status.reset}}{{if eq .state "Waiting"}}{{template "another reset is waiting"}}{{end}}{{end}}
            # This copies the current id into the request, and into an annotation that outlasts it.
            - name: request
              image: *image
              securityContext: *restricted
              resources: *small
              args:
                - patch
                - posnet/quickstart
                - --field-manager=posnet # by this name, the operator tells the request from that of a manifest
                - --type=json
                - >-
                  --patch=[{"op": "add", "path": "/spec/reset", "value": {}},
                  {"op": "copy", "from": "/status/networkId", "path": "/spec/reset/networkId"},
                  {"op": "copy", "from": "/status/networkId", "path": "/metadata/annotations/posnet.dev~1reset-of"}]
            - name: wait
              image: *image
              securityContext: *restricted
              resources: *small
              args: [wait, posnet/quickstart, --for=condition=Ready, --timeout=10m]

          # This fails if the id is still the same, because the operator has ignored the request or a manifest has replaced it.
          containers:
            - name: check
              image: *image
              securityContext: *restricted
              resources: *small
              args:
                - get
                - posnet/quickstart
                - >-
                  --output=go-template={{$old := index .metadata.annotations "posnet.dev/reset-of"}}
                  {{if or (not $old) (eq $old .status.networkId)}}{{template "the chain was not reset: see status.reset.state"}}{{end}}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: quickstart-reset
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quickstart-reset
rules:
  - apiGroups: [posnet.dev]
    resources: [posnetworks]
    resourceNames: [quickstart]
    verbs: [get, list, watch, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: quickstart-reset
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: quickstart-reset}
subjects:
  - {kind: ServiceAccount, name: quickstart-reset}
