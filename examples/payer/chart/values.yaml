# The spec of the PosNetwork. It has the name of the release, which may have at most 24 characters.
network:
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}
  builder:
    when: "pool.size >= 1"
  ledger:
    devAccounts: {count: 2, balance: 1000000}
  storage:
    whenDeleted: Delete

payer:
  # The image that you have built from ../Dockerfile. It is required.
  image: ""

nightlyReset:
  schedule: "0 3 * * *" # UTC
  suspend: false

# The spec of the PosTest that "helm test" creates, without the name of the network. The payer causes the blocks.
test:
  steps:
    - {name: dave fails, stop: [dave], until: "blocks >= 3"}

# The Jobs run this image. Its entry point must be kubectl.
# This version supports Kubernetes 1.36 to 1.38. On another cluster, set the tag to the cluster's version.
kubectlImage: registry.k8s.io/kubectl:v1.37.4

# The user of the payer and the Jobs. On OpenShift, set it to null: the cluster assigns one.
runAsUser: 65532
