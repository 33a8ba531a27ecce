# Helm rejects unknown and invalid values (values.schema.json).

image:
  repository: posnet/posnet
  # Tag of the image. The default is the chart's appVersion. The image contains operator and
  # node, and is also the default image of networks. Quote a tag such as "1.0" or "0123": YAML
  # changes these numbers.
  tag: ""
  # Digest of the image, "sha256:...". If it is set, it selects the image regardless of the tag.
  digest: ""
  pullPolicy: IfNotPresent
# Pull secrets of the operator's pods, in its namespace: [mirror] or [{name: mirror}].
imagePullSecrets: []

# Number of operator pods. One is the leader, the others are on standby. With more than one,
# there is a PodDisruptionBudget.
replicas: 1

leaderElection:
  # Time until a standby replaces a lost leader, from 10 to 3600. A leader that cannot reach the
  # API server exits 5 seconds earlier. 0 means 35 with one replica, and 15 with more.
  leaseSeconds: 0

# Namespaces that the operator manages. The default is all. Otherwise, the operator gets a Role
# in each of them instead of a ClusterRole. The namespaces must exist. To install another
# operator for other namespaces, set crd.install to false for it.
watchNamespaces: []

# With watchNamespaces, add a ClusterRole to read Nodes, PersistentVolumes and StorageClasses. Without it, the
# operator sees no drains, lost hosts or zones. An operator for all namespaces always has it.
readNodes: false

# Pod labels that networks must not set (spec.template.labels), such as
# [app, "app.kubernetes.io/*"]: a Service that selects them would send traffic to these pods.
# "*" forbids all.
forbiddenPodLabels: []

networks:
  # Pull secrets of all nodes and load Jobs, in addition to those of spec.template. They must exist in
  # the namespace of each network. A change restarts all nodes, in a rollout.
  imagePullSecrets: []
  # User and groups of the networks' pods: fixed (65532), assigned (by the cluster), or auto, which
  # is assigned on OpenShift and fixed elsewhere.
  podUser: auto
  # Create a NetworkPolicy for each network. Without it, the pods, whose image tenants choose, can
  # connect to any address.
  networkPolicy: true
  # Create PodDisruptionBudgets. Without them, no network holds up a drain, whatever its manifest
  # says, and a drain can pause any chain.
  podDisruptionBudgets: true
  # Default of spec.disruption.replaceOnDrain. Set it if your upgrades replace machines together
  # with their local volumes. With false, a drain still waits for the last copy of a block, unless the
  # network's own field is false.
  replaceOnDrain: false

# Log level: debug, info, warn or error.
logLevel: info

resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 512Mi}

# Scheduling, labels and annotations of the operator's pods, as in a Pod.
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
podLabels: {}
podAnnotations: {}

crd:
  # Install and upgrade the CustomResourceDefinition, and the roles posnet-edit and posnet-view.
  # "helm uninstall" keeps the CustomResourceDefinition, because its deletion deletes all
  # networks.
  install: true

webhook:
  # Reject invalid networks at admission. Without the webhook, the operator reports errors in
  # the status.
  enabled: true
  # While no operator responds, Ignore accepts all networks, and Fail rejects them.
  failurePolicy: Ignore
  # In seconds.
  timeoutSeconds: 5

networkPolicy:
  # Restrict ingress to the webhook, health and metrics ports.
  enabled: true

# Monitoring. The first two need the Prometheus operator, the third needs Grafana's sidecar for
# dashboards.

# Let Prometheus scrape the operator and all nodes.
serviceMonitor: false
# Add alerts as a PrometheusRule. "posnet manual alerts" describes what to do about each.
alerts: false
# Add dashboards as ConfigMaps: one for a single network, and one for all networks.
dashboards: false

monitoring:
  # Interval of the scrapes.
  interval: 30s
  # Labels of the objects above, for a Prometheus or Grafana that selects them by labels.
  labels: {}
