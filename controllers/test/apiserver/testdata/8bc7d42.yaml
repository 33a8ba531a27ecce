---
apiVersion: v1
data:
  authority.json: ewogICJzaWduIjogIjhmNzZmZDUwMWJiNjhlZjcxZjRlMjc2YmMyOGYyOWJjZTEwMDNiMGMyYzlkOTQ3OGRlODFiNWJmYzBjZGUxZTkiCn0K
  genesis.json: ewogICJuYW1lIjogImFscGhhIiwKICAidGltZSI6IDE3MDAwMDAwMDAuNSwKICAibm9uY2UiOiAiNzgzNzdiNTI1NzU3YjQ5NDQyN2Y4OTAxNGY5N2Q3OTkyOGYzOTM4ZDE0ZWI1MWUyMGZiNWRlYzk4MzRlYjMwNCIsCiAgImF1dGhvcml0eSI6ICI2ODJjZjc3NDYzMjcyZTljNmU2OTY5MmVmYTg2MjBiZjg5MDEzMGUyZWFlN2M4NGUzM2RkOWVhZTc2MGUxZjJkIiwKICAicGFyYW1zIjogewogICAgIm9wZW5BY2NvdW50cyI6IGZhbHNlLAogICAgImJsb2NrUmV3YXJkIjogMSwKICAgICJmYXVjZXQiOiB0cnVlLAogICAgImZhdWNldE1heCI6IDEwMDAwMDAsCiAgICAiZ3Vlc3RzIjogZmFsc2UsCiAgICAibWF4R3Vlc3RzIjogMCwKICAgICJtYXhHdWVzdEJhbGFuY2UiOiAwCiAgfSwKICAidmFsaWRhdG9ycyI6IFsKICAgIHsKICAgICAgIm5hbWUiOiAiYWxpY2UiLAogICAgICAia2V5IjogImQ1YmY0YTNmY2NlNzE3YjAzODhiY2MyNzQ5ZWJjMTQ4YWQ5OTY5YjIzZjQ1ZWUxYjYwNWZkNTg3Nzg1NzZhYzQiLAogICAgICAidnJmS2V5IjogImQ0OGQyY2IxMzNjNjM4OTFlMTRkYmMxY2Q5ZTRhMGQwNmNhNjAyYjA2MDE1OWMxNTQ2ZWUyMDgwNGMzNGQwZmUiLAogICAgICAic3Rha2UiOiAxCiAgICB9CiAgXQp9Cg==
immutable: true
kind: Secret
metadata:
  annotations:
    posnet.dev/key: 682cf77463272e9c6e69692efa8620bf890130e2eae7c84e33dd9eae760e1f2d
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
  name: alpha-authority
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
type: Opaque
---
apiVersion: v1
data:
  genesis.json: |
    {
      "name": "alpha",
      "time": 1700000000.5,
      "nonce": "78377b525757b494427f89014f97d79928f3938d14eb51e20fb5dec9834eb304",
      "authority": "682cf77463272e9c6e69692efa8620bf890130e2eae7c84e33dd9eae760e1f2d",
      "params": {
        "openAccounts": false,
        "blockReward": 1,
        "faucet": true,
        "faucetMax": 1000000,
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
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
  name: alpha-genesis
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
  maxUnavailable: 1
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
    posnet.dev/key: d5bf4a3fcce717b0388bcc2749ebc148ad9969b23f45ee1b605fd58778576ac4
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: alice
  name: alpha-alice-keys
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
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
      "peers": [],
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
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: alice
  name: alpha-alice-config
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: alpha
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    posnet.dev/key: d5bf4a3fcce717b0388bcc2749ebc148ad9969b23f45ee1b605fd58778576ac4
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
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Delete
    whenScaled: Retain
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
      annotations:
        posnet.dev/config-hash: 6222ca16b452243878a8f1fa5b0a1f619bfd8160857cf725ce3f75cc51361d26
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: alpha
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: alpha
        posnet.dev/validator: alice
    spec:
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
        image: posnet.example/node:v1
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /healthz
            port: api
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
            port: api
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
            port: api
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
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: validator
            posnet.dev/network: alpha
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: alpha-genesis
        name: genesis
      - configMap:
          name: alpha-alice-config
        name: config
      - name: keys
        secret:
          defaultMode: 288
          secretName: alpha-alice-keys
  updateStrategy:
    type: RollingUpdate
  volumeClaimTemplates:
  - metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: alpha
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: alpha
        posnet.dev/validator: alice
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 5Gi
      storageClassName: fast
    status: {}
status:
  availableReplicas: 0
  replicas: 0
