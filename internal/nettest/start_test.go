package nettest_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

func TestStartWaitsFiveMinutesForTheNetwork(t *testing.T) {
	for issue, change := range map[string]func(*v1alpha1.PosNetwork){
		"does not exist":   func(n *v1alpha1.PosNetwork) { n.DeletionTimestamp = &metav1.Time{Time: start} },
		"is hibernated":    func(n *v1alpha1.PosNetwork) { n.Spec.Hibernate = true },
		"is paused":        func(n *v1alpha1.PosNetwork) { n.Spec.Paused = true },
		"is not ready":     func(n *v1alpha1.PosNetwork) { n.Status.Conditions = nil },
		"has not reported": func(n *v1alpha1.PosNetwork) { n.Generation++ },
		"is not ready: no image": func(n *v1alpha1.PosNetwork) {
			n.Status.Conditions[0] = metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Message: "no image"}
		},
	} {
		t.Run(issue, func(t *testing.T) {
			p := newPollFixture(t, "load: {rate: 1}\nsteps: [{name: a}]")
			change(p.PosNetwork)

			p.poll(pollInterval)
			if p.orders.Load {
				t.Error("the load starts before the network is ready")
			}
			p.wantChangeAfter(p.now.Add(5*time.Minute), "Waiting: network quickstart .*"+issue, "Error: network quickstart .*"+issue)
		})
	}
}

func TestStartWaitsForTheLoad(t *testing.T) {
	p := newPollFixture(t, "load: {rate: 1}\nsteps: [{name: a}]")

	p.poll(pollInterval)
	p.want("Waiting: the test's own load has not started: it is starting")

	p.poll(pollInterval)
	p.want(`Running: step "a"`)
}

func TestStartTimeoutNamesThePauseSinceTheLastBlock(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.setCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "no image")
	p.poll(pollInterval)
	p.poll(pollInterval)

	p.addBlocks(1)
	p.poll(time.Minute)
	p.poll(4 * time.Minute)
	p.want("Error: .*no image; no validator has proposed a block for 4m0s")
}

func TestStartGivesUpOnADamagedNetwork(t *testing.T) {
	const long = 31 * time.Second

	for name, tt := range map[string]struct {
		stalled    metav1.ConditionStatus
		since      time.Duration
		reason     string // of Progressing; empty: the network lacks that condition
		generation int64
		want       string
	}{
		"stalled for more than 30 s":   {"True", long, "Reconciled", 1, "Error: "},
		"stalled for 30 s":             {"True", 30 * time.Second, "Reconciled", 1, "Waiting: "},
		"not stalled":                  {"False", long, "Reconciled", 1, "Waiting: "},
		"stalled by a volume":          {"True", long, "VolumeUnavailable", 1, "Waiting: "},
		"the rollout is not known":     {"True", long, "", 1, "Waiting: "},
		"an edit may have repaired it": {"True", long, "Reconciled", 2, "Waiting: "},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "steps: [{name: a}]")
			p.Generation = tt.generation
			p.Status.Conditions = []metav1.Condition{
				{Type: v1alpha1.ConditionStalled, Status: tt.stalled, LastTransitionTime: metav1.NewTime(start)},
			}
			if tt.reason != "" {
				p.Status.Conditions = append(p.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionProgressing, Reason: tt.reason})
			}

			p.poll(tt.since)
			p.want(tt.want + "network quickstart is not ready")
		})
	}
}

func TestStartClockIgnoresAnOldFirstObservation(t *testing.T) {
	for name, tt := range map[string]struct {
		isReady bool
		pauses  []time.Duration // after the first observation
		want    time.Duration   // from the first observation to the start
	}{
		"a short pause":            {true, []time.Duration{pollInterval}, 0},
		"one second of it counts":  {true, []time.Duration{time.Hour}, time.Hour - time.Second},
		"also while waiting":       {false, []time.Duration{time.Hour}, time.Hour - time.Second},
		"later pauses count":       {true, []time.Duration{pollInterval, 20 * time.Second}, 0},
		"also those while waiting": {false, []time.Duration{pollInterval, time.Minute}, 0},
	} {
		p := newPollFixture(t, "steps: [{name: a}]")
		p.Spec.Paused = !tt.isReady
		p.poll(pollInterval)

		want := p.now.Add(tt.want)
		for _, pause := range tt.pauses {
			p.poll(pause)
		}

		if got := p.result.StartTime.Time; !got.Equal(want) || p.result.Verdict != "" {
			t.Errorf("%s: the test started at %v, want %v; its verdict is %q", name, got, want, p.result.Verdict)
		}
		if tt.isReady && !p.step().RequestTime.Time.Equal(want) {
			t.Errorf("%s: the step was requested at %v, want %v", name, p.step().RequestTime, want)
		}
	}
}

// startJails lets a network jail absent validators, and slash them by some percent.
func startJails(p *pollFixture, slashPercent int32) {
	p.Spec.Staking = &v1alpha1.Staking{
		Downtime: v1alpha1.DowntimePenalty{MinSignedPercent: ptr.To[int32](50), SlashPercent: slashPercent},
	}
}

func TestStartOfFaultsThatCanJailWaitsForTwoBlocks(t *testing.T) {
	const warmUp = "Waiting: the faults of the first step wait until all validators have voted"

	p := newPollFixture(t, "steps: [{name: a, stop: [dave]}]")
	startJails(p, 0)
	p.addBlocks(10)
	p.poll(pollInterval)
	p.want(warmUp)

	// Blocks before the network is ready do not count.
	p.Spec.Paused = true
	p.addBlocks(5)
	p.poll(pollInterval)
	p.Spec.Paused = false

	p.addBlocks(1)
	p.poll(pollInterval)
	p.want(warmUp)

	p.addBlocks(1)
	p.poll(pollInterval)
	p.want(`Running: step "a"`)
}

func TestStartWithoutWarmUp(t *testing.T) {
	for name, tt := range map[string]struct {
		steps, rule string
		jails       bool
	}{
		"faults only in a later step": {"[{name: a}, {name: b, stop: [dave]}]", "true", true},
		"no jail":                     {"[{name: a, stop: [dave]}]", "true", false},
		"no block is due":             {"[{name: a, stop: [dave]}]", "pool.size >= 1", true},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "steps: "+tt.steps)
			p.change = halted(tt.rule)
			if tt.jails {
				startJails(p, 0)
			}

			p.poll(pollInterval)
			p.want(`Running: step "a"`)
		})
	}
}

func TestStartNeedsConsentToHarm(t *testing.T) {
	const runs, harms = `Running: step "a"`, `Error: step "b": equivocate and wipe do lasting harm.*allowDestructiveTests`

	for name, tt := range map[string]struct {
		fault                            string
		isDisposable, isAllowed, slashes bool
		want                             string
	}{
		"wipe":                        {fault: "wipe: [dave]", want: harms},
		"equivocate":                  {fault: "equivocate: [dave]", want: harms},
		"wipe with consent":           {fault: "wipe: [dave]", isAllowed: true, want: runs},
		"wipe on a network for tests": {fault: "wipe: [dave]", isDisposable: true, want: runs},
		"stop":                        {fault: "stop: [dave]", want: runs},
		"slashed stop":                {fault: "stop: [dave]", slashes: true, want: `Error: step "b": faults can burn tokens`},
		"slashed stop with consent":   {fault: "stop: [dave]", slashes: true, isAllowed: true, want: runs},
		"no fault to slash":           {fault: "for: 1s", slashes: true, want: runs},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "steps: [{name: a}, {name: b, "+tt.fault+"}]")
			p.Spec.Disruption.AllowDestructiveTests = tt.isAllowed
			p.change = func(_ *network, o *nettest.Observation) { o.Disposable = tt.isDisposable }
			if tt.slashes {
				startJails(p, 1)
			}

			p.poll(pollInterval)
			p.want(tt.want)
		})
	}
}

func TestStartFailsAtAViolation(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.change = func(_ *network, o *nettest.Observation) { o.Violation = "a fork" }

	p.poll(pollInterval)
	p.want("Failed: a fork", "/agreement Violated: a fork")
	if p.result.Cause != "a fork" || len(p.result.Steps) != 0 {
		t.Errorf("the cause is %q, after %d steps", p.result.Cause, len(p.result.Steps))
	}
}

// No rule proves that the load cannot start: someone may mine a block, or edit the rule.
func TestLoadHasFiveMinutesUnderEveryRule(t *testing.T) {
	for _, rule := range []string{
		"false",
		"manual",
		"pool.size == 5000",
		"pool.size >= 10000",
		"pool.size >= 1 && pool.size < 10",
		"pool.age >= duration('200s') && pool.age < duration('210s')",
	} {
		t.Run(rule, func(t *testing.T) {
			p := newPollFixture(t, "load: {rate: 1}\nsteps: [{name: a}]")
			p.change = func(n *network, o *nettest.Observation) {
				halted(rule)(n, o)
				o.Load = nil
				for _, node := range o.Nodes {
					node.Status.PoolSize = 50
				}
			}

			p.poll(pollInterval)
			p.wantChangeAfter(p.now.Add(5*time.Minute), "Waiting: the test's own load", "Error: the test's own load has not started")
		})
	}
}
