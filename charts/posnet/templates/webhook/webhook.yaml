{{- if .Values.webhook.enabled }}
# The operator sets caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: posnet-webhook{{ include "posnet.suffix" . }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
  annotations:
    # AKS would edit the namespaceSelector, and the next server-side apply would then conflict.
    # The webhook sees only posnet's kinds, so it cannot block the cluster's own objects.
    admissions.enforcer/disabled: "true"
webhooks:
  {{- range $plural, $singular := dict "posnetworks" "posnetwork" "postests" "postest" }}
  - name: {{ $plural }}.posnet.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: posnet-webhook
        namespace: {{ toYaml $.Release.Namespace }}
        path: /validate-posnet-dev-v1alpha1-{{ $singular }}
    rules:
      - apiGroups: [posnet.dev]
        apiVersions: [v1alpha1]
        operations: [CREATE, UPDATE]
        resources: [{{ $plural }}]
        scope: "*"
    {{- with $.Values.watchNamespaces }}
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: {{ include "posnet.names" . }}}
    {{- end }}
    failurePolicy: {{ $.Values.webhook.failurePolicy }}
    timeoutSeconds: {{ $.Values.webhook.timeoutSeconds }}
    sideEffects: None
  {{- end }}
{{- end }}
