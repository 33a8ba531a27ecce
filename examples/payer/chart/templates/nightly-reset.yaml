{{- $name := printf "%s-reset" .Release.Name }}
{{- $network := printf "posnet/%s" .Release.Name -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
spec:
  schedule: {{ .Values.nightlyReset.schedule | quote }}
  suspend: {{ .Values.nightlyReset.suspend }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600 # a missed reset must not happen during the day
  jobTemplate:
    spec:
      backoffLimit: 0 # a second attempt would delete the new chain
      activeDeadlineSeconds: 900
      template:
        spec:
          serviceAccountName: {{ $name }}
          restartPolicy: Never
          {{- include "payer.podSecurity" . | nindent 10 }}
          initContainers:
            # This fails if a request of the values is waiting, for example for its snapshot. The next step would replace it.
            - name: idle
              {{- include "payer.kubectl" . | nindent 14 }}
              args:
                - annotate
                - {{ $network }}
                - posnet.dev/reset-of= # a JSON patch can only add to annotations that exist
                - --overwrite
                - --field-manager=posnet
                - --output=go-template={{`{{with .status.reset}}{{if eq .state "Waiting"}}{{template "another reset is waiting"}}{{end}}{{end}}`}}
            # This copies the current id into the request, and into an annotation that outlasts it.
            - name: request
              {{- include "payer.kubectl" . | nindent 14 }}
              args:
                - patch
                - {{ $network }}
                - --field-manager=posnet # by this name, the operator tells the request from that of a manifest
                - --type=json
                - >-
                  --patch=[{"op": "add", "path": "/spec/reset", "value": {}},
                  {"op": "copy", "from": "/status/networkId", "path": "/spec/reset/networkId"},
                  {"op": "copy", "from": "/status/networkId", "path": "/metadata/annotations/posnet.dev~1reset-of"}]
            - name: wait
              {{- include "payer.kubectl" . | nindent 14 }}
              args: [wait, {{ $network }}, --for=condition=Ready, --timeout=10m]
          containers:
            # This fails if the id is still the same, because the operator has ignored the request or an upgrade has replaced it.
            - name: check
              {{- include "payer.kubectl" . | nindent 14 }}
              args:
                - get
                - {{ $network }}
                - >-
                  --output=go-template={{`{{$old := index .metadata.annotations "posnet.dev/reset-of"}}
                  {{if or (not $old) (eq $old .status.networkId)}}{{template "the chain was not reset: see status.reset.state"}}{{end}}`}}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
rules:
  - apiGroups: [posnet.dev]
    resources: [posnetworks]
    resourceNames: [{{ .Release.Name | quote }}]
    verbs: [get, list, watch, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}}
