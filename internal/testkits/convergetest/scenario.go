package convergetest

import (
	"fmt"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/memcluster"
	"github.com/posnet/posnet/node/config"
)

// A scenario is one change of a small, healthy network. It must reach its result without a repair, whichever request of
// the operator fails. Failures lists those from the requests of a run without one, so a new request needs no new test.

// scenarioTimeout is enough for a move that has to begin again after a restart of the operator.
const scenarioTimeout second = 240

// Scenario is a change with its expected result.
type Scenario struct {
	Name string

	stakes       []int64
	hasStaking   bool
	isNew        bool // the change begins with the creation of the network, instead of when it is ready
	hasPruned    bool // the chain is longer than keepBlocks, and backfill is slow
	hasOldImages bool // which cannot backfill
	hasFault     bool // the network may be reported as failed
	change       func(*world)
	effect       map[string]int // how often each of scenarioEffects must happen, if at all
	mayVary      []string       // those of them that depend on the timing
}

// scenarioEffects are the events of a trace that end a pod, a volume or a quorum, or change the chain.
var scenarioEffects = []string{
	string(restarted), string(scaledDown), string(removed), string(moved), "lost volume", "permitted pause", "new chain", "stake record",
}

// Failure is what goes wrong in a scenario. The zero value is nothing.
type Failure struct {
	Number  int // of the request, from 1
	Request memcluster.Request
	Outcome memcluster.Outcome
	// FreezesCache keeps the kind of the request out of the cache for some seconds, so that the operator misses its write.
	FreezesCache bool

	// LaggingKinds are late in the cache during the whole change.
	LaggingKinds []string

	// HasSlowPods makes each start outlast a poll, as in most clusters.
	HasSlowPods bool
}

// slowPodDelay is longer than the five seconds between polls.
const slowPodDelay second = 7

func (f Failure) String() string {
	switch {
	case f.HasSlowPods:
		return fmt.Sprint("slow pods and lag of ", f.LaggingKinds)
	case f.Number == 0:
		return fmt.Sprint("lag of ", f.LaggingKinds)
	case f.FreezesCache:
		return fmt.Sprintf("%d %s: %s and stale cache", f.Number, f.Request, f.Outcome)
	}
	return fmt.Sprintf("%d %s: %s", f.Number, f.Request, f.Outcome)
}

// Failures returns each way in which each request of a scenario can fail, and its lags. The violation is that of the run
// without a failure.
//
// Each kind that changes in that run lags alone, and is the only one that does not lag. That includes the kinds that the
// operator only reads. If those lagged only together with others, a wait for one of the others could hide a stale read.
func Failures(o Options) (failures, lags []Failure, _ *Violation) {
	w := run(o)

	for k, r := range w.operator.outages.requests {
		add := func(freezesCache bool, outcomes ...memcluster.Outcome) {
			for _, outcome := range outcomes {
				failures = append(failures, Failure{Number: k + 1, Request: r, Outcome: outcome, FreezesCache: freezesCache})
			}
		}

		add(false, memcluster.Refused)
		if r.IsWrite() {
			add(false, memcluster.Conflict, memcluster.Lost, memcluster.Crash)
			add(true, memcluster.Served, memcluster.Lost)
		}
	}

	lags = []Failure{{HasSlowPods: true}, {HasSlowPods: true, LaggingKinds: cachedKinds}, {LaggingKinds: cachedKinds}}
	for _, kind := range cachedKinds {
		if w.operator.informers.hasChanged[kind] {
			others := slices.DeleteFunc(slices.Clone(cachedKinds), func(other string) bool { return other == kind })
			lags = append(lags, Failure{LaggingKinds: []string{kind}}, Failure{LaggingKinds: others})
		}
	}

	return failures, lags, w.violation
}

func (s *Scenario) setup(f Failure) setup {
	spec := defaultManifest().Spec.DeepCopy()
	if !s.hasStaking {
		spec.Staking = nil
	}
	spec.Storage.WhenDeleted = v1alpha1.DeleteVolumes
	spec.API.NetworkPolicyPeers = []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{}}}
	spec.Validators = nil
	for i, stake := range s.stakes {
		spec.Validators = append(spec.Validators, v1alpha1.Validator{Name: nodeNames[i], Stake: stake})
	}

	podDelay := second(1)
	if f.HasSlowPods {
		podDelay = slowPodDelay
	}

	result := setup{
		spec: spec, hosts: len(s.stakes) + 1, zones: 1, hasLocalVolumes: true, replacesOnDrain: true,
		canBackfill: !s.hasOldImages, backfillRate: 100,
		minPodDelay: podDelay, maxPodDelay: podDelay, podEndDelays: []second{2}, maxDowntime: 1,
	}
	if s.hasPruned {
		spec.Storage.KeepBlocks = new(int64(config.MinKeepBlocks))
		result.earlierBlocks = config.MinKeepBlocks + 2*snapshotBlocks
		result.backfillRate = 5
	}
	return result
}

func (s *Scenario) play(w *world) {
	hasBlock := func() bool { return w.status.Height > 0 }
	if s.hasPruned {
		w.begin()
		w.wait(statusDelay)
	}
	if !s.isNew {
		w.awaitReady(hasBlock)
	}

	w.counts = map[string]int{}
	w.hasBegun = true
	w.health.isDisturbed = s.hasFault
	for _, kind := range w.Failure.LaggingKinds {
		w.operator.informers.lags[kind] = maxLag
	}
	s.change(w)
	w.awaitReady(func() bool { return hasBlock() && w.hasAppEnv() })

	for _, kind := range scenarioEffects {
		if got, want := w.counts[kind], s.effect[kind]; got != want && !slices.Contains(s.mayVary, kind) {
			w.violate(3, "the run has %d events %q instead of %d", got, kind, want)
		}
	}
}

// await runs a scenario until a condition holds. Unless a request has failed, the network must not stall meanwhile.
func (w *world) await(holds func() bool) {
	for deadline := w.now + scenarioTimeout; w.violation == nil; {
		w.tick()

		if w.Failure.Number == 0 && w.isTrue(v1alpha1.ConditionStalled) {
			w.violate(4, "a healthy change is reported as %s", w.message(v1alpha1.ConditionStalled))
		}
		if holds() {
			return
		}
		if w.now == deadline {
			w.violate(3, "the %s does not end: %s", w.Scenario.Name, w.message(v1alpha1.ConditionReady))
		}
	}
}

// wait lets some seconds of a scenario pass.
func (w *world) wait(duration second) {
	end := w.now + duration
	w.await(func() bool { return w.now == end })
}

// awaitReady also waits for the status, and until the operator has got over the failure.
func (w *world) awaitReady(holds func() bool) {
	w.await(func() bool {
		o := w.operator
		isReady := w.isTrue(v1alpha1.ConditionReady) && w.status.ObservedGeneration == w.manifest.Generation
		hasRecovered := o.process != nil && !o.last.hasFailure && !o.informers.isFrozen()

		return isReady && hasRecovered && holds()
	})
	w.audit.checkSettled()
}
