{{- if gt (int .Values.replicas) 1 }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: posnet-operator
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "posnet.selector" . | nindent 6 }}
{{- end }}
