apiVersion: apps/v1
kind: Deployment
metadata:
  name: posnet-operator
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "posnet.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "posnet.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- include "posnet.stringMap" . | nindent 8 }}
        {{- end }}
      annotations:
        kubectl.kubernetes.io/default-container: operator
        {{- with .Values.podAnnotations }}
        {{- include "posnet.stringMap" . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: posnet-operator
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- range include "posnet.names" . | fromJsonArray }}
        - name: {{ toYaml . }}
        {{- end }}
      {{- end }}
      {{- with include "posnet.string" .Values.priorityClassName }}
      priorityClassName: {{ toYaml . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- include "posnet.stringMap" . | nindent 8 }}
      {{- end }}
      tolerations: # move to another node after 10 s instead of 5 min
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
        {{- range deepCopy (.Values.tolerations | default list) }}
        {{- if hasKey . "value" }}{{ $_ := set . "value" (include "posnet.string" .value) }}{{ end }}
        {{- list . | toYaml | nindent 8 }}
        {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true # as the user of the image, or the one that OpenShift assigns
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: operator
          image: {{ include "posnet.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/usr/local/bin/operator]
          args:
            - --leader-elect
            - --log-level={{ .Values.logLevel }}
            - --webhook={{ .Values.webhook.enabled }}
            - --webhook-cert-dir=/dev/shm/posnet-webhook # in memory; an emptyDir would hold up kubectl drain
            {{- with (.Values.leaderElection).leaseSeconds | default (ternary 15 0 (gt (int .Values.replicas) 1)) }}
            - --leader-election-lease-duration={{ int . }}s
            {{- end }}
            {{- with .Values.watchNamespaces }}
            - --watch-namespaces={{ include "posnet.joinNames" . }}
            - --webhook-configuration=posnet-webhook{{ include "posnet.suffix" $ }}
            {{- end }}
            {{- with .Values.forbiddenPodLabels }}
            - --forbidden-pod-labels={{ include "posnet.joinNames" . }}
            {{- end }}
            {{- with .Values.watchNamespace }}
            {{- if $.Values.watchNamespaces }}
            {{- fail "watchNamespace and watchNamespaces are both set: move the namespace to watchNamespaces" }}
            {{- end }}
            - --watch-namespaces={{ . }}
            {{- end }}
            {{- with (.Values.networks).imagePullSecrets }}
            - --image-pull-secrets={{ include "posnet.joinNames" . }}
            {{- end }}
            {{- if has (.Values.networks).podUser (list "fixed" "assigned") }}
            - --pod-user={{ .Values.networks.podUser }}
            {{- end }}
            {{- if eq (toString (.Values.networks).networkPolicy) "false" }}
            - --network-policies=false
            {{- end }}
            {{- if eq (toString (.Values.networks).podDisruptionBudgets) "false" }}
            - --pod-disruption-budgets=false
            {{- end }}
            {{- if (.Values.networks).replaceOnDrain }}
            - --replace-on-drain
            {{- end }}
          env:
            - name: POSNET_IMAGE # of networks without an image
              value: {{ include "posnet.image" . }}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}
            - name: POD_APP_NAME # by which the NetworkPolicies of networks admit this pod
              valueFrom: {fieldRef: {apiVersion: v1, fieldPath: "metadata.labels['app.kubernetes.io/name']"}}
            - name: POD_SERVICE_ACCOUNT # must be the one that the admission policy limits
              valueFrom: {fieldRef: {apiVersion: v1, fieldPath: spec.serviceAccountName}}
            - name: GOMEMLIMIT
              valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: "1"}}
          ports:
            - {name: metrics, containerPort: 8080, protocol: TCP}
            - {name: health, containerPort: 8081, protocol: TCP}
            {{- if .Values.webhook.enabled }}
            - {name: webhook, containerPort: 9443, protocol: TCP}
            {{- end }}
          livenessProbe:
            httpGet: {path: /healthz, port: health}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6 # restart after a minute without a response
          readinessProbe:
            httpGet: {path: /readyz, port: health}
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
