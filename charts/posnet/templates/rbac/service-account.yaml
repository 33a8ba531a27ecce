apiVersion: v1
kind: ServiceAccount
metadata:
  name: posnet-operator
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
