---
apiVersion: v1
data:
  authority.json: ewogICJzaWduIjogIjhmNzZmZDUwMWJiNjhlZjcxZjRlMjc2YmMyOGYyOWJjZTEwMDNiMGMyYzlkOTQ3OGRlODFiNWJmYzBjZGUxZTkiCn0K
  genesis.json: ewogICJwcm90b2NvbFZlcnNpb24iOiAxLAogICJuYW1lIjogImFscGhhIiwKICAidGltZSI6IDE3MDAwMDAwMDAuNSwKICAibm9uY2UiOiAiNzgzNzdiNTI1NzU3YjQ5NDQyN2Y4OTAxNGY5N2Q3OTkyOGYzOTM4ZDE0ZWI1MWUyMGZiNWRlYzk4MzRlYjMwNCIsCiAgImF1dGhvcml0eSI6ICI2ODJjZjc3NDYzMjcyZTljNmU2OTY5MmVmYTg2MjBiZjg5MDEzMGUyZWFlN2M4NGUzM2RkOWVhZTc2MGUxZjJkIiwKICAicGFyYW1zIjogewogICAgIm9wZW5BY2NvdW50cyI6IGZhbHNlLAogICAgImJsb2NrUmV3YXJkIjogMSwKICAgICJmYXVjZXQiOiB0cnVlLAogICAgImZhdWNldE1heCI6IDEwMDAwMDAsCiAgICAibWF4VW5zaWduZWRQZXJTZWNvbmQiOiAxMDAsCiAgICAiZ3Vlc3RzIjogZmFsc2UsCiAgICAibWF4R3Vlc3RzIjogMCwKICAgICJtYXhHdWVzdEJhbGFuY2UiOiAwCiAgfSwKICAidmFsaWRhdG9ycyI6IFsKICAgIHsKICAgICAgIm5hbWUiOiAic21hbGwiLAogICAgICAia2V5IjogIjY3M2QwZDMxZDE1ZGFhZjIzZGZhYjIxYjU5ODA3OTU5Njg4ZGM3ZTc1ODhkN2EyOWVlMjQ2Y2EwOGM2N2ZkYTQiLAogICAgICAidnJmS2V5IjogIjMxZmVkOWY1YWZlOTE5NjY3YThmMDc2NzkyMDM0ZGJjYmQ3ZWExNTI0ZGUyNjc0MDVhZTQyODQ2NDg3MzMzNGQiLAogICAgICAic3Rha2UiOiAxCiAgICB9LAogICAgewogICAgICAibmFtZSI6ICJzbWFsbC0xIiwKICAgICAgImtleSI6ICIyMWU0ZDJlNjYwZmU4ZjEzMzBmYjNhNWJlNmJjYjc0YWRlYzA1NTk5OGQ5NTAzYWIwNWI4ZmEzZDA1OTA1NTI0IiwKICAgICAgInZyZktleSI6ICI0ZTNkYTkzYmI4NjFhYTZkYzU5NjdlMDUyODJlNzliMWQxOTk4OGY2Njk3ZGY1YjVmMDAwM2I0MDMzYWZjNmZmIiwKICAgICAgInN0YWtlIjogMQogICAgfSwKICAgIHsKICAgICAgIm5hbWUiOiAic21hbGwtMiIsCiAgICAgICJrZXkiOiAiOGM2ODMyMTUyZDk4ZGMxMTZiZTZkZWYwNWU2OGNkNmQwZjdhMmM3ZTFkY2E0ZTZkNTcyMDg2OTEyMGE4ZjIwNCIsCiAgICAgICJ2cmZLZXkiOiAiMmRjZTI2NjQ4OTI1ZjcyZDM0YWRkYzJlYTQ5ZTZlMzMxYzJiNTU1Njg0MzNlMWIyYWE0ZDgwMTc5ZTUxN2I1NCIsCiAgICAgICJzdGFrZSI6IDEKICAgIH0KICBdCn0K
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
          "name": "small",
          "key": "673d0d31d15daaf23dfab21b59807959688dc7e7588d7a29ee246ca08c67fda4",
          "vrfKey": "31fed9f5afe919667a8f076792034dbcbd7ea1524de267405ae428464873334d",
          "stake": 1
        },
        {
          "name": "small-1",
          "key": "21e4d2e660fe8f1330fb3a5be6bcb74adec055998d9503ab05b8fa3d05905524",
          "vrfKey": "4e3da93bb861aa6dc5967e05282e79b1d19988f6697df5b5f0003b4033afc6ff",
          "stake": 1
        },
        {
          "name": "small-2",
          "key": "8c6832152d98dc116be6def05e68cd6d0f7a2c7e1dca4e6d5720869120a8f204",
          "vrfKey": "2dce26648925f72d34addc2ea49e6e331c2b55568433e1b2aa4d80179e517b54",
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
          "name": "small",
          "key": "673d0d31d15daaf23dfab21b59807959688dc7e7588d7a29ee246ca08c67fda4",
          "address": "alpha-small-0.alpha-nodes.games.svc:9100"
        },
        {
          "name": "small-1",
          "key": "21e4d2e660fe8f1330fb3a5be6bcb74adec055998d9503ab05b8fa3d05905524",
          "address": "alpha-small-1-0.alpha-nodes.games.svc:9100"
        },
        {
          "name": "small-2",
          "key": "8c6832152d98dc116be6def05e68cd6d0f7a2c7e1dca4e6d5720869120a8f204",
          "address": "alpha-small-2-0.alpha-nodes.games.svc:9100"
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
    posnet.dev/validator: small
  name: alpha-small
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
      posnet.dev/validator: small
  unhealthyPodEvictionPolicy: AlwaysAllow
status:
  currentHealthy: 0
  desiredHealthy: 0
  disruptionsAllowed: 0
  expectedPods: 0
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
    posnet.dev/validator: small-1
  name: alpha-small-1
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
      posnet.dev/validator: small-1
  unhealthyPodEvictionPolicy: AlwaysAllow
status:
  currentHealthy: 0
  desiredHealthy: 0
  disruptionsAllowed: 0
  expectedPods: 0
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
    posnet.dev/validator: small-2
  name: alpha-small-2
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
      posnet.dev/validator: small-2
  unhealthyPodEvictionPolicy: AlwaysAllow
status:
  currentHealthy: 0
  desiredHealthy: 0
  disruptionsAllowed: 0
  expectedPods: 0
---
apiVersion: v1
data:
  keys.json: ewogICJzaWduIjogIjgxZGI4ZWJiYmJjNjljNmM2YWQ0YTZhYTkyYjc2ZTBjMDhhZjU0N2RhMjM2YjllMmM5ZGJlMWQ4Mjg1YTgxMzAiLAogICJ2cmYiOiAiMzE3YTZlZTllNjZjN2I5NDM5YTg5NTE5ZmMzOTE5Y2MxM2RiYmUyMTY1NmRlNjU3NzdmZjNhZjAwZWZjMWU4NCIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: 673d0d31d15daaf23dfab21b59807959688dc7e7588d7a29ee246ca08c67fda4
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: small
  name: alpha-small-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "small",
      "key": "673d0d31d15daaf23dfab21b59807959688dc7e7588d7a29ee246ca08c67fda4",
      "dataDir": "/data/673d0d31d15daaf2",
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
    posnet.dev/validator: small
  name: alpha-small-config-d49d3c7199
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
    posnet.dev/validator: small
  name: data-alpha-small-0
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
    posnet.dev/key: 673d0d31d15daaf23dfab21b59807959688dc7e7588d7a29ee246ca08c67fda4
    posnet.dev/network-id: 01e6800d5d46226edefa09125aad45f0d1f50732c4f747d42b54361162abce77
    posnet.dev/template: 58d45ba4595c4bb136151960a55ae364c9027f0eb5d31210eaae93b62b077782
    posnet.dev/vrf-key: 31fed9f5afe919667a8f076792034dbcbd7ea1524de267405ae428464873334d
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: small
  name: alpha-small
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
      posnet.dev/validator: small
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
        posnet.dev/validator: small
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
                  - small
                  - small-1
                  - small-2
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
              topologyKey: kubernetes.io/hostname
            weight: 33
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: NotIn
                  values:
                  - small
                  - small-1
                  - small-2
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
                  posnet.dev/role: validator
              topologyKey: kubernetes.io/hostname
            weight: 33
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
                  posnet.dev/role: validator
              topologyKey: topology.kubernetes.io/zone
            weight: 8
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
          name: alpha-small-config-d49d3c7199
        name: config
      - configMap:
          name: alpha-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: alpha-small-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-alpha-small-0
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
  keys.json: ewogICJzaWduIjogImZiNTE1MmU4ZTM0MWRiMmVlYmRmMTVlNzY4NzRmZWZlNmQ3NWM3YWRmYTgyM2I0MjczMTQyYWNjMTljMjAyOTUiLAogICJ2cmYiOiAiYWU0NTVjMmZiODdkYTlkMzliMDUzMjEwNzAxMTdjZDZkMzc4YWQ3ZmE4YjRhZmI3MGQ3M2YxYjQ2ZDc4Njk2NSIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: 21e4d2e660fe8f1330fb3a5be6bcb74adec055998d9503ab05b8fa3d05905524
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: small-1
  name: alpha-small-1-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "small-1",
      "key": "21e4d2e660fe8f1330fb3a5be6bcb74adec055998d9503ab05b8fa3d05905524",
      "dataDir": "/data/21e4d2e660fe8f13",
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
    posnet.dev/validator: small-1
  name: alpha-small-1-config-7658baf5a5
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
    posnet.dev/validator: small-1
  name: data-alpha-small-1-0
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
    posnet.dev/key: 21e4d2e660fe8f1330fb3a5be6bcb74adec055998d9503ab05b8fa3d05905524
    posnet.dev/network-id: 01e6800d5d46226edefa09125aad45f0d1f50732c4f747d42b54361162abce77
    posnet.dev/template: d62c03fe1e79dc4a755f154dfe4585086efcfb78792a00bdf7120692f98e6079
    posnet.dev/vrf-key: 4e3da93bb861aa6dc5967e05282e79b1d19988f6697df5b5f0003b4033afc6ff
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: small-1
  name: alpha-small-1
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
      posnet.dev/validator: small-1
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
        posnet.dev/validator: small-1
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
                  - small
                  - small-1
                  - small-2
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
              topologyKey: kubernetes.io/hostname
            weight: 33
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: NotIn
                  values:
                  - small
                  - small-1
                  - small-2
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
                  posnet.dev/role: validator
              topologyKey: kubernetes.io/hostname
            weight: 33
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
                  posnet.dev/role: validator
              topologyKey: topology.kubernetes.io/zone
            weight: 8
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
          name: alpha-small-1-config-7658baf5a5
        name: config
      - configMap:
          name: alpha-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: alpha-small-1-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-alpha-small-1-0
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
  keys.json: ewogICJzaWduIjogIjVkZjM3YTU3NWZlOWM4YWExOGZjMTUzOTAxMjhmZGY3N2UxMDcyNTUwNDU5NDBkYWViNDUyZGFjYWQ5MDU3YmIiLAogICJ2cmYiOiAiYjNjNzZhZTRmZmE4NzY0ZjU5OTE0OWNkODlhYjU5MjkzMjllZWY1NTZiYTZhMzZlM2FhMGFkOGQ5OTkxNDE4ZCIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: 8c6832152d98dc116be6def05e68cd6d0f7a2c7e1dca4e6d5720869120a8f204
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: small-2
  name: alpha-small-2-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "small-2",
      "key": "8c6832152d98dc116be6def05e68cd6d0f7a2c7e1dca4e6d5720869120a8f204",
      "dataDir": "/data/8c6832152d98dc11",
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
    posnet.dev/validator: small-2
  name: alpha-small-2-config-404f1b23d6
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
    posnet.dev/validator: small-2
  name: data-alpha-small-2-0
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
    posnet.dev/key: 8c6832152d98dc116be6def05e68cd6d0f7a2c7e1dca4e6d5720869120a8f204
    posnet.dev/network-id: 01e6800d5d46226edefa09125aad45f0d1f50732c4f747d42b54361162abce77
    posnet.dev/template: 3d1bcdbfba54ffd0c7c7f55a0f132a63d0d3c26eebc056693492f47ab7c63cd4
    posnet.dev/vrf-key: 2dce26648925f72d34addc2ea49e6e331c2b55568433e1b2aa4d80179e517b54
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: alpha
    posnet.dev/validator: small-2
  name: alpha-small-2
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
      posnet.dev/validator: small-2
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
        posnet.dev/validator: small-2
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
                  - small
                  - small-1
                  - small-2
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
              topologyKey: kubernetes.io/hostname
            weight: 33
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: NotIn
                  values:
                  - small
                  - small-1
                  - small-2
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
                  posnet.dev/role: validator
              topologyKey: kubernetes.io/hostname
            weight: 33
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: alpha
                  posnet.dev/role: validator
              topologyKey: topology.kubernetes.io/zone
            weight: 8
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
          name: alpha-small-2-config-404f1b23d6
        name: config
      - configMap:
          name: alpha-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: alpha-small-2-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-alpha-small-2-0
  updateStrategy:
    rollingUpdate:
      partition: 0
    type: RollingUpdate
status:
  availableReplicas: 0
  replicas: 0
