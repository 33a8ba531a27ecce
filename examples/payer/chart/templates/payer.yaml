apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-payer
  namespace: {{ .Release.Namespace | quote }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: payer, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: payer, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
    spec:
      automountServiceAccountToken: false
      {{- include "payer.podSecurity" . | nindent 6 }}
      containers:
        - name: payer
          image: {{ required "set payer.image to the image of examples/payer" .Values.payer.image | quote }}
          {{- include "payer.container" . | nindent 10 }}
          # The operator creates this ConfigMap. The container starts once it exists.
          envFrom:
            - configMapRef: {name: {{ .Release.Name }}.env}
