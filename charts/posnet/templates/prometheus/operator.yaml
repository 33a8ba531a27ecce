{{- $monitoring := include "posnet.monitoring" . | fromYaml }}
{{- if $monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: posnet-operator
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
    {{- with $monitoring.labels }}
    {{- include "posnet.stringMap" . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "posnet.selector" . | nindent 6 }}
  endpoints:
    # The label "namespace" of the operator's metrics is that of the network. Without
    # honorLabels, Prometheus would replace it with the operator's namespace.
    - {port: metrics, interval: {{ $monitoring.interval }}, honorLabels: true}
{{- end }}
