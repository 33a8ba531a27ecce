package convergetest

import (
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/hosts"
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

func (s second) timestamp() metav1.Time { return metav1.NewTime(s.time()) }

// Mutation plants a defect around the control loop of the operator. Each function may be nil.
type Mutation struct {
	Placement func(*hosts.Placement)
	State     func(*converge.State)
	Actions   func(converge.State, *converge.Actions)
	Status    func(*v1alpha1.PosNetworkStatus)

	LacksTerm func(corev1.PodAffinityTerm) bool
}

// Options describe a run.
type Options struct {
	Operator Operator
	Seed     uint64
	Mutation Mutation
	// Resets ends the faults of the seed at a random time, and resets the network instead of repairing it.
	Resets bool
	// IsHealthy replaces the faults of the seed with changes that succeed.
	IsHealthy bool
	// Scenario replaces the random setup and faults, and Failure is then the only fault.
	Scenario *Scenario
	Failure  Failure

	// Tools judge the status.
	Tools []Tool
	// Counts receives how often each kind of event has happened; nil: not needed.
	Counts map[string]int
	// Trace receives the events and the requests of a run; nil: not needed.
	Trace *[]string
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
	setup     setup
	rng       *rand.Rand
	keySource io.Reader // of the operator
	clock     *clocktesting.FakeClock
	now       second
	faultsEnd second
	hasBegun  bool // the change of the scenario

	api       *api
	mirror    *mirror
	publisher *publisher

	manifest  *v1alpha1.PosNetwork // replaced by each edit, so that decisions can share it; without its status
	status    v1alpha1.PosNetworkStatus
	cluster   cluster
	fleet     *fleet
	scheduler *scheduler
	nodes     [maxNodes]node
	chain     *chain // nil until the operator has created a genesis
	history   *history
	operator  *operator
	user      *user

	safety    *safety
	writes    *writeAudit
	audit     *statusAudit
	health    *healthAudit
	templates *templateAudit
	resets    *resetScenario
	losses    *lossAudit

	hasLostBlocks bool // no volume has the newest block; the model cannot continue such a chain

	trace     []string
	counts    map[string]int
	violation *Violation
}

// Run returns the first violation of a run; nil: there is none. The same options have the same result.
func Run(o Options) *Violation { return run(o).violation }

func run(o Options) *world {
	w := newWorld(o)
	switch {
	case o.Scenario != nil:
		o.Scenario.play(w)
	case o.IsHealthy:
		w.playHealthyChanges()
	case o.Resets:
		w.begin()
		w.resets.play()
	default:
		w.begin()
		w.playFaults()
	}

	if o.Counts != nil {
		for kind, count := range w.counts {
			o.Counts[kind] += count
		}
	}
	if o.Trace != nil {
		*o.Trace = w.trace
	}
	return w
}

func newWorld(o Options) *world {
	var keySeed [32]byte
	binary.BigEndian.PutUint64(keySeed[:], o.Seed)

	w := &world{
		Options: o, rng: rand.New(rand.NewPCG(o.Seed, 0)), keySource: rand.NewChaCha8(keySeed),
		clock: clocktesting.NewFakeClock(startTime), counts: map[string]int{},
	}
	if o.Scenario != nil {
		w.setup = o.Scenario.setup(o.Failure)
	} else {
		w.setup = randomSetup(w)
	}

	w.api = newAPI(w)
	w.publisher = &publisher{world: w}
	w.mirror = newMirror(w)
	w.fleet = newFleet(w)
	w.scheduler = &scheduler{world: w}
	w.history = &history{world: w}
	w.operator = newOperator(w)

	w.safety = &safety{world: w}
	w.writes = &writeAudit{world: w}
	w.health = &healthAudit{world: w}
	w.resets = &resetScenario{world: w}
	w.user = newUser(w)

	return w
}

// begin runs the world until its faults start: with the genesis, or once the chain is as old as the setup wants.
func (w *world) begin() {
	for w.chain == nil && w.violation == nil {
		w.tick()
		if w.now > steadyTime {
			w.violate(3, "the network gets no genesis: %s", w.message(v1alpha1.ConditionReady))
		}
	}

	if w.setup.earlierBlocks > 0 && w.continues() {
		for w.now < statusDelay+w.setup.maxPodDelay {
			w.tick()
		}
		w.log("old chain", w.setup.earlierBlocks)
		for w.chain.height() < w.setup.earlierBlocks {
			w.chain.commit()
		}
		w.safety.surprise()
		w.health.isDisturbed = true
	}

	w.faultsEnd = w.now + faultDuration
}

// playFaults has the two phases of a run, and sometimes an upgrade of the cluster.
func (w *world) playFaults() {
	for w.now < w.faultsEnd && w.continues() {
		w.user.act()
		w.tick()
	}

	w.user.endFaults()
	w.repairUntilReady()
	hasSpareNames := w.user.usedNames+len(w.manifest.Spec.Validators) <= maxNodes
	switch {
	case !hasSpareNames, !w.continues():
	case w.movesVolumes():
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
}

// beginChain replaces what the model knows about a chain. Surviving processes no longer count, because they have other keys.
func (w *world) beginChain(c *chain) {
	c.lastBlock = w.now
	w.chain = c
	w.hasLostBlocks = false
	w.nodes = [maxNodes]node{}
	w.fleet.orphans = [maxNodes]orphan{}
	w.safety = &safety{world: w, lastSurprise: w.now}
	w.audit = &statusAudit{world: w}
	w.templates = &templateAudit{world: w}
	w.losses = &lossAudit{world: w}
	w.user.backups = nil

	for i, m := range w.cluster.members {
		if !m.hasSecret {
			w.cluster.members[i] = member{}
		}
	}
}

func (w *world) movesVolumes() bool {
	return w.setup.replacesOnDrain && !w.setup.isBlind && w.fleet.hasLocalVolumes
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

	return m.pod.revision.settings != w.cluster.settingsOf(&n.Spec, i) || m.pod.revision.restartedAt != m.set.template.restartedAt
}

func (w *world) tick() {
	w.now++
	w.clock.SetTime(w.now.time())

	if w.chain != nil {
		w.templates.tick()
		w.fleet.tick()
		w.runKubernetes()
		w.runNodes()
		w.chain.tick()
		w.audit.tick()
		w.losses.tick()
	}

	w.publisher.tick()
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
		isCurrent := w.status.ObservedGeneration == w.manifest.Generation && w.operator.polls.pollTime != 0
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

// network returns the object as the API server has it. It must not be modified.
func (w *world) network() *v1alpha1.PosNetwork { return w.api.network() }

// between returns a random duration, including both limits.
func (w *world) between(low, high second) second { return low + second(w.rng.IntN(int(high-low+1))) }

func (w *world) oneIn(n int) bool { return w.rng.IntN(n) == 0 }

func pick[T any](w *world, options ...T) T { return options[w.rng.IntN(len(options))] }

// log adds an event to the trace, and counts its kind.
func (w *world) log(kind string, details ...any) {
	w.counts[kind]++
	w.trace = append(w.trace, strings.TrimSpace(fmt.Sprintf("%4d s  %s  %s", w.now, kind, fmt.Sprintln(details...))))
}

func (w *world) violate(invariant int, format string, args ...any) {
	outlastsBlocks := invariant == 6 || invariant == 11
	if w.continues() || (w.violation == nil && outlastsBlocks) {
		message := fmt.Sprintf("at %d s, ", w.now) + fmt.Sprintf(format, args...)
		w.violation = &Violation{Invariant: invariant, Message: message, Trace: w.trace}
	}
}
