{{- if .Values.webhook.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: posnet-webhook
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "posnet.selector" . | nindent 4 }}
  ports:
    - {name: webhook, port: 443, targetPort: webhook, protocol: TCP}
{{- end }}
