{{- if .Values.dashboards }}
{{- range list "network" "networks" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: posnet-dashboard-{{ . }}
  namespace: {{ toYaml $.Release.Namespace }}
  labels:
    {{- include "posnet.selector" $ | nindent 4 }}
    app.kubernetes.io/part-of: posnet
    grafana_dashboard: "1" # the sidecar selects it by default
    {{- with ($.Values.monitoring).labels }}
    {{- include "posnet.stringMap" . | nindent 4 }}
    {{- end }}
data:
  posnet-{{ . }}.json: |
    {{- $.Files.Get (printf "files/%s.json" .) | trim | nindent 4 }}
{{- end }}
{{- end }}
