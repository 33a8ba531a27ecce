{{/* The pods meet the Pod Security level restricted. */}}
{{- define "payer.podSecurity" -}}
securityContext:
  runAsNonRoot: true
  {{- with .Values.runAsUser }}
  runAsUser: {{ int64 . }}
  {{- end }}
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* What all containers have in common. A quota can require all four resources. */}}
{{- define "payer.container" -}}
securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {cpu: 200m, memory: 128Mi}}
{{- end }}

{{/* The image of kubectl has no shell, so each command of a Job is a container. */}}
{{- define "payer.kubectl" -}}
image: {{ .Values.kubectlImage | quote }}
{{ include "payer.container" . }}
{{- end }}
