// Package convergetest runs the control loop with the operator's policy against random operations, in virtual time.
//
// The loop, the poller, the submitter of stake records, the conditions, the ledger and the rules of staking are the
// real ones. The rest is a model:
//
//	chain.go          a block is committed each second in which a quorum runs
//	node.go           the process of a validator, and its client API
//	history.go        pruning, state sync and backfill
//	cluster.go        pods, Secrets and volumes
//	hosts.go          hosts and zones, whose pods can outlive their objects
//	scheduler.go      the placement of pods, with local or movable volumes
//	kubernetes.go     StatefulSets and evictions, which a test compares with the real controllers
//	operator.go       a driver with an outdated view of the cluster, which can crash and lose its polls
//	faults.go         what users and machines do
//	careless.go       what users and other controllers do to the objects
//	administrator.go  drains, and the loss of hosts
//	cloud.go          an upgrade that deletes and adds hosts
//	replacement.go    kubectl posnet replace
//	placement.go      what the operator reads of Nodes and volumes
//	move.go           spec.disruption.replaceOnDrain
//	reset.go          the steps of spec.reset
//	reset_scenario.go a user who resets the network, and the invariant about that
//	repair.go         a user who follows the messages of the status
//	safety.go         the invariants about stops and stake changes
//	templates.go      the invariant about failing templates
//	status.go         the invariants about the status
//
// A run has two phases. First come faults. Then the network must settle as Ready, or as Stalled with a message whose
// remedy leads there. Some runs then upgrade the cluster. These invariants hold throughout:
//
//   - No restart, eviction or stake change loses the quorum, unless allowQuorumLoss is set and waiting would not help.
//   - Nothing is stopped on purpose that cannot start again, and no validator is deleted that the chain needs.
//   - No reverted change is executed later.
//   - A template that fails reaches no further validator.
//   - No pod is stopped that keeps a deleted volume, and the loss of blocks is reported. A run ends soon after such a loss.
//   - No replacement starts a second process, pods spread, and drains end or are explained. They leave a copy of the chain.
//   - With replaceOnDrain, an upgrade that destroys all hosts needs no repair, and loses no block within keepBlocks.
//   - A reset deletes only the chain that it names, and once. The next chain inherits no damage, and raises no alarm.
//   - Ready, Stalled, the phase, the Events and the health for Argo CD agree with the true state.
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
//
// The seeds are fixed in both tiers. A failure prints the whole run, and the command that replays it.
//
// The model has no invalid or paused specs, names, labels or predecessors. Its budgets change at once, and its user has
// a backup of each Secret. The tests in controllers cover these with the real reconciler.
package convergetest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifests/placement"
)

// second is a time of a run, or a duration.
type second int

const (
	faultDuration second = 300
	// settleTimeout leaves time for a rollout of all validators, several epochs and a jail term.
	settleTimeout second = 2000
	// steadyTime is how long the status must stay the same to count as settled.
	steadyTime second = 30
	// lossTimeout lets the nodes start again after the loss of blocks.
	lossTimeout second = 120
	// maxRepairs is more than there are validators and kinds of damage.
	maxRepairs = 25
)

var startTime = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

func (s second) time() time.Time { return startTime.Add(time.Duration(s) * time.Second) }

// Mutation plants a defect between the loop and its driver. Each function may be nil.
type Mutation struct {
	State   func(*converge.State)
	Actions func(converge.State, *converge.Actions)
	Status  func(*v1alpha1.PosNetworkStatus)

	LacksTerm func(placement.Term) bool
}

// Options describe a run.
type Options struct {
	Seed     uint64
	Mutation Mutation
	// Resets ends the faults of the seed at a random time, and resets the network instead of repairing it.
	Resets bool
	// Health returns what Argo CD shows for a network; nil: it is not checked.
	Health func(*v1alpha1.PosNetwork) string
	// Counts receives how often each kind of event has happened; nil: not needed.
	Counts map[string]int
}

// Violation is a broken invariant.
type Violation struct {
	Invariant int // its number in package converge
	Message   string
	Trace     []string // of the whole run
}

// Error implements error.
func (v *Violation) Error() string {
	return fmt.Sprintf("invariant %d: %s\n%s", v.Invariant, v.Message, strings.Join(v.Trace, "\n"))
}

// world is the true state of a run.
type world struct {
	Options
	rng       *rand.Rand
	now       second
	faultsEnd second

	manifest  *v1alpha1.PosNetwork // replaced by each edit, so that views can share it; without its status
	status    v1alpha1.PosNetworkStatus
	cluster   cluster
	fleet     *fleet
	scheduler *scheduler
	nodes     [maxNodes]node
	chain     *chain
	history   *history
	operator  *operator
	user      *user
	safety    *safety
	audit     *statusAudit
	templates *templateAudit
	resetter  *resetter
	resets    *resetScenario

	hasLostBlocks bool // no volume has the newest block; the model cannot continue such a chain

	trace     []string
	violation *Violation
}

// Run returns the first violation of a run; nil: there is none. The same options have the same result.
func Run(o Options) *Violation {
	w := &world{Options: o, rng: rand.New(rand.NewPCG(o.Seed, 0)), faultsEnd: faultDuration}
	w.safety = &safety{world: w}
	w.audit = &statusAudit{world: w}
	w.templates = &templateAudit{world: w}
	w.user = newUser(w)
	w.chain = newChain(w)
	w.history = newHistory(w)
	w.fleet = newFleet(w)
	w.scheduler = newScheduler(w)
	w.operator = newOperator(w)
	w.resetter = &resetter{world: w}
	w.resets = &resetScenario{world: w}

	if o.Resets {
		w.resets.play()
		return w.violation
	}

	for w.now < faultDuration && w.continues() {
		w.user.act()
		w.tick()
	}

	w.user.endFaults()
	w.repairUntilReady()
	hasSpareNames := w.user.usedNames+len(w.manifest.Spec.Validators) <= maxNodes
	switch {
	case !hasSpareNames, !w.continues():
	case w.operator.movesVolumes():
		w.user.liftPolicy()
		w.repairUntilReady() // the loss of a host can take this long to show
		(&cloud{world: w}).upgrade()
		w.repairUntilReady()
	case w.oneIn(3):
		administrator{w}.upgrade()
		w.repairUntilReady()
	}

	if w.hasLostBlocks {
		for end := w.now + lossTimeout; w.now < end && w.violation == nil; {
			w.tick()
		}
	}

	return w.violation
}

func (w *world) repairUntilReady() {
	for repairs := 0; w.settle(); repairs++ {
		if repairs == maxRepairs {
			w.violate(3, "the network is still stalled after %d repairs", repairs)
		}
		w.user.repair()
	}
}

func (w *world) continues() bool { return w.violation == nil && !w.hasLostBlocks }

func (w *world) minReady() second { return second(w.manifest.Spec.Disruption.MinReadySeconds) }

// isOutdated reports whether the pod of a member has another template than it should.
func (w *world) isOutdated(i int, n *v1alpha1.PosNetwork) bool {
	m := w.cluster.members[i]

	return m.pod.revision.own() != w.cluster.revisionOf(&n.Spec, i) || m.pod.revision.restartedAt != m.set.template.restartedAt
}

func (w *world) tick() {
	w.now++
	w.templates.tick()
	w.fleet.tick()
	w.runKubernetes()
	w.runNodes()
	w.chain.tick()
	w.audit.tick()
	w.operator.tick()
}

// settle waits until the status is steady, and reports whether the network needs a repair.
func (w *world) settle() bool {
	deadline := w.now + settleTimeout
	steadySince := w.now
	before := w.cluster.withoutCrashes()

	for w.continues() && w.now-steadySince < steadyTime {
		w.tick()
		if w.now > deadline-settleTimeout/2 && w.isTrue(v1alpha1.ConditionStalled) {
			return true // a rejected template shows only while a restart is due
		}

		isFinal := w.isTrue(v1alpha1.ConditionReady) && !w.cluster.mayCrash() || w.isTrue(v1alpha1.ConditionStalled)
		isCurrent := w.status.ObservedGeneration == w.manifest.Generation && w.operator.pollTime != 0
		if now := w.cluster.withoutCrashes(); !isFinal || !isCurrent || now != before {
			steadySince = w.now
			before = now
		}
		if w.now == deadline {
			w.violate(3, "the network is neither ready nor stalled: %s", w.message(v1alpha1.ConditionReady))
		}
	}

	w.audit.checkSettled()

	return w.continues() && w.isTrue(v1alpha1.ConditionStalled)
}

func (w *world) isTrue(condition string) bool {
	return meta.IsStatusConditionTrue(w.status.Conditions, condition)
}

// message returns the reason and the message of a condition.
func (w *world) message(condition string) string {
	c := meta.FindStatusCondition(w.status.Conditions, condition)
	if c == nil {
		return ""
	}

	return c.Reason + ": " + c.Message
}

// network returns the object as the API server has it.
func (w *world) network() *v1alpha1.PosNetwork {
	n := *w.manifest
	n.Status = w.status

	return &n
}

// between returns a random duration, including both limits.
func (w *world) between(low, high second) second { return low + second(w.rng.IntN(int(high-low+1))) }

func (w *world) oneIn(n int) bool { return w.rng.IntN(n) == 0 }

func pick[T any](w *world, options ...T) T { return options[w.rng.IntN(len(options))] }

// log adds an event to the trace, and counts its kind.
func (w *world) log(kind string, details ...any) {
	if w.Counts != nil {
		w.Counts[kind]++
	}

	w.trace = append(w.trace, strings.TrimSpace(fmt.Sprintf("%4d s  %s  %s", w.now, kind, fmt.Sprintln(details...))))
}

func (w *world) violate(invariant int, format string, args ...any) {
	outlastsBlocks := invariant == 6 || invariant == 11
	if w.continues() || (w.violation == nil && outlastsBlocks) {
		message := fmt.Sprintf("at %d s, ", w.now) + fmt.Sprintf(format, args...)
		w.violation = &Violation{Invariant: invariant, Message: message, Trace: w.trace}
	}
}
