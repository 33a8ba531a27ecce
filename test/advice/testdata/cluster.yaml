# The advice of a cluster. The type group in ../advice_test.go describes the entries.
- test: controllers/advice_test.go
  messages:
    - to make them now, run
    - wait for its end, or run "
    - to see why nodes are missing
    - "the network has faults: wait"
    - remove it with
    - If other nodes have the chain
    - To replace it nevertheless
    - and fork the network
    - To redirect its clients
    - To stop its nodes
    - "has no pods: see"
    - "has no chain yet: see"
    - To delete them, run
    - To delete it, run
    - kubectl delete --namespace
    - "has no network: set --namespace"
    - set --namespace, or use a name
    - set --namespace instead
    - "is paused or suspended: set"
    - "is paused or hibernated: set"
    - "would not start again: set"
    - so that it cannot be changed
    - "network %s is hibernated: set spec.hibernate to false"
    - restarting it would pause the chain
- test: controllers/plugin_replace_test.go
  messages: [lists the hosts, could get the new pods, "again: run"]
- test: controllers/hosts_test.go
  messages:
    - "The operator may not read Node objects: set readNodes in the chart"
    - set spec.disruption.replaceOnDrain to false
    - give it less than a third of the stake
    - replaceOnDrain protects no volume
    - after its maintenance
    - or add it to template.tolerations
    - is stuck on host
    - Set template.resources to values
- test: controllers/internal/hostcache/source_test.go
  messages: ["or zones: set readNodes"]
- test: controllers/copies_test.go
  messages: [kubectl label --overwrite, If it belongs to the network, keep it and run]
- test: controllers/update_test.go
  messages: ["Restore the Secrets from a backup, or start a new chain", "Revert that, or start a new chain"]
- test: controllers/reset_test.go
  messages: [or copy its networkId]
- test: controllers/plugin_reset_test.go
  messages:
    - kubectl posnet reset -n %s %s
    - restore them from a backup, or start a new chain
    - because no other host has this one
    - leaves no input for the confirmation
    - answer y, or add --yes
    - "not reset: network %s is paused"
    - create it, or set another --snapshot
- test: controllers/volume_test.go
  messages: [needs a restart of the pod, Set a smaller storage.size]
- test: controllers/upgrade_test.go
  messages: [remove or update spec.image]
- test: controllers/nettest_faults_test.go
  messages: [do lasting harm]
- test: internal/testkits/helptest/examples.yaml
  messages: ["to allow this, set spec.disruption.allowDestructiveTests"]
- test: internal/control/converge/advice_test.go
  messages:
    - and set spec.hibernate to false
    - set spec.paused to false
    - to allow this, set spec.disruption.allowQuorumLoss to true
    - the new validators cannot propose yet
    - To restart all at once
- test: controllers/internal/lifecycle/claim_templates_test.go
  messages: [set spec.disruption.allowQuorumLoss to true]
- test: controllers/testrun/advice_test.go
  messages:
    - faults can burn tokens, because downtime is slashed
    - the load needs tokens
    - a probe needs blocks with records
- test: controllers/resources/advice_test.go
  messages: [there is no image for the nodes]
- test: cmd/operator/advice_test.go
  messages:
    - use --watch-namespaces
    - --image is required
    - --webhook-namespace is required
- test: cmd/posnet/testdata/long/advice_settings.txtar
  messages:
    - the snapshot has open accounts
- test: controllers/validation/advice_test.go
  messages:
    - set podSelector, namespaceSelector or ipBlock
- test: cmd/posnet/testdata/long/advice_waits.txtar
  messages: [this waits for stopped validators]

- mention: It names the program, or is a part of the commands of other messages.
  messages:
    - kubectl posnet
    - kubectl posnet -n %s --network %s
    - "%s fault clear"
    - run "kubectl uncordon %s"
    - '"%s start %s"'
    - "kubectl get: %w"
    - "kubectl apply: %w"
    - kubectl exited

- unfollowed: >-
    controllers/pod_issues_test.go and controllers/conditions/hosts_test.go provoke them. TestReplaceLostHost and TestHosts in
    test/e2e repair a host, but do not take the command from the message.
  messages: [To move a validator to an emptier host, move its validators to others, make sure that it has ended, Then unlock the key]
- unfollowed: No test expects this text, and the control plane of the tests does not delete the pods of a deleted Node.
  messages: [kubectl delete node]
- unfollowed: No test runs the line that replays a failed test in a cluster.
  messages: [kubectl posnet test %s]
- unfollowed: The effect needs a real provisioner of volumes. controllers/volume_test.go changes sizes with simulated claims.
  messages:
    - volumes of validators are nearly full
    - Check its provisioner
    - To keep the volume as it is
    - If the provider expands only detached volumes
    - existing volumes keep their storage class
- unfollowed: It needs the image of an earlier release.
  messages: [is too old for protocol version 3, ledger.maxDataBytes and staking need protocol version 2, fork with --protocol-version 2]
- unfollowed: It shows only for a moment, unless the timing holds a block back. TestEditsComplete follows it if it appears.
  messages: [if no block comes]
- unfollowed: The API server must fail between two writes. controllers/advice_test.go runs the same command from another message.
  messages: [the fault is still stored]
- unfollowed: The command needs both an operator and a forwarded port.
  messages: [To continue outside of the cluster]
- unfollowed: The effect needs network disks, and the controllers of Kubernetes that detach them.
  messages: [kubectl taint node, "With network disks, then run"]
