# Written by "make manifests" from charts/posnet/templates/manager/deployment.yaml.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: posnet-operator
  namespace: posnet-system
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: posnet-operator
      app.kubernetes.io/instance: posnet
  template:
    metadata:
      labels:
        app.kubernetes.io/name: posnet-operator
        app.kubernetes.io/instance: posnet
      annotations:
        kubectl.kubernetes.io/default-container: operator
    spec:
      serviceAccountName: posnet-operator
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      tolerations: # move to another node after 10 s instead of 5 min
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
      securityContext:
        runAsNonRoot: true # as the user of the image, or the one that OpenShift assigns
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: operator
          image: posnet/posnet:0.11.0
          imagePullPolicy: IfNotPresent
          command: [/usr/local/bin/operator]
          args:
            - --leader-elect
            - --log-level=info
            - --webhook=true
            - --webhook-cert-dir=/dev/shm/posnet-webhook # in memory; an emptyDir would hold up kubectl drain
          env:
            - name: POSNET_IMAGE # of networks without an image
              value: posnet/posnet:0.11.0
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
            - {name: webhook, containerPort: 9443, protocol: TCP}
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
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
