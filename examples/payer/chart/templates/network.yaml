apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace | quote }}
spec:
  {{- toYaml .Values.network | nindent 2 }}
