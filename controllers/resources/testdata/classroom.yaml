---
apiVersion: v1
data:
  authority.json: ewogICJzaWduIjogIjhmNzZmZDUwMWJiNjhlZjcxZjRlMjc2YmMyOGYyOWJjZTEwMDNiMGMyYzlkOTQ3OGRlODFiNWJmYzBjZGUxZTkiCn0K
  genesis.json: ewogICJwcm90b2NvbFZlcnNpb24iOiAxLAogICJuYW1lIjogImNsYXNzcm9vbSIsCiAgInRpbWUiOiAxNzAwMDAwMDAwLjUsCiAgIm5vbmNlIjogIjc4Mzc3YjUyNTc1N2I0OTQ0MjdmODkwMTRmOTdkNzk5MjhmMzkzOGQxNGViNTFlMjBmYjVkZWM5ODM0ZWIzMDQiLAogICJhdXRob3JpdHkiOiAiNjgyY2Y3NzQ2MzI3MmU5YzZlNjk2OTJlZmE4NjIwYmY4OTAxMzBlMmVhZTdjODRlMzNkZDllYWU3NjBlMWYyZCIsCiAgInBhcmFtcyI6IHsKICAgICJvcGVuQWNjb3VudHMiOiB0cnVlLAogICAgImJsb2NrUmV3YXJkIjogMSwKICAgICJmYXVjZXQiOiB0cnVlLAogICAgImZhdWNldE1heCI6IDEwMDAwMDAsCiAgICAibWF4VW5zaWduZWRQZXJTZWNvbmQiOiAxMDAsCiAgICAiZ3Vlc3RzIjogdHJ1ZSwKICAgICJtYXhHdWVzdHMiOiA0MCwKICAgICJtYXhHdWVzdEJhbGFuY2UiOiAxMDAwCiAgfSwKICAidmFsaWRhdG9ycyI6IFsKICAgIHsKICAgICAgIm5hbWUiOiAiY2xhc3MiLAogICAgICAia2V5IjogIjQzMGRiMmFiYWExMDZlZTdjODg1NjFjZmE4ZGRkMzYwOTM1ODExZDJkNGVhNGNkNjY2NDYxNTY1YTEyZDYxZjgiLAogICAgICAidnJmS2V5IjogImM3ZTA4ODZhNDZjMzBhMTdmOWI3ZmEzN2Q1NTZhYjliZWRiYzFjZWI2ODE1MmNkMWE3NDViMjc4YzAyYTNkZmQiLAogICAgICAic3Rha2UiOiAyNQogICAgfSwKICAgIHsKICAgICAgIm5hbWUiOiAiY2xhc3MtMSIsCiAgICAgICJrZXkiOiAiNGYzYmQ2NmQ5ZDBhNjJkMWY2MzkwODY3MmE3ZWQ1NTVhOWMzY2FlNTE2ZWU3NmI2MzJjZmY0NzUzODQ1ZTE4ZCIsCiAgICAgICJ2cmZLZXkiOiAiZWM1MTY3OTg1ZDUzZDhiNGU0NTcxZjA3YTJiMzQ3MmRlNmE5YjM1OGI0N2ZlNDQyNzA0MWYwYWFmMmI2ODg1ZiIsCiAgICAgICJzdGFrZSI6IDI1CiAgICB9LAogICAgewogICAgICAibmFtZSI6ICJjbGFzcy0yIiwKICAgICAgImtleSI6ICJmNmQ5NzhhMzQ0MGU3NTNiMDIxZDJkMTFmOGI5MTdjMjQxY2M2Mzc0N2Y5ZjBkMDdlNWY5NWRhNTExMzI1ZDFmIiwKICAgICAgInZyZktleSI6ICI0OWRmOTAxNDQ1NTg1OThlNWY2Y2Y3M2FjZjFkMzNhZGRmYjlhYTllZDRiMGM0MWE1MjRiZWIzZjVjOTZhMmE1IiwKICAgICAgInN0YWtlIjogMjUKICAgIH0sCiAgICB7CiAgICAgICJuYW1lIjogImNsYXNzLTMiLAogICAgICAia2V5IjogIjE2YTgzZDE5OGJiN2JkNTMyNDEwOTFjYTc0Yjg3MjIwMWZjNGY0YjU4MzgwMTEwYTUyOTNiNTJlNGQ2MzEyNzEiLAogICAgICAidnJmS2V5IjogIjY4YjhmZTYyMjFhMjA3NTU2MWM3YzIyYzlkOTgzMzEzZmRhMjQyYmJlZDA2MGIwYTAxODE5YzlhOTRjYWUzZGIiLAogICAgICAic3Rha2UiOiAyNQogICAgfQogIF0sCiAgImFjY291bnRzIjogWwogICAgewogICAgICAiYWNjb3VudCI6ICI4MjM1OGNhM2I2ZjUwNjBiOWE3ZmNhNTc4ZmEyNGM3OGVjMzY5MzdlZTBiMWM0MGQwOTQ4ZjM5NGU3MzkxODZlIiwKICAgICAgImJhbGFuY2UiOiAxMDAwMDAwCiAgICB9LAogICAgewogICAgICAiYWNjb3VudCI6ICI5ZjM2MjA5NTIxMzIwNTZlMGI3Yzk1MzIwYzY0MmM4NWMzODdjMDg5MTA2NjdkY2FhMTk3YzZlN2U3NjU4MzlkIiwKICAgICAgImJhbGFuY2UiOiAxMDAwMDAwCiAgICB9LAogICAgewogICAgICAiYWNjb3VudCI6ICJmOGVlNjU5YWYyOTk5YjBlMzk2OGU5NDVlZjk4Y2I0YzYzNWVjMjM3NThkYjE0ZTI3ZmY1ZTU2NDYyN2RiNmM1IiwKICAgICAgImJhbGFuY2UiOiAxMDAwMDAwCiAgICB9LAogICAgewogICAgICAiYWNjb3VudCI6ICIwNTcyMjZiZGM2Y2NhMGQ1YjY3OWQ2YmUxMGYwMDM3MGI5NDNmNWRhOThjMWY5YzE2OWQzNjM1YjcwODQzODViIiwKICAgICAgImJhbGFuY2UiOiAxMDAwMDAwCiAgICB9LAogICAgewogICAgICAiYWNjb3VudCI6ICJlN2FmYjE1NWMyYmNkZGU2MzRjM2Y2M2E4ZGE0MWM5ZWUyZDA3NDI2ZjBhZGYzYzFlZDNkZmE5MDg2YmI2OWRhIiwKICAgICAgImJhbGFuY2UiOiAxMDAwMDAwCiAgICB9CiAgXQp9Cg==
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
    posnet.dev/network: classroom
  name: classroom-authority
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  genesis.json: |
    {
      "protocolVersion": 1,
      "name": "classroom",
      "time": 1700000000.5,
      "nonce": "78377b525757b494427f89014f97d79928f3938d14eb51e20fb5dec9834eb304",
      "authority": "682cf77463272e9c6e69692efa8620bf890130e2eae7c84e33dd9eae760e1f2d",
      "params": {
        "openAccounts": true,
        "blockReward": 1,
        "faucet": true,
        "faucetMax": 1000000,
        "maxUnsignedPerSecond": 100,
        "guests": true,
        "maxGuests": 40,
        "maxGuestBalance": 1000
      },
      "validators": [
        {
          "name": "class",
          "key": "430db2abaa106ee7c88561cfa8ddd360935811d2d4ea4cd666461565a12d61f8",
          "vrfKey": "c7e0886a46c30a17f9b7fa37d556ab9bedbc1ceb68152cd1a745b278c02a3dfd",
          "stake": 25
        },
        {
          "name": "class-1",
          "key": "4f3bd66d9d0a62d1f63908672a7ed555a9c3cae516ee76b632cff4753845e18d",
          "vrfKey": "ec5167985d53d8b4e4571f07a2b3472de6a9b358b47fe4427041f0aaf2b6885f",
          "stake": 25
        },
        {
          "name": "class-2",
          "key": "f6d978a3440e753b021d2d11f8b917c241cc63747f9f0d07e5f95da511325d1f",
          "vrfKey": "49df90144558598e5f6cf73acf1d33addfb9aa9ed4b0c41a524beb3f5c96a2a5",
          "stake": 25
        },
        {
          "name": "class-3",
          "key": "16a83d198bb7bd53241091ca74b872201fc4f4b58380110a5293b52e4d631271",
          "vrfKey": "68b8fe6221a2075561c7c22c9d983313fda242bbed060b0a01819c9a94cae3db",
          "stake": 25
        }
      ],
      "accounts": [
        {
          "account": "82358ca3b6f5060b9a7fca578fa24c78ec36937ee0b1c40d0948f394e739186e",
          "balance": 1000000
        },
        {
          "account": "9f3620952132056e0b7c95320c642c85c387c08910667dcaa197c6e7e765839d",
          "balance": 1000000
        },
        {
          "account": "f8ee659af2999b0e3968e945ef98cb4c635ec23758db14e27ff5e564627db6c5",
          "balance": 1000000
        },
        {
          "account": "057226bdc6cca0d5b679d6be10f00370b943f5da98c1f9c169d3635b7084385b",
          "balance": 1000000
        },
        {
          "account": "e7afb155c2bcdde634c3f63a8da41c9ee2d07426f0adf3c1ed3dfa9086bb69da",
          "balance": 1000000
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
    posnet.dev/network: classroom
  name: classroom-genesis
  namespace: games
---
apiVersion: v1
data:
  peers.json: |
    {
      "peers": [
        {
          "name": "class",
          "key": "430db2abaa106ee7c88561cfa8ddd360935811d2d4ea4cd666461565a12d61f8",
          "address": "classroom-class-0.classroom-nodes.games.svc:9100"
        },
        {
          "name": "class-1",
          "key": "4f3bd66d9d0a62d1f63908672a7ed555a9c3cae516ee76b632cff4753845e18d",
          "address": "classroom-class-1-0.classroom-nodes.games.svc:9100"
        },
        {
          "name": "class-2",
          "key": "f6d978a3440e753b021d2d11f8b917c241cc63747f9f0d07e5f95da511325d1f",
          "address": "classroom-class-2-0.classroom-nodes.games.svc:9100"
        },
        {
          "name": "class-3",
          "key": "16a83d198bb7bd53241091ca74b872201fc4f4b58380110a5293b52e4d631271",
          "address": "classroom-class-3-0.classroom-nodes.games.svc:9100"
        }
      ]
    }
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
  name: classroom-peers
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
  name: classroom-node
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
  name: classroom-nodes
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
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
    posnet.dev/network: classroom
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
  name: classroom-api
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  ports:
  - name: api
    port: 9000
    protocol: TCP
    targetPort: api
  - appProtocol: tcp
    name: console
    port: 9090
    protocol: TCP
    targetPort: console
  selector:
    app.kubernetes.io/component: validator
    posnet.dev/network: classroom
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
  name: classroom
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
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
          posnet.dev/network: classroom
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
          posnet.dev/network: classroom
    ports:
    - port: 9100
      protocol: TCP
  - ports:
    - port: 9000
      protocol: TCP
    - port: 9464
      protocol: TCP
    - port: 9090
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: classroom
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
  name: classroom
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  minAvailable: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: classroom
  unhealthyPodEvictionPolicy: AlwaysAllow
status:
  currentHealthy: 0
  desiredHealthy: 0
  disruptionsAllowed: 0
  expectedPods: 0
---
apiVersion: v1
data:
  keys.json: ewogICJzaWduIjogIjA4ODkxMTNlMDRkMzIwM2YwYzQwMWMxN2MwZmQ4YjM1MmI3NDBkYzYwNzQzMzc3OWQzZWRjYWExMzMyMGIwMDEiLAogICJ2cmYiOiAiZjMwZmE0ODRhZWNjOGU4YWMyZDVhMmE5ZmY3YTBmMjJkOTI2OWUxYzliMDYzNGNlMDc4ODE5NjFkZWI2MmMzNSIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: 430db2abaa106ee7c88561cfa8ddd360935811d2d4ea4cd666461565a12d61f8
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class
  name: classroom-class-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "class",
      "key": "430db2abaa106ee7c88561cfa8ddd360935811d2d4ea4cd666461565a12d61f8",
      "dataDir": "/data/430db2abaa106ee7",
      "listen": {
        "p2p": ":9100",
        "api": ":9000",
        "console": ":9090",
        "metrics": ":9464"
      },
      "peersFile": "/etc/posnet/peers/peers.json",
      "builder": {
        "when": "pool.size \u003e= 3",
        "interval": "3s",
        "maxRecords": 20000,
        "maxBytes": 4194304
      },
      "consensus": {
        "minBlockInterval": "500ms",
        "proposeTimeout": "3s"
      }
    }
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class
  name: classroom-class-config-a26e6541dc
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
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
    posnet.dev/network: classroom
    posnet.dev/validator: class
  name: data-classroom-class-0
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
    posnet.dev/key: 430db2abaa106ee7c88561cfa8ddd360935811d2d4ea4cd666461565a12d61f8
    posnet.dev/network-id: 364bdbd9ab42b4272c74ba8841af1ccd8ef35f8f1c672df7191b640c39a736ae
    posnet.dev/template: 2e430ba929ce2f17b3eb411436f15415352114ec29d9b56f90b5af8ffc132f08
    posnet.dev/vrf-key: c7e0886a46c30a17f9b7fa37d556ab9bedbc1ceb68152cd1a745b278c02a3dfd
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class
  name: classroom-class
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: classroom
      posnet.dev/validator: class
  serviceName: classroom-nodes
  template:
    metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: classroom
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: classroom
        posnet.dev/role: validator
        posnet.dev/validator: class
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
                  - class
                  - class-1
                  - class-2
                  - class-3
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
              topologyKey: kubernetes.io/hostname
            weight: 25
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: NotIn
                  values:
                  - class
                  - class-1
                  - class-2
                  - class-3
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
                  posnet.dev/role: validator
              topologyKey: kubernetes.io/hostname
            weight: 25
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
                  posnet.dev/role: validator
              topologyKey: topology.kubernetes.io/zone
            weight: 6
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
        - containerPort: 9090
          name: console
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
      serviceAccountName: classroom-node
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: classroom-genesis
        name: genesis
      - configMap:
          name: classroom-class-config-a26e6541dc
        name: config
      - configMap:
          name: classroom-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: classroom-class-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-classroom-class-0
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
  keys.json: ewogICJzaWduIjogIjQ5ODU0YzJkODY0NWU3ZTJjNjA2YjgzZGQwNWQ4NDViNmVjN2ZjYjRmMzM0NTI5YTFhZTYwMGI1ZWI2ZGVkM2UiLAogICJ2cmYiOiAiNGJkMTE2OGJjNmIzYjlhODM0NjIxMGM3NjFlNmU5YjdiODAzOTRkYzJlZjYxNDIxZTg5NTJiYjYxY2NkMDk5MSIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: 4f3bd66d9d0a62d1f63908672a7ed555a9c3cae516ee76b632cff4753845e18d
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class-1
  name: classroom-class-1-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "class-1",
      "key": "4f3bd66d9d0a62d1f63908672a7ed555a9c3cae516ee76b632cff4753845e18d",
      "dataDir": "/data/4f3bd66d9d0a62d1",
      "listen": {
        "p2p": ":9100",
        "api": ":9000",
        "console": ":9090",
        "metrics": ":9464"
      },
      "peersFile": "/etc/posnet/peers/peers.json",
      "builder": {
        "when": "pool.size \u003e= 3",
        "interval": "3s",
        "maxRecords": 20000,
        "maxBytes": 4194304
      },
      "consensus": {
        "minBlockInterval": "500ms",
        "proposeTimeout": "3s"
      }
    }
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class-1
  name: classroom-class-1-config-2dbddb25ad
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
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
    posnet.dev/network: classroom
    posnet.dev/validator: class-1
  name: data-classroom-class-1-0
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
    posnet.dev/key: 4f3bd66d9d0a62d1f63908672a7ed555a9c3cae516ee76b632cff4753845e18d
    posnet.dev/network-id: 364bdbd9ab42b4272c74ba8841af1ccd8ef35f8f1c672df7191b640c39a736ae
    posnet.dev/template: 46175616a8cf413ea1ce6163c8ac2eddcc5c607fe686e8b789038ef68c3c7653
    posnet.dev/vrf-key: ec5167985d53d8b4e4571f07a2b3472de6a9b358b47fe4427041f0aaf2b6885f
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class-1
  name: classroom-class-1
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: classroom
      posnet.dev/validator: class-1
  serviceName: classroom-nodes
  template:
    metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: classroom
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: classroom
        posnet.dev/role: validator
        posnet.dev/validator: class-1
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
                  - class
                  - class-1
                  - class-2
                  - class-3
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
              topologyKey: kubernetes.io/hostname
            weight: 25
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: NotIn
                  values:
                  - class
                  - class-1
                  - class-2
                  - class-3
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
                  posnet.dev/role: validator
              topologyKey: kubernetes.io/hostname
            weight: 25
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
                  posnet.dev/role: validator
              topologyKey: topology.kubernetes.io/zone
            weight: 6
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
        - containerPort: 9090
          name: console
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
      serviceAccountName: classroom-node
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: classroom-genesis
        name: genesis
      - configMap:
          name: classroom-class-1-config-2dbddb25ad
        name: config
      - configMap:
          name: classroom-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: classroom-class-1-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-classroom-class-1-0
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
  keys.json: ewogICJzaWduIjogIjdiNTFjZGNkZDc3YzM5NDIxNmQ0ZjNmOWM4YWQ4ODFiNjYyZDk4ZWM2ZmQ4NTQ4ODI0Y2Q2NDY0OTcyYWZiYWMiLAogICJ2cmYiOiAiYzYxYjg3ZDEyMTdkZTNlNGY2NGZjMTUzNmVkNDUyMTkwNjAyMjZiOWM2ZWU2OTQ5ODY1NWZjYzE4MWY1MWM4ZSIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: f6d978a3440e753b021d2d11f8b917c241cc63747f9f0d07e5f95da511325d1f
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class-2
  name: classroom-class-2-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "class-2",
      "key": "f6d978a3440e753b021d2d11f8b917c241cc63747f9f0d07e5f95da511325d1f",
      "dataDir": "/data/f6d978a3440e753b",
      "listen": {
        "p2p": ":9100",
        "api": ":9000",
        "console": ":9090",
        "metrics": ":9464"
      },
      "peersFile": "/etc/posnet/peers/peers.json",
      "builder": {
        "when": "pool.size \u003e= 3",
        "interval": "3s",
        "maxRecords": 20000,
        "maxBytes": 4194304
      },
      "consensus": {
        "minBlockInterval": "500ms",
        "proposeTimeout": "3s"
      }
    }
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class-2
  name: classroom-class-2-config-390f1884a8
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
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
    posnet.dev/network: classroom
    posnet.dev/validator: class-2
  name: data-classroom-class-2-0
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
    posnet.dev/key: f6d978a3440e753b021d2d11f8b917c241cc63747f9f0d07e5f95da511325d1f
    posnet.dev/network-id: 364bdbd9ab42b4272c74ba8841af1ccd8ef35f8f1c672df7191b640c39a736ae
    posnet.dev/template: b187e5b99ae7cd4187d67e18cd81e66c9a657665661eced4479220b1b7b6b7c8
    posnet.dev/vrf-key: 49df90144558598e5f6cf73acf1d33addfb9aa9ed4b0c41a524beb3f5c96a2a5
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class-2
  name: classroom-class-2
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: classroom
      posnet.dev/validator: class-2
  serviceName: classroom-nodes
  template:
    metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: classroom
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: classroom
        posnet.dev/role: validator
        posnet.dev/validator: class-2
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
                  - class
                  - class-1
                  - class-2
                  - class-3
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
              topologyKey: kubernetes.io/hostname
            weight: 25
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: NotIn
                  values:
                  - class
                  - class-1
                  - class-2
                  - class-3
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
                  posnet.dev/role: validator
              topologyKey: kubernetes.io/hostname
            weight: 25
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
                  posnet.dev/role: validator
              topologyKey: topology.kubernetes.io/zone
            weight: 6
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
        - containerPort: 9090
          name: console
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
      serviceAccountName: classroom-node
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: classroom-genesis
        name: genesis
      - configMap:
          name: classroom-class-2-config-390f1884a8
        name: config
      - configMap:
          name: classroom-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: classroom-class-2-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-classroom-class-2-0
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
  keys.json: ewogICJzaWduIjogImEwMTRiOWNmZmJkZDUxYWU1MzY5MmQ4MzU4OTFkODkyNTIzYTgzNjk1MjE0OWIxMzY3NjNiZmYwMTIwZWY1MDEiLAogICJ2cmYiOiAiZDgzMGFlZTVlNTU5NjM4OWMyYzc3YzY1MjZhZWMwODRiZmVhNTE3NTdlMTJhMmRiMDkxZTcwNjA1YzJhYmU5ZCIKfQo=
immutable: true
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/key: 16a83d198bb7bd53241091ca74b872201fc4f4b58380110a5293b52e4d631271
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class-3
  name: classroom-class-3-keys
  namespace: games
type: Opaque
---
apiVersion: v1
data:
  config.json: |
    {
      "name": "class-3",
      "key": "16a83d198bb7bd53241091ca74b872201fc4f4b58380110a5293b52e4d631271",
      "dataDir": "/data/16a83d198bb7bd53",
      "listen": {
        "p2p": ":9100",
        "api": ":9000",
        "console": ":9090",
        "metrics": ":9464"
      },
      "peersFile": "/etc/posnet/peers/peers.json",
      "builder": {
        "when": "pool.size \u003e= 3",
        "interval": "3s",
        "maxRecords": 20000,
        "maxBytes": 4194304
      },
      "consensus": {
        "minBlockInterval": "500ms",
        "proposeTimeout": "3s"
      }
    }
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class-3
  name: classroom-class-3-config-52096de2fe
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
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
    posnet.dev/network: classroom
    posnet.dev/validator: class-3
  name: data-classroom-class-3-0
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
    posnet.dev/key: 16a83d198bb7bd53241091ca74b872201fc4f4b58380110a5293b52e4d631271
    posnet.dev/network-id: 364bdbd9ab42b4272c74ba8841af1ccd8ef35f8f1c672df7191b640c39a736ae
    posnet.dev/template: 46705684c46a27fcf25f6fd1fa78d8661818a93a0940ec03f4219c1038c3d27b
    posnet.dev/vrf-key: 68b8fe6221a2075561c7c22c9d983313fda242bbed060b0a01819c9a94cae3db
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: classroom
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: classroom
    posnet.dev/validator: class-3
  name: classroom-class-3
  namespace: games
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PosNetwork
    name: classroom
    uid: 6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      posnet.dev/network: classroom
      posnet.dev/validator: class-3
  serviceName: classroom-nodes
  template:
    metadata:
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: classroom
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: classroom
        posnet.dev/role: validator
        posnet.dev/validator: class-3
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
                  - class
                  - class-1
                  - class-2
                  - class-3
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
              topologyKey: kubernetes.io/hostname
            weight: 25
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: posnet.dev/validator
                  operator: NotIn
                  values:
                  - class
                  - class-1
                  - class-2
                  - class-3
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
                  posnet.dev/role: validator
              topologyKey: kubernetes.io/hostname
            weight: 25
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: validator
                  posnet.dev/network: classroom
                  posnet.dev/role: validator
              topologyKey: topology.kubernetes.io/zone
            weight: 6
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
        - containerPort: 9090
          name: console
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
      serviceAccountName: classroom-node
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: classroom-genesis
        name: genesis
      - configMap:
          name: classroom-class-3-config-52096de2fe
        name: config
      - configMap:
          name: classroom-peers
        name: peers
      - name: keys
        secret:
          defaultMode: 288
          secretName: classroom-class-3-keys
      - name: data
        persistentVolumeClaim:
          claimName: data-classroom-class-3-0
  updateStrategy:
    rollingUpdate:
      partition: 0
    type: RollingUpdate
status:
  availableReplicas: 0
  replicas: 0
