---
apiVersion: v1
data:
  authority.json: ewogICJzaWduIjogIjhmNzZmZDUwMWJiNjhlZjcxZjRlMjc2YmMyOGYyOWJjZTEwMDNiMGMyYzlkOTQ3OGRlODFiNWJmYzBjZGUxZTkiCn0K
  genesis.json: ewogICJwcm90b2NvbFZlcnNpb24iOiAxLAogICJuYW1lIjogImFscGhhIiwKICAidGltZSI6IDE3MDAwMDAwMDAuNSwKICAibm9uY2UiOiAiNzgzNzdiNTI1NzU3YjQ5NDQyN2Y4OTAxNGY5N2Q3OTkyOGYzOTM4ZDE0ZWI1MWUyMGZiNWRlYzk4MzRlYjMwNCIsCiAgImF1dGhvcml0eSI6ICI2ODJjZjc3NDYzMjcyZTljNmU2OTY5MmVmYTg2MjBiZjg5MDEzMGUyZWFlN2M4NGUzM2RkOWVhZTc2MGUxZjJkIiwKICAicGFyYW1zIjogewogICAgIm9wZW5BY2NvdW50cyI6IGZhbHNlLAogICAgImJsb2NrUmV3YXJkIjogMSwKICAgICJmYXVjZXQiOiB0cnVlLAogICAgImZhdWNldE1heCI6IDEwMDAwMDAsCiAgICAibWF4VW5zaWduZWRQZXJTZWNvbmQiOiAxMDAsCiAgICAiZ3Vlc3RzIjogZmFsc2UsCiAgICAibWF4R3Vlc3RzIjogMCwKICAgICJtYXhHdWVzdEJhbGFuY2UiOiAwCiAgfSwKICAidmFsaWRhdG9ycyI6IFsKICAgIHsKICAgICAgIm5hbWUiOiAiYWxpY2UiLAogICAgICAia2V5IjogImQ1YmY0YTNmY2NlNzE3YjAzODhiY2MyNzQ5ZWJjMTQ4YWQ5OTY5YjIzZjQ1ZWUxYjYwNWZkNTg3Nzg1NzZhYzQiLAogICAgICAidnJmS2V5IjogImQ0OGQyY2IxMzNjNjM4OTFlMTRkYmMxY2Q5ZTRhMGQwNmNhNjAyYjA2MDE1OWMxNTQ2ZWUyMDgwNGMzNGQwZmUiLAogICAgICAic3Rha2UiOiAxCiAgICB9CiAgXQp9Cg==
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: 682cf77463272e9c6e69692efa8620bf890130e2eae7c84e33dd9eae760e1f2d
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
  name: alpha-authority
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  genesis.json: |
    {
      "protocolVersion": 1,
      "name": "alpha",
      "time": 1700000000.5,
      "nonce": "78377b525757b494427f89014f97d79928f3938d14eb51e20fb5dec9834eb304",
      "authority": "682cf77463272e9c6e69692efa8620bf890130e2eae7c84e33dd9eae760e1f2d",
      "params": {
        "openAccounts": false,
        "blockReward": 1,
        "faucet": true,
        "faucetMax": 1000000,
        "maxUnsignedPerSecond": 100,
        "guests": false,
        "maxGuests": 0,
        "maxGuestBalance": 0
      },
      "validators": [
        {
          "name": "alice",
          "key": "d5bf4a3fcce717b0388bcc2749ebc148ad9969b23f45ee1b605fd58778576ac4",
          "vrfKey": "d48d2cb133c63891e14dbc1cd9e4a0d06ca602b060159c1546ee20804c34d0fe",
          "stake": 1
        }
      ]
    }
kind: ConfigMap
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
  name: alpha-genesis
  namespace: games
---
apiVersion: v1
data:
  peers.json: |
    {
      "peers": [
        {
          "name": "alice",
          "key": "d5bf4a3fcce717b0388bcc2749ebc148ad9969b23f45ee1b605fd58778576ac4",
          "address": "alpha-alice-0.alpha-nodes.games.svc:9100"
        },
        {
          "name": "api",
          "key": "d9f31488abf9e5e0086578ec9f056e02223d5d55d8cc80eee665315688999edb",
          "address": "alpha-api-0.alpha-nodes.games.svc:9100"
        }
      ]
    }
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
  name: alpha-peers
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
  name: alpha-node
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
  name: alpha-nodes
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  clusterIP: None
  ports:
  - name: api
    port: 9000
    protocol: TCP
    targetPort: api
  - name: p2p
    port: 9100
    protocol: TCP
    targetPort: p2p
  - name: metrics
    port: 9464
    protocol: TCP
    targetPort: metrics
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: validator
    posnet.dev/network: alpha
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
  name: alpha-api
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  ports:
  - name: api
    port: 9000
    protocol: TCP
    targetPort: api
  selector:
    app.kubernetes.io/component: validator
    posnet.dev/network: alpha
    posnet.dev/role: full-node
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
  name: alpha
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  egress:
  - ports:
    - port: 9100
      protocol: TCP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: validator
          posnet.dev/network: alpha
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    - port: 5353
      protocol: UDP
    - port: 5353
      protocol: TCP
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: validator
          posnet.dev/network: alpha
    ports:
    - port: 9100
      protocol: TCP
  - ports:
    - port: 9000
      protocol: TCP
    - port: 9464
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: alpha
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: alice
  name: alpha-alice
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  minAvailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: alpha
      posnet.dev/validator: alice
  unhealthyPodEvictionPolicy: AlwaysAllow
status:
  currentHealthy: 0
  desiredHealthy: 0
  disruptionsAllowed: 0
  expectedPods: 0
---
apiVersion: v1
data:
  keys.json: ewogICJzaWduIjogIjJiZDgwNmM5N2YwZTAwYWYxYTFmYzMzMjhmYTc2M2E5MjY5NzIzYzhkYjhmYWM0ZjkzYWY3MWRiMTg2ZDZlOTAiLAogICJ2cmYiOiAiMjg0NGQxOGIxZWQ0MWY3ZDY0MzM5N2U5NWUzZTdlZDVhMDk5OTVkZDhhZTU2YTc3OGQzOTc5ZTdjNGQ0ZGFiNSIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: d5bf4a3fcce717b0388bcc2749ebc148ad9969b23f45ee1b605fd58778576ac4
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: alice
  name: alpha-alice-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "alice",
      "key": "d5bf4a3fcce717b0388bcc2749ebc148ad9969b23f45ee1b605fd58778576ac4",
      "dataDir": "/data/d5bf4a3fcce717b0",
      "listen": {
        "p2p": ":9100",
        "api": ":9000",
        "metrics": ":9464"
      },
      "peersFile": "/etc/posnet/peers/peers.json",
      "builder": {
        "when": "pool.size \u003e= 3 || idle \u003e= duration('10s')",
        "interval": "3s",
        "maxRecords": 20000,
        "maxBytes": 4194304
      },
      "consensus": {
        "minBlockInterval": "1s",
        "proposeTimeout": "3s"
      }
    }
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: alice
  name: alpha-alice-config-a7284f3ed4
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: alice
  name: data-alpha-alice-0
  namespace: games
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 10Gi
status: {}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    posnet.dev/default-image: posnet.example/node:v1
    posnet.dev/key: d5bf4a3fcce717b0388bcc2749ebc148ad9969b23f45ee1b605fd58778576ac4
    posnet.dev/network-id: 57b4e0c80975018b611e7f6f16f3e22e1b34baa25af9442753a4e7c5b213b3b3
    posnet.dev/template: d3f7c0d8d1548e267c9e4a58008f25828997ef2f1d227715f0f258aca4fe9dae
    posnet.dev/vrf-key: d48d2cb133c63891e14dbc1cd9e4a0d06ca602b060159c1546ee20804c34d0fe
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: alice
  name: alpha-alice
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: alpha
      posnet.dev/validator: alice
  serviceName: alpha-nodes
  template:
    metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: alpha
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: alpha
        posnet.dev/role: validator
        posnet.dev/validator: alice
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: In
                  values:
                  - alice
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: NotIn
                  values:
                  - alice
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
                  posnet.dev/role: validator
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
                  posnet.dev/role: validator
              topologyKey: topology.kubernetes.io/zone
            weight: 25
      automountServiceAccountToken: false
      containers:
      - command:
        - /usr/local/bin/node
        - --genesis
        - /etc/posnet/genesis/genesis.json
        - --config
        - /etc/posnet/config/config.json
        - --keys
        - /etc/posnet/keys/keys.json
        env:
        - name: GOMEMLIMIT
          valueFrom:
            resourceFieldRef:
              divisor: "1"
              resource: limits.memory
        image: posnet.example/node:v1
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /healthz
            port: metrics
          periodSeconds: 10
          timeoutSeconds: 5
        name: node
        ports:
        - containerPort: 9000
          name: api
          protocol: TCP
        - containerPort: 9100
          name: p2p
          protocol: TCP
        - containerPort: 9464
          name: metrics
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /readyz
            port: metrics
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          requests:
            cpu: 25m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 600
          httpGet:
            path: /healthz
            port: metrics
          periodSeconds: 1
          timeoutSeconds: 5
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /etc/posnet/genesis
          name: genesis
          readOnly: true
        - mountPath: /etc/posnet/config
          name: config
          readOnly: true
        - mountPath: /etc/posnet/peers
          name: peers
          readOnly: true
        - mountPath: /etc/posnet/keys
          name: keys
          readOnly: true
        - mountPath: /data
          name: data
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: alpha-node
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: alpha-genesis
        name: genesis
      - configMap:
          name: alpha-alice-config-a7284f3ed4
        name: config
      - configMap:
          name: alpha-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: alpha-alice-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-alpha-alice-0
  updateStrategy:
    rollingUpdate:
      partition: 0
    type: RollingUpdate
status:
  availableReplicas: 0
  replicas: 0
---
apiVersion: v1
data:
  keys.json: ewogICJzaWduIjogIjE0YzI1MjllYjQ0OThjNWQxZmZkNjkxNWQwNWJmNThhOTFiZGRhNzk2YWY1OWY0MWQ0ODBkMTFjMDk5ZDA0NzkiLAogICJ2cmYiOiAiNzMxZGYyNjVkOGNiNzdjNzhlYWU4M2ZlOTFjMzMxNTk2MjRhMzBiMzZiZTMxODcxODBjMzg2ZjAxMWEyOWFjMSIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: d9f31488abf9e5e0086578ec9f056e02223d5d55d8cc80eee665315688999edb
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: api
  name: alpha-api-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "api",
      "key": "d9f31488abf9e5e0086578ec9f056e02223d5d55d8cc80eee665315688999edb",
      "dataDir": "/data/d9f31488abf9e5e0",
      "listen": {
        "p2p": ":9100",
        "api": ":9000",
        "metrics": ":9464"
      },
      "peersFile": "/etc/posnet/peers/peers.json",
      "builder": {
        "when": "pool.size \u003e= 3 || idle \u003e= duration('10s')",
        "interval": "3s",
        "maxRecords": 20000,
        "maxBytes": 4194304
      },
      "consensus": {
        "minBlockInterval": "1s",
        "proposeTimeout": "3s"
      }
    }
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: api
  name: alpha-api-config-d4426ea35f
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: api
  name: data-alpha-api-0
  namespace: games
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 5Gi
status: {}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    posnet.dev/default-image: posnet.example/node:v1
    posnet.dev/key: d9f31488abf9e5e0086578ec9f056e02223d5d55d8cc80eee665315688999edb
    posnet.dev/network-id: 57b4e0c80975018b611e7f6f16f3e22e1b34baa25af9442753a4e7c5b213b3b3
    posnet.dev/overrides: '{"name":"","stake":0,"storage":{"archive":true,"size":"5Gi"}}'
    posnet.dev/template: 9b484c424c9d688893b8913a64beca0a51ed69566c77a5d29aec65566463cf35
    posnet.dev/vrf-key: c5542aaceadb7dfa9f24c610e1bb962839ffd521edb00bd3d52178798c13cf98
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: api
  name: alpha-api
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: alpha
      posnet.dev/validator: api
  serviceName: alpha-nodes
  template:
    metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: alpha
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: alpha
        posnet.dev/role: full-node
        posnet.dev/validator: api
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: In
                  values:
                  - alice
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: NotIn
                  values:
                  - alice
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
                  posnet.dev/role: validator
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
                  posnet.dev/role: validator
              topologyKey: topology.kubernetes.io/zone
            weight: 25
      automountServiceAccountToken: false
      containers:
      - command:
        - /usr/local/bin/node
        - --genesis
        - /etc/posnet/genesis/genesis.json
        - --config
        - /etc/posnet/config/config.json
        - --keys
        - /etc/posnet/keys/keys.json
        env:
        - name: GOMEMLIMIT
          valueFrom:
            resourceFieldRef:
              divisor: "1"
              resource: limits.memory
        image: posnet.example/node:v1
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /healthz
            port: metrics
          periodSeconds: 10
          timeoutSeconds: 5
        name: node
        ports:
        - containerPort: 9000
          name: api
          protocol: TCP
        - containerPort: 9100
          name: p2p
          protocol: TCP
        - containerPort: 9464
          name: metrics
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /readyz
            port: metrics
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          requests:
            cpu: 25m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 600
          httpGet:
            path: /healthz
            port: metrics
          periodSeconds: 1
          timeoutSeconds: 5
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /etc/posnet/genesis
          name: genesis
          readOnly: true
        - mountPath: /etc/posnet/config
          name: config
          readOnly: true
        - mountPath: /etc/posnet/peers
          name: peers
          readOnly: true
        - mountPath: /etc/posnet/keys
          name: keys
          readOnly: true
        - mountPath: /data
          name: data
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: alpha-node
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: alpha-genesis
        name: genesis
      - configMap:
          name: alpha-api-config-d4426ea35f
        name: config
      - configMap:
          name: alpha-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: alpha-api-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-alpha-api-0
  updateStrategy:
    rollingUpdate:
      partition: 0
    type: RollingUpdate
status:
  availableReplicas: 0
  replicas: 0
