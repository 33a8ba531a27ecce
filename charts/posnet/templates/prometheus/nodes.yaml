{{- $monitoring := include "posnet.monitoring" . | fromYaml }}
{{- if $monitoring.enabled }}
# Nodes of all networks. Tenants choose the images of nodes, so the labels that identify a node come
# from its pod, and honorLabels is false: metrics cannot override them.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: posnet-nodes
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
    {{- with $monitoring.labels }}
    {{- include "posnet.stringMap" . | nindent 4 }}
    {{- end }}
spec:
  {{- if .Values.watchNamespaces }}
  namespaceSelector: {matchNames: {{ include "posnet.names" .Values.watchNamespaces }}}
  {{- else }}
  namespaceSelector: {any: true}
  {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: posnet
      app.kubernetes.io/component: network
  endpoints:
    - port: metrics # only the Service NETWORK-nodes has it, so each node is scraped once
      interval: {{ $monitoring.interval }}
      relabelings: # without the default action, Argo CD can report a drift
        - {sourceLabels: [__meta_kubernetes_pod_label_posnet_dev_network], targetLabel: network, action: replace}
        - {sourceLabels: [__meta_kubernetes_pod_label_posnet_dev_validator], targetLabel: validator, action: replace}
{{- end }}
