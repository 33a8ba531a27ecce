{{- $name := printf "%s-test" .Release.Name }}
{{- $test := printf "postest/%s" $name -}}
# Helm waits only for a hook that is a Job or a pod. A PosTest as the hook would succeed before it has a verdict.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 0 # a second attempt would hide a failure
  activeDeadlineSeconds: 900
  ttlSecondsAfterFinished: 86400 # "helm uninstall" deletes no hook
  template:
    spec:
      serviceAccountName: {{ $name }}
      restartPolicy: Never
      {{- include "payer.podSecurity" . | nindent 6 }}
      volumes:
        - {name: test, configMap: {name: {{ $name }}}}
      initContainers:
        # A PosTest runs once, so the last one makes room for a new one.
        - name: delete
          {{- include "payer.kubectl" . | nindent 10 }}
          args: [delete, {{ $test }}, --ignore-not-found]
        - name: create
          {{- include "payer.kubectl" . | nindent 10 }}
          args: [create, --filename=/test/postest.yaml]
          volumeMounts:
            - {name: test, mountPath: /test}
        # Every verdict ends this wait. One for Ready would last until its timeout if the test fails.
        - name: wait
          {{- include "payer.kubectl" . | nindent 10 }}
          args: [wait, {{ $test }}, --for=condition=Finished, --timeout=10m]
      containers:
        # With this timeout, kubectl checks only once.
        - name: check
          {{- include "payer.kubectl" . | nindent 10 }}
          args: [wait, {{ $test }}, "--for=jsonpath={.status.verdict}=Passed", --timeout=0]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
data:
  postest.yaml: |
    apiVersion: posnet.dev/v1alpha1
    kind: PosTest
    metadata:
      name: {{ $name }}
    spec:
      {{- merge (dict "network" .Release.Name) .Values.test | toYaml | nindent 6 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
rules:
  # RBAC cannot limit the creation to a name.
  - apiGroups: [posnet.dev]
    resources: [postests]
    verbs: [create]
  - apiGroups: [posnet.dev]
    resources: [postests]
    resourceNames: [{{ $name }}]
    verbs: [get, list, watch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}}
