package simnet

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/edittest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	editPollInterval = 250 * time.Millisecond
	// maxUnexplainedWait is how long the progress of an edit may stay the same without naming a remedy.
	maxUnexplainedWait = 15 * time.Second
	// maxRemedies for one edit: to start validators, to commit its record, and to reach the end of the epoch.
	maxRemedies = 3
	// maxEditTime ends an edit whose progress changes forever.
	maxEditTime = 5 * time.Minute
	// maxRestartPause is how long a restart may show as a halt.
	maxRestartPause = 3 * time.Second
)

// TestEditsComplete makes each edit and reverts it, like a user who follows the advice in the status.
func TestEditsComplete(t *testing.T) {
	t.Parallel()

	// A network test cannot suspend its network, so the simulator does not either. Processes and the operator run that edit.
	cases := slices.DeleteFunc(edittest.Cases(), func(c edittest.Case) bool { return c.Field == "hibernate" })

	seed := suitetest.Seed(t)
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(cases), func(i, k int) { cases[i], cases[k] = cases[k], cases[i] })
	quick := append(edittest.Sample(t,
		"consensus.minBlockInterval=5s/busy/staking", "consensus.minBlockInterval=50s/busy/plain",
		"validators.name=erin/manual/staking", "validators.stake=25/halted/plain", "validators.stake=2000/degraded/plain",
	), cases[:10]...)

	for _, c := range suitetest.ByTier(t, quick, cases) {
		t.Run(c.String(), func(t *testing.T) {
			t.Parallel()

			newEditor(t, c, seed).editAndRevert()
		})
	}
}

// TestEditsOfIdleChainNeedNoUser checks that the nodes make the blocks for an edit, although the builder rule is false.
func TestEditsOfIdleChainNeedNoUser(t *testing.T) {
	t.Parallel()

	cases := edittest.Sample(t,
		"validators.name=erin/idle/plain",
		"validators.stake=25/idle/plain",
		"validators.stake=25/manual/plain",
	)
	for _, c := range cases {
		t.Run(c.String(), func(t *testing.T) {
			e := newEditor(t, c, suitetest.Seed(t))
			e.maxRemedies = 0
			e.editAndRevert()

			e.wait(maxUnexplainedWait) // a new validator enters the draw
			height := e.manifest.Status.Height
			e.wait(maxUnexplainedWait)
			if e.manifest.Status.Height != height {
				t.Errorf("after the edits, the chain grows from height %d to %d", height, e.manifest.Status.Height)
			}
		})
	}
}

// TestMixedIntervals pauses after each restart, as a rollout in a cluster does. The validators then have different settings
// for long enough to accuse or jail each other.
func TestMixedIntervals(t *testing.T) {
	t.Parallel()

	for _, c := range edittest.Sample(t, "consensus.minBlockInterval=50s/busy/plain", "consensus.minBlockInterval=5s/busy/staking") {
		t.Run(c.String(), func(t *testing.T) {
			e := newEditor(t, c, suitetest.Seed(t))
			e.restartPause = suitetest.ByTier(t, 20*time.Second, time.Minute)
			e.editAndRevert()
		})
	}
}

// TestMixedTimeouts restarts validators whose votes are all needed. If that splits their prevotes, those with the old
// timeout precommit long before the others.
func TestMixedTimeouts(t *testing.T) {
	t.Parallel()

	c := edittest.Sample(t, "consensus.proposeTimeout=5m/degraded/plain")[0]
	for _, seed := range suitetest.SeedsFrom(t, suitetest.Seed(t), 60, 300) {
		suitetest.RunSeed(t, seed, func(t *testing.T) { newEditor(t, c, seed).editAndRevert() })
	}
}

// editor is a user who edits a simulated network.
type editor struct {
	*network
	t             *testing.T
	stopped       []string
	before, after *v1alpha1.PosNetwork
	maxRemedies   int
	restartPause  time.Duration

	haltedFor time.Duration // as reported, although a quorum runs
}

func newEditor(t *testing.T, c edittest.Case, seed uint64) *editor {
	e := &editor{t: t, stopped: c.Chain.Stopped, maxRemedies: maxRemedies}
	e.before, e.after = c.Manifests(t)

	edit, _, err := manifest.ParseEdit(c.Settings())
	e.must(err)

	// The step only announces the validators that the edit adds.
	test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Steps: []v1alpha1.TestStep{{Apply: &runtime.RawExtension{Raw: edit}}}}}
	e.network, err = newNetwork(Options{Network: e.before, Test: test, Seed: seed})
	e.must(err)

	return e
}

func (e *editor) must(err error) {
	e.t.Helper()

	if err != nil {
		e.t.Fatal(err)
	}
}

func (e *editor) editAndRevert() {
	for _, m := range []*v1alpha1.PosNetwork{e.after, e.before} {
		e.wait(4 * time.Second) // a node notices no missing vote in its first seconds
		e.orders.Stop = slices.Clone(e.stopped)
		e.wait(time.Second)

		e.must(e.apply(m.DeepCopy()))
		e.awaitEdit()
		e.checkEffect()
	}
}

func (e *editor) wait(d time.Duration) {
	for end := e.Now() + d; e.Now() < end; {
		starts := e.countStarts()
		e.look()
		e.must(e.obey(nil))

		for pauseEnd := e.Now() + e.restartPause; e.countStarts() > starts && e.Now() < pauseEnd; {
			e.look()
		}
	}
}

func (e *editor) countStarts() (starts int) {
	for _, p := range e.processes {
		starts += p.starts
	}
	return starts
}

// look lets time pass, and checks that the network reports nothing false.
func (e *editor) look() {
	e.must(e.Advance(editPollInterval))
	e.observe()

	if strings.Contains(e.progress, "Correct the spec") {
		e.t.Fatalf("a correct spec is blamed: %s", e.progress)
	}

	halts := e.reportedHalts()
	e.haltedFor += editPollInterval
	if len(halts) == 0 || !e.runsQuorum() {
		e.haltedFor = 0
	}
	if e.haltedFor > maxRestartPause {
		e.t.Fatalf("a quorum runs, but the chain is reported as halted: %q", halts)
	}

	for _, v := range e.manifest.Status.ValidatorStatuses {
		if v.Staking.State == v1alpha1.ValidatorJailed && !slices.Contains(e.stopped, v.Name) {
			e.t.Fatalf("%s is jailed", v.Name)
		}
	}
}

func (e *editor) reportedHalts() (halts []string) {
	for _, node := range e.polled.Nodes {
		if node.Status != nil && node.Status.Halt != nil {
			halts = append(halts, node.Name+": "+node.Status.Halt.Message)
		}
	}

	if c := meta.FindStatusCondition(e.manifest.Status.Conditions, v1alpha1.ConditionDegraded); c.Reason == conditions.ReasonChainStalled {
		halts = append(halts, c.Message)
	}
	return halts
}

func (e *editor) runsQuorum() bool {
	var running, total int64
	for _, v := range e.manifest.Status.ValidatorStatuses {
		total += v.EffectiveStake
		if e.backend(v.Name) != nil {
			running += v.EffectiveStake
		}
	}

	return 3*running > 2*total
}

// awaitEdit follows the advice only when the edit has made no progress for as long as is allowed.
func (e *editor) awaitEdit() {
	var seen []string
	remedies := 0
	deadline := e.Now() + maxEditTime

	for since := e.Now(); ; {
		e.wait(editPollInterval)
		progressing := meta.FindStatusCondition(e.manifest.Status.Conditions, v1alpha1.ConditionProgressing)
		if progressing.Status == metav1.ConditionFalse && e.progress == "" {
			return
		}

		progress := progressing.Message
		commands := edittest.AdvisedCommands(progress)
		if !slices.Contains(seen, progress) {
			e.t.Logf("%v, height %d: %s", e.Now(), e.manifest.Status.Height, progress)
			seen = append(seen, progress)
			if len(commands) == 0 {
				since = e.Now()
			}
		}

		switch {
		case e.Now() > deadline:
			e.t.Fatalf("the edit does not end: %s", progress)
		case e.Now()-since < maxUnexplainedWait+e.restartPause:
			continue
		case len(commands) == 0:
			e.t.Fatalf("the edit waits without a remedy: %s", progress)
		case remedies == e.maxRemedies:
			e.t.Fatalf("the edit still waits after %d remedies: %s", remedies, progress)
		}

		for _, args := range commands {
			e.runCommand(args)
		}
		remedies++
		since = e.Now()
	}
}

func (e *editor) runCommand(args []string) {
	e.t.Logf("%v: posnet %s", e.Now(), strings.Join(args, " "))

	switch {
	case args[0] == "start" && slices.Contains(e.orders.Stop, args[1]):
		e.orders.Stop = slices.DeleteFunc(e.orders.Stop, func(name string) bool { return name == args[1] })
	case args[0] == "mine" && e.runsQuorum():
		blocks, err := strconv.ParseUint(args[1], 10, 64)
		e.must(err)
		e.mine(blocks)
	default:
		e.t.Fatalf("posnet %q does not help", args)
	}
}

func (e *editor) mine(blocks uint64) {
	order := message.Mining{Height: uint64(e.manifest.Status.Height) + blocks, Duration: 5 * time.Second}

	for deadline := e.Now() + maxEditTime; uint64(e.manifest.Status.Height) < order.Height; e.wait(editPollInterval) {
		if e.Now() > deadline {
			e.t.Fatalf("mining does not reach height %d", order.Height)
		}
		for i := range e.names {
			e.Mine(i, order)
		}
	}
}

// checkEffect compares nodes and chain with the manifest.
func (e *editor) checkEffect() {
	if changes := e.chain().Changes(e.planned.Genesis.Validators); len(changes) > 0 || len(e.leaving) > 0 {
		e.t.Fatalf("the edit is reported as complete, but the chain lacks %v, and %q have not left", changes, e.leaving)
	}

	for _, planned := range e.planned.Nodes {
		if e.isOutdated(planned) {
			e.t.Fatalf("the edit is reported as complete, but %s has its old configuration", planned.Name)
		}
	}
}
