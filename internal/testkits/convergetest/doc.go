// Package convergetest runs the operator against a model of a cluster, in virtual time.
//
// The reconciler, its watches and its monitor are the real ones, and so are the ledger and the rules of staking. The API
// server and the caches are those of package memcluster. The rest is the model:
//
//	chain.go          a block is committed each second in which a quorum runs
//	node.go           the process of a validator, and its client API
//	history.go        pruning, archives, state sync and backfill
//	live_faults.go    kubectl posnet fault, and the orders to the nodes
//
//	cluster.go        pods, Secrets and volumes
//	hosts.go          hosts and zones, whose pods can outlive their objects
//	scheduler.go      the placement of pods, with local or movable volumes
//	kubernetes.go     StatefulSets and evictions, which a test compares with the real controllers
//	jobs.go           the Jobs that try an image before a reset
//	sidecar.go        a service mesh, which puts a container in front of each node
//	mirror.go         how these follow the objects in the API server; publisher.go is the other direction
//
//	operator.go       the processes of the operator, which can end after any write
//	informers.go      its cache, which lags for each kind
//	outages.go        which of its requests fail
//	polls.go          the connections of its monitor, which network_policy.go must admit
//
//	faults.go         what users and machines do; theme.go selects among it
//	careless.go       what users and other controllers do to the objects
//	administrator.go  drains, and the loss of hosts
//	cloud.go          an upgrade that deletes and adds hosts
//	replacement.go    kubectl posnet replace
//	reset_scenario.go a user who resets the network, and the invariant about that
//	withdrawal.go     requests for a reset that reach their deadline
//	repair.go         a user who follows the messages of the status
//	scenario.go       single changes, in which each request of the operator fails in turn
//
//	writes.go         the invariants about each write of the operator
//	safety.go         the invariants about stops and stake changes
//	templates.go      the invariant about failing templates
//	status.go         the invariants about the status
//	lost_chain.go     the invariant about a chain that has lost all its blocks, and its scenario
//	health.go         the invariant about healthy changes, and the runs that have only those
//
// A random run has two phases. First come faults. Then the network must settle as Ready, or as Stalled with a message whose
// remedy leads there. Some runs then upgrade the cluster. These invariants hold throughout:
//
//   - No restart, eviction or stake change loses the quorum, unless allowQuorumLoss is set and waiting would not help.
//   - Nothing is stopped on purpose that cannot start again, and no validator is deleted that the chain needs.
//   - No reverted change is executed later.
//   - A template that fails reaches no further validator.
//   - No pod is stopped that keeps a deleted volume, and the loss of blocks is reported. A run ends soon after such a loss.
//   - A chain is reported as lost if no volume has a block of it, and only then. That report stays.
//   - No replacement starts a second process, pods spread, and drains end or are explained. They leave a copy of the chain.
//   - No pod is evicted with the last copy of a block on a local volume.
//   - With replaceOnDrain, an upgrade that destroys all hosts needs no repair, and loses no block within keepBlocks.
//   - A reset deletes only the chain that it names, and once. The next chain inherits no damage, and raises no alarm.
//   - A reset deletes nothing while an image of the next chain is missing.
//   - A reset waits for snapshots. Once the status has observed the policy Retain, the network owns no data.
//   - During a pause, no pod, volume or stake changes.
//   - Ready, Stalled, the phase, the Events and the health for deployment tools agree with the true state.
//   - During a healthy change, no status makes such a tool report a failure, or success too early, and no Event is a Warning.
//
// A decision is excused if a fault is younger than the operator's view. For a restart, that view may be at most 20
// seconds old. Each excuse is a limit that docs/operator.md states, most under "Limits of the protection", or one of these:
//
//   - When a network starts or resumes, its budgets can miss changes of stake until a node responds. They count a new pod
//     as soon as it is ready, until a poll shows that it does not vote. They do not change while a policy rejects them.
//   - "kubectl rollout restart" stops a validator at once if it is still starting with a new template.
//   - A restarted operator forgets the changes of stake that wait for a block. It removes no validator until they are
//     committed, but a restart or an eviction can coincide with them.
//   - A restart waits for a change of stake that would avoid a halt. But the old template may make no blocks, so the wait
//     ends after 30 seconds without one, or ten propose timeouts if that is longer.
//   - A validator without a working template gets the new one untested. If an updated pod fails while its keys or claim
//     are lost, the operator blames that loss, and other broken pods still get the template.
//   - The loss of the newest block can go unreported while the validator that had it is down.
//   - An Event is lost if the operator ends just before it, or gets no response to the write that it reports.
//
// The seeds are fixed in both tiers. A failure prints the whole run, and the command that replays it.
//
// The model has one network, which is never deleted. It has no invalid specs, lost labels or PosTests, and its
// user has a backup of each Secret. The other tests in controllers cover these. The operator reconciles at most once per
// second, and nothing else happens meanwhile.
package convergetest
