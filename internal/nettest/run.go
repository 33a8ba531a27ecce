package nettest

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// maxAbsence is the longest time between two observations. After it, faults may have ended.
	maxAbsence = message.MaxFaultDuration - 5*time.Second
	// maxMessageBytes of a condition. The API server accepts 32 KiB.
	maxMessageBytes = 4096
)

// run moves a test from step to step.
type run struct {
	*view
	message string // why it did not pass
}

// runAt returns a run without an observation, which can only finish.
func runAt(status *v1alpha1.PosTestStatus, now time.Time) *run {
	return &run{view: newView(nil, status, Observation{Time: now})}
}

func (r *run) update() {
	r.test.Plan(r.status)
	start{r.view}.setClock()

	if len(r.status.Steps) == 0 {
		r.awaitNetwork()
	} else {
		r.updateStep()
	}
	r.setConditions()
}

// awaitNetwork begins the first step when network and load are ready.
func (r *run) awaitNetwork() {
	switch o := (start{r.view}).await(); {
	case o.verdict != "":
		r.status.Cause = printable.Line(o.evidence(), maxEvidenceBytes)
		r.finish(o.verdict, o.message)
	case !r.isWaiting:
		r.beginTest()
	}
}

// beginTest records the values that later observations are compared with.
func (r *run) beginTest() {
	n := r.Network
	r.status.Network = &v1alpha1.TestedNetwork{
		UID: n.UID, Generation: n.Generation, Evidence: invariants{r.view}.storedEvidence(),
		Time: *r.now(), BlockTime: *r.now(), Height: n.Status.Height,
	}
	if r.test.always != nil {
		r.status.Network.Overall = &v1alpha1.TestStepStatus{
			RequestTime: *r.now(), ConfirmTime: *r.now(), StartTime: r.now(),
			FromHeight: n.Status.Height, Height: n.Status.Height,
		}
	}

	nodeTable{r.view}.update()
	r.ensureBaseline()
	r.beginStep()
}

// ensureBaseline makes the test ignore what has happened before this observation, unless it has a baseline. The
// stored status of a running test can lack one.
func (r *run) ensureBaseline() {
	seen := r.status.Network
	if seen.Chain == nil {
		seen.Chain = &v1alpha1.TestedChain{}
		r.chain().load(&r.Observation)
	}
	if seen.Counters != nil {
		return
	}

	evidence := invariants{r.view}.evidenceHeights()
	seen.Counters = map[string]v1alpha1.TestNodeCounters{}
	for _, v := range r.Network.Status.ValidatorStatuses {
		p := r.Processes[v.Name]
		seen.Counters[v.Name] = v1alpha1.TestNodeCounters{
			Instance: p.Instance, Crashes: int64(p.Crashes), Won: v.Won, Missed: v.Missed,
			EvidenceHeight: max(evidence[v.Name], seen.Height),
		}
	}
}

// findInterference returns why the running test says nothing about the network.
func (r *run) findInterference() string {
	n, seen := r.Network, r.status.Network
	current, s := r.step()
	meter := loadMeter{r.view}
	isEditing := current.Apply != nil && s.Generation == 0
	switch away := r.Time.Sub(seen.Time.Time); {
	case n == nil || n.UID != seen.UID || !n.DeletionTimestamp.IsZero():
		return fmt.Sprintf("network %s was deleted during the test", r.test.network)
	case n.Spec.Hibernate:
		return fmt.Sprintf("network %s was hibernated during the test", r.test.network)
	case n.Generation > seen.Generation && !isEditing:
		return DescribeEdit(r.test.network, r.Editors)
	case seen.Load != nil && meter.totals() != nil && seen.Load.Instance != meter.instance():
		return "the load generator was replaced during the test, and has forgotten its transfers"
	case away > maxAbsence:
		return fmt.Sprintf("the network was not observed for %v, in which its faults have ended", away.Round(time.Second))
	}
	return r.findIgnoredLinks()
}

// DescribeEdit returns why a test ends whose network was edited. If field managers are known, it does not advise a step,
// because a deployment tool reverts the edit of a step, too.
func DescribeEdit(network string, editors []string) string {
	if len(editors) == 0 {
		return fmt.Sprintf("network %s was edited during the test: edit it in a step, with apply", network)
	}

	return fmt.Sprintf("network %s was edited during the test by the field manager %s: "+
		"if that is a deployment tool, suspend its sync until the test ends",
		network, strings.Join(editors, " or "))
}

func (r *run) beginStep() {
	next := &r.test.steps[len(r.status.Steps)]
	seen := r.status.Network
	r.status.Step = next.Name
	r.status.Steps = append(r.status.Steps, v1alpha1.TestStepStatus{
		Name: next.Name, RequestTime: *r.now(), ConfirmTime: *r.now(), FromHeight: seen.Height, Height: seen.Height,
	})
	r.status.SkippedSteps = r.test.stepNames(len(r.status.Steps))
	outageGuard{r.view}.begin()
	_ = wipeGuard{r.view}.decide() // a postponed wipe is reviewed with each observation
	inputLog{r.view}.beginStep()

	if seen.Load != nil {
		seen.Load.LatencyBeforeStep = seen.Load.Latency
		seen.Load.RegionsBeforeStep = seen.Load.Regions
	}
	if err := next.validateWeights(r.Staking); err != nil {
		r.finishStep(v1alpha1.VerdictError, err.Error())
	}
}

// startStep sets the values that a step is compared with.
func (r *run) startStep() {
	_, s := r.step()
	s.StartTime, s.FromHeight = r.now(), s.Height
	inFlight{r.view}.begin()

	s.Won = map[string]int64{}
	r.status.Network.Won = map[string]int64{}
	for _, v := range r.Network.Status.ValidatorStatuses {
		r.status.Network.Won[v.Name] = v.Won
		if !v.FullNode {
			s.Won[v.Name] = 0
		}
	}
}

// finishStep finishes the current step, and the test if the step is the last one or did not pass.
func (r *run) finishStep(verdict v1alpha1.Verdict, message string) {
	if len(r.status.Steps) == 0 {
		r.finish(verdict, message) // before the first step
		return
	}
	s := &r.status.Steps[len(r.status.Steps)-1]
	s.Verdict = verdict
	s.Message = printable.Truncate(message, maxMessageBytes)
	s.EndTime = cmp.Or(s.EndTime, r.now())
	closeFinality(s)

	switch {
	case verdict != v1alpha1.VerdictPassed:
		r.finish(verdict, fmt.Sprintf("step %q: %s", s.Name, message))
	case len(r.status.Steps) == len(r.test.steps):
		r.finish(verdict, fmt.Sprintf("all steps passed, up to height %d", s.Height))
	default:
		r.beginStep()
	}
}

func (r *run) finish(verdict v1alpha1.Verdict, message string) {
	r.status.Verdict, r.message, r.status.CompletionTime = verdict, message, r.now()

	for i := range r.status.Checks {
		if c := &r.status.Checks[i]; c.Result == v1alpha1.CheckUnknown && c.Evidence == "" {
			c.Evidence = "the test ended before this was decided"
		}
	}
	if seen := r.status.Network; seen != nil {
		seen.Counters = nil
		seen.Chain = nil
		seen.Load = nil
		seen.Counted = nil
		seen.Inputs = nil
		seen.Record = nil
		seen.Nonces = nil
		closeFinality(seen.Overall)
	}
}

// setConditions sets the conditions that kstatus and "kubectl wait" expect.
func (r *run) setConditions() {
	reason, text := "Running", r.waitMessage
	if r.status.Verdict != "" {
		reason, text = string(r.status.Verdict), r.message
	} else if len(r.status.Steps) == 0 {
		reason = "Waiting"
	} else if text == "" {
		text = fmt.Sprintf("step %q", r.status.Step)
	}
	passed := r.status.Verdict == v1alpha1.VerdictPassed
	for _, one := range []struct {
		condition string
		isTrue    bool
	}{
		{v1alpha1.ConditionFinished, r.status.Verdict != ""},
		{v1alpha1.ConditionReady, passed},
		{v1alpha1.ConditionStalled, r.status.Verdict != "" && !passed},
	} {
		c := metav1.Condition{
			Type: one.condition, Status: metav1.ConditionFalse, Reason: reason, Message: printable.Truncate(text, maxMessageBytes),
			ObservedGeneration: r.status.ObservedGeneration, LastTransitionTime: metav1.NewTime(r.Time),
		}
		if one.isTrue {
			c.Status = metav1.ConditionTrue
		}
		meta.SetStatusCondition(&r.status.Conditions, c)
	}
}
