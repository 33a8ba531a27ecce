{{- if .Values.webhook.enabled }}
# The operator creates and renews the certificate.
apiVersion: v1
kind: Secret
metadata:
  name: posnet-webhook-cert
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
{{- end }}
