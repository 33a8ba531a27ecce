apiVersion: v1
data:
  authority.json: ewogICJzaWduIjogIjhmNzZmZDUwMWJiNjhlZjcxZjRlMjc2YmMyOGYyOWJjZTEwMDNiMGMyYzlkOTQ3OGRlODFiNWJmYzBjZGUxZTkiCn0K
  genesis.json: ewogICJuYW1lIjogInF1aWNrc3RhcnQiLAogICJ0aW1lIjogMTcwMDAwMDAwMC41LAogICJub25jZSI6ICI3ODM3N2I1MjU3NTdiNDk0NDI3Zjg5MDE0Zjk3ZDc5OTI4ZjM5MzhkMTRlYjUxZTIwZmI1ZGVjOTgzNGViMzA0IiwKICAiYXV0aG9yaXR5IjogIjY4MmNmNzc0NjMyNzJlOWM2ZTY5NjkyZWZhODYyMGJmODkwMTMwZTJlYWU3Yzg0ZTMzZGQ5ZWFlNzYwZTFmMmQiLAogICJwYXJhbXMiOiB7CiAgICAib3BlbkFjY291bnRzIjogZmFsc2UsCiAgICAiYmxvY2tSZXdhcmQiOiAxLAogICAgImZhdWNldCI6IHRydWUsCiAgICAiZmF1Y2V0TWF4IjogMTAwMDAwMCwKICAgICJtYXhVbnNpZ25lZFBlclNlY29uZCI6IDEwMCwKICAgICJndWVzdHMiOiBmYWxzZSwKICAgICJtYXhHdWVzdHMiOiAwLAogICAgIm1heEd1ZXN0QmFsYW5jZSI6IDAKICB9LAogICJ2YWxpZGF0b3JzIjogWwogICAgewogICAgICAibmFtZSI6ICJhbGljZSIsCiAgICAgICJrZXkiOiAiZDViZjRhM2ZjY2U3MTdiMDM4OGJjYzI3NDllYmMxNDhhZDk5NjliMjNmNDVlZTFiNjA1ZmQ1ODc3ODU3NmFjNCIsCiAgICAgICJ2cmZLZXkiOiAiZDQ4ZDJjYjEzM2M2Mzg5MWUxNGRiYzFjZDllNGEwZDA2Y2E2MDJiMDYwMTU5YzE1NDZlZTIwODA0YzM0ZDBmZSIsCiAgICAgICJzdGFrZSI6IDMwCiAgICB9LAogICAgewogICAgICAibmFtZSI6ICJib2IiLAogICAgICAia2V5IjogImVjYzFiNTg3MjdmM2YxMmIzMTk0ODgxYTllY2I5ZGUwYjI4Y2U3YjIwNzIzMGQ4ZTkzMGZlMWJjZTc1ZTI1NmMiLAogICAgICAidnJmS2V5IjogImZlZjljOTk2ZWZiYzZiYzgyMmEwMTI3OTkwN2FkMWIxMjkyMDg5OTViNTFiMDZiNjBmMjJkZTk1YjVhZjA5YjEiLAogICAgICAic3Rha2UiOiAyNwogICAgfSwKICAgIHsKICAgICAgIm5hbWUiOiAiY2Fyb2wiLAogICAgICAia2V5IjogIjI2YjFjNzI4NDliOTNjYTUzNjY0Y2E4MjQwNjQzYzUxNGM0NzFjYTBhNGE0MjRlMjRjZjJjY2M4MGEzOTkzM2UiLAogICAgICAidnJmS2V5IjogImE4YTNiYzI5MjRlM2M4NGQ2NmRkOWM2Mjc3MDAzZGMyZmRiYTI1MmJjNGQ4Y2ViNjE4YjA4NjMzOTA4MzAwNzkiLAogICAgICAic3Rha2UiOiAyMwogICAgfSwKICAgIHsKICAgICAgIm5hbWUiOiAiZGF2ZSIsCiAgICAgICJrZXkiOiAiOGQ5MjkzYzMyNzY2MmJlM2MwZmFlYjU3OWIyYWVkZDNiMmNlYzMzZDc0ZGFkZWRjZWVhNzZiN2E5NGRjOTBjMCIsCiAgICAgICJ2cmZLZXkiOiAiZjliYWJmOTJkZWUwNGZkZWZiODMyMGI3N2JlNjdhOTJhYjU4NWRkZWY0NzBkOGY4NTc0MjgzMzI1MGFiZTQ1OSIsCiAgICAgICJzdGFrZSI6IDIwCiAgICB9CiAgXQp9Cg==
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
    posnet.dev/network: quickstart
  name: quickstart-authority
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  genesis.json: |
    {
      "name": "quickstart",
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
          "stake": 30
        },
        {
          "name": "bob",
          "key": "ecc1b58727f3f12b3194881a9ecb9de0b28ce7b207230d8e930fe1bce75e256c",
          "vrfKey": "fef9c996efbc6bc822a01279907ad1b129208995b51b06b60f22de95b5af09b1",
          "stake": 27
        },
        {
          "name": "carol",
          "key": "26b1c72849b93ca53664ca8240643c514c471ca0a4a424e24cf2ccc80a39933e",
          "vrfKey": "a8a3bc2924e3c84d66dd9c6277003dc2fdba252bc4d8ceb618b0863390830079",
          "stake": 23
        },
        {
          "name": "dave",
          "key": "8d9293c327662be3c0faeb579b2aedd3b2cec33d74dadedceea76b7a94dc90c0",
          "vrfKey": "f9babf92dee04fdefb8320b77be67a92ab585ddef470d8f85742833250abe459",
          "stake": 20
        }
      ]
    }
immutable: true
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
    posnet.dev/network: quickstart
  name: quickstart-genesis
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
          "address": "quickstart-alice-0.quickstart-nodes.games.svc:9100"
        },
        {
          "name": "bob",
          "key": "ecc1b58727f3f12b3194881a9ecb9de0b28ce7b207230d8e930fe1bce75e256c",
          "address": "quickstart-bob-0.quickstart-nodes.games.svc:9100"
        },
        {
          "name": "carol",
          "key": "26b1c72849b93ca53664ca8240643c514c471ca0a4a424e24cf2ccc80a39933e",
          "address": "quickstart-carol-0.quickstart-nodes.games.svc:9100"
        },
        {
          "name": "dave",
          "key": "8d9293c327662be3c0faeb579b2aedd3b2cec33d74dadedceea76b7a94dc90c0",
          "address": "quickstart-dave-0.quickstart-nodes.games.svc:9100"
        }
      ]
    }
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
  name: quickstart-peers
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
  name: quickstart-node
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
  name: quickstart-nodes
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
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
    posnet.dev/network: quickstart
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
  name: quickstart-api
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  ports:
  - name: api
    port: 9000
    protocol: TCP
    targetPort: api
  selector:
    app.kubernetes.io/component: validator
    posnet.dev/network: quickstart
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
  name: quickstart
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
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
          posnet.dev/network: quickstart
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
          posnet.dev/network: quickstart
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
      posnet.dev/network: quickstart
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
  name: quickstart
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: quickstart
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
    posnet.dev/network: quickstart
    posnet.dev/validator: alice
  name: quickstart-alice-keys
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
        "when": "pool.size \u003e= 3 || idle \u003e= duration('2s')",
        "interval": "250ms",
        "maxRecords": 20000,
        "maxBytes": 4194304
      },
      "consensus": {
        "minBlockInterval": "1s",
        "proposeTimeout": "3s"
      },
      "storage": {
        "keepBlocks": 100000
      }
    }
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: alice
  name: quickstart-alice-config-d0ff03e943
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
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
    posnet.dev/network: quickstart
    posnet.dev/validator: alice
  name: data-quickstart-alice-0
  namespace: games
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
status: {}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    posnet.dev/key: d5bf4a3fcce717b0388bcc2749ebc148ad9969b23f45ee1b605fd58778576ac4
    posnet.dev/template: adc353576a55462ed02dfac5eff6153c6a641387f346a80d278cf67d1e795587
    posnet.dev/vrf-key: d48d2cb133c63891e14dbc1cd9e4a0d06ca602b060159c1546ee20804c34d0fe
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: alice
  name: quickstart-alice
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: quickstart
      posnet.dev/validator: alice
  serviceName: quickstart-nodes
  template:
    metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: quickstart
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: quickstart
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
      serviceAccountName: quickstart-node
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: validator
            posnet.dev/network: quickstart
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: quickstart-genesis
        name: genesis
      - configMap:
          name: quickstart-alice-config-d0ff03e943
        name: config
      - configMap:
          name: quickstart-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: quickstart-alice-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-quickstart-alice-0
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
  keys.json: ewogICJzaWduIjogIjgxYjYzN2Q4ZmNkMmM2ZGE2MzU5ZTY5NjMxMTNhMTE3MGRlNzk1ZTRiNzI1Yjg0ZDFlMGI0Y2ZkOWVjNThjZTkiLAogICJ2cmYiOiAiOGY0MjMxZjVlNWQ2M2Y4MWE3NDVmNGZmMjU1NDA0NjYyYzY4ODEyZGVjNDE1YzczMjk3ZjNlZTM3ZWYwY2ZmMSIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: ecc1b58727f3f12b3194881a9ecb9de0b28ce7b207230d8e930fe1bce75e256c
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: bob
  name: quickstart-bob-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "bob",
      "key": "ecc1b58727f3f12b3194881a9ecb9de0b28ce7b207230d8e930fe1bce75e256c",
      "dataDir": "/data/ecc1b58727f3f12b",
      "listen": {
        "p2p": ":9100",
        "api": ":9000",
        "metrics": ":9464"
      },
      "peersFile": "/etc/posnet/peers/peers.json",
      "builder": {
        "when": "pool.size \u003e= 3 || idle \u003e= duration('2s')",
        "interval": "250ms",
        "maxRecords": 20000,
        "maxBytes": 4194304
      },
      "consensus": {
        "minBlockInterval": "1s",
        "proposeTimeout": "3s"
      },
      "storage": {
        "keepBlocks": 100000
      }
    }
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: bob
  name: quickstart-bob-config-017896acf7
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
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
    posnet.dev/network: quickstart
    posnet.dev/validator: bob
  name: data-quickstart-bob-0
  namespace: games
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
status: {}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    posnet.dev/key: ecc1b58727f3f12b3194881a9ecb9de0b28ce7b207230d8e930fe1bce75e256c
    posnet.dev/template: 173674732c5c4b070be0903575b6c81752d55e4c720d81fbc08f385329fb1881
    posnet.dev/vrf-key: fef9c996efbc6bc822a01279907ad1b129208995b51b06b60f22de95b5af09b1
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: bob
  name: quickstart-bob
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: quickstart
      posnet.dev/validator: bob
  serviceName: quickstart-nodes
  template:
    metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: quickstart
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: quickstart
        posnet.dev/validator: bob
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
      serviceAccountName: quickstart-node
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: validator
            posnet.dev/network: quickstart
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: quickstart-genesis
        name: genesis
      - configMap:
          name: quickstart-bob-config-017896acf7
        name: config
      - configMap:
          name: quickstart-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: quickstart-bob-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-quickstart-bob-0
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
  keys.json: ewogICJzaWduIjogIjRjMjZkOTA3NGMyN2Q4OWVkZTU5MjcwYzBhYzE0YjcxZTA3MWIxNTIzOTUxOWY3NTQ3NGIyZjNiYTYzNDgxZjUiLAogICJ2cmYiOiAiODgxNGMyNTM2MWMwZDNmYWU0NGQ4YzY4MWQ5ZTA5YmIzMWJmY2E4OWM0ZmMyOWFkZjFmZTgwNzNlMzM1ZTQ0NSIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: 26b1c72849b93ca53664ca8240643c514c471ca0a4a424e24cf2ccc80a39933e
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: carol
  name: quickstart-carol-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "carol",
      "key": "26b1c72849b93ca53664ca8240643c514c471ca0a4a424e24cf2ccc80a39933e",
      "dataDir": "/data/26b1c72849b93ca5",
      "listen": {
        "p2p": ":9100",
        "api": ":9000",
        "metrics": ":9464"
      },
      "peersFile": "/etc/posnet/peers/peers.json",
      "builder": {
        "when": "pool.size \u003e= 3 || idle \u003e= duration('2s')",
        "interval": "250ms",
        "maxRecords": 20000,
        "maxBytes": 4194304
      },
      "consensus": {
        "minBlockInterval": "1s",
        "proposeTimeout": "3s"
      },
      "storage": {
        "keepBlocks": 100000
      }
    }
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: carol
  name: quickstart-carol-config-c42e51c1a1
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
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
    posnet.dev/network: quickstart
    posnet.dev/validator: carol
  name: data-quickstart-carol-0
  namespace: games
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
status: {}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    posnet.dev/key: 26b1c72849b93ca53664ca8240643c514c471ca0a4a424e24cf2ccc80a39933e
    posnet.dev/template: 2a0fc5c38e50dfa3a2d36261a301d56ef50a815b95505726ffde1ac1b02fa62c
    posnet.dev/vrf-key: a8a3bc2924e3c84d66dd9c6277003dc2fdba252bc4d8ceb618b0863390830079
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: carol
  name: quickstart-carol
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: quickstart
      posnet.dev/validator: carol
  serviceName: quickstart-nodes
  template:
    metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: quickstart
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: quickstart
        posnet.dev/validator: carol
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
      serviceAccountName: quickstart-node
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: validator
            posnet.dev/network: quickstart
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: quickstart-genesis
        name: genesis
      - configMap:
          name: quickstart-carol-config-c42e51c1a1
        name: config
      - configMap:
          name: quickstart-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: quickstart-carol-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-quickstart-carol-0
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
  keys.json: ewogICJzaWduIjogIjYxZWEwODAzZjg4NTM1MjNiNzc3ZDQxNGFjZTMxMzBjZDRkM2Y5MmRlMmNkN2ZmODY5NWMzMzdkNzljMmVlZWUiLAogICJ2cmYiOiAiNWJhOTI1MmM3OGI5YjBlOGViMjNiMzBiMWM1YWJlMGFjYWExMmE0YzFlYjlmY2VjNGY1N2Y2MjQyM2NlNmE2MSIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: 8d9293c327662be3c0faeb579b2aedd3b2cec33d74dadedceea76b7a94dc90c0
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: dave
  name: quickstart-dave-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "dave",
      "key": "8d9293c327662be3c0faeb579b2aedd3b2cec33d74dadedceea76b7a94dc90c0",
      "dataDir": "/data/8d9293c327662be3",
      "listen": {
        "p2p": ":9100",
        "api": ":9000",
        "metrics": ":9464"
      },
      "peersFile": "/etc/posnet/peers/peers.json",
      "builder": {
        "when": "pool.size \u003e= 3 || idle \u003e= duration('2s')",
        "interval": "250ms",
        "maxRecords": 20000,
        "maxBytes": 4194304
      },
      "consensus": {
        "minBlockInterval": "1s",
        "proposeTimeout": "3s"
      },
      "storage": {
        "keepBlocks": 100000
      }
    }
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: dave
  name: quickstart-dave-config-77c8873e85
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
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
    posnet.dev/network: quickstart
    posnet.dev/validator: dave
  name: data-quickstart-dave-0
  namespace: games
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
status: {}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    posnet.dev/key: 8d9293c327662be3c0faeb579b2aedd3b2cec33d74dadedceea76b7a94dc90c0
    posnet.dev/template: e865294c7883412524ccca7ea40ac2a693fef92c4559cd8fc2102210c01a97f8
    posnet.dev/vrf-key: f9babf92dee04fdefb8320b77be67a92ab585ddef470d8f85742833250abe459
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: quickstart
    posnet.dev/validator: dave
  name: quickstart-dave
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: quickstart
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: quickstart
      posnet.dev/validator: dave
  serviceName: quickstart-nodes
  template:
    metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: quickstart
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: quickstart
        posnet.dev/validator: dave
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
      serviceAccountName: quickstart-node
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: validator
            posnet.dev/network: quickstart
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: quickstart-genesis
        name: genesis
      - configMap:
          name: quickstart-dave-config-77c8873e85
        name: config
      - configMap:
          name: quickstart-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: quickstart-dave-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-quickstart-dave-0
  updateStrategy:
    rollingUpdate:
      partition: 0
    type: RollingUpdate
status:
  availableReplicas: 0
  replicas: 0
