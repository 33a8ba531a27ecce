{{- if .Values.networkPolicy.enabled }}
# The API server and the kubelet connect from outside the pod network, so that the webhook
# and health ports are open to all. The metrics port is open within the cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: posnet-operator
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "posnet.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: health, protocol: TCP}
        {{- if .Values.webhook.enabled }}
        - {port: webhook, protocol: TCP}
        {{- end }}
    - from:
        - namespaceSelector: {}
      ports:
        - {port: metrics, protocol: TCP}
{{- end }}
