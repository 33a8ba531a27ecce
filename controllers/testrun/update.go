package testrun

import (
	"cmp"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/printable"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// startTimeout limits how long the network may take to become ready, and the load to start. It
	// includes pulling images.
	startTimeout = 5 * time.Minute
	// faultTimeout limits how long faults may be unconfirmed, at the start of a step or later.
	faultTimeout = 30 * time.Second
	// maxAbsence is the longest time between two observations. After it, faults may have ended.
	maxAbsence = message.MaxFaultDuration - 5*time.Second
	// maxFirstInterval is how much of the time between the first two observations belongs to the test.
	maxFirstInterval = time.Second
	// maxMessageBytes of a condition. The API server accepts 32 KiB.
	maxMessageBytes = 4096
)

// update is one call of Test.Update.
type update struct {
	Observation
	test     *Test
	status   *v1alpha1.PosTestStatus
	lag      int64  // see measureLag
	slowest  string // the node with this lag
	progress string // what the test waits for
	message  string // why it did not pass
}

func (u *update) now() *metav1.MicroTime {
	t := metav1.NewMicroTime(u.Time)
	return &t
}

// step returns the current step and its status.
func (u *update) step() (*step, *v1alpha1.TestStepStatus) {
	last := len(u.status.Steps) - 1
	return &u.test.steps[last], &u.status.Steps[last]
}

// startClock sets the time from which the limits of the test count. A driver can keep the observation of
// an idle network for hours, so the clock starts again if the first one turns out to be old.
func (u *update) startClock() {
	seen := u.status.Network
	switch {
	case u.status.StartTime == nil:
		u.status.StartTime = u.now()
		u.status.Network = &v1alpha1.TestedNetwork{Time: *u.now(), BlockTime: *u.now()}
		return
	case seen == nil || !seen.Time.Equal(u.status.StartTime):
		return // this is not the second observation
	}

	start := metav1.NewMicroTime(u.Time.Add(-maxFirstInterval))
	if seen.Time.Before(&start) {
		u.status.StartTime = &start
		seen.Time = start
		seen.BlockTime = start
		for i := range u.status.Steps {
			u.status.Steps[i].RequestTime = start
			u.status.Steps[i].ConfirmTime = start
		}
	}
	if len(u.status.Steps) == 0 {
		seen.Time = *u.now()
	}
}

// awaitNetwork begins the first step when network and load are ready.
func (u *update) awaitNetwork() {
	if err := u.findMistake(); err != nil {
		u.finish(v1alpha1.VerdictError, err.Error())
		return
	}
	if u.Violation != "" {
		u.conclude(u.violate(u.check("", checkAgreement), u.Violation))
		return
	}

	u.progress = u.test.findNetworkIssue(u.Network)
	switch {
	case u.progress != "":
	case u.test.load != nil && u.Load == nil:
		u.progress = "the load has not started: " + cmp.Or(u.LoadError, "it is starting")
	default:
		u.beginTest()
		return
	}

	if u.Time.Sub(u.status.StartTime.Time) > startTimeout || isDamaged(u.Network, u.Time) {
		if u.Network != nil {
			u.updateTable()
			if never := forecastBlock(u.Network, u.test.load).explainNever(); never != "" {
				u.progress += "; " + never
			}
		}
		u.finish(v1alpha1.VerdictError, u.progress)
	}
}

// stalledTimeout is how long a network must be damaged before no test waits for it. A restore of its Secrets takes
// a moment.
const stalledTimeout = 30 * time.Second

// isDamaged reports whether a network is stalled although it matches its spec, as after a ban. One that is
// stalled by a volume or an image may only be slow, because Kubernetes keeps trying.
func isDamaged(n *v1alpha1.PosNetwork, now time.Time) bool {
	if n == nil || n.Status.ObservedGeneration < n.Generation {
		return false
	}

	stalled := meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionStalled)
	progressing := meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionProgressing)
	if stalled == nil || progressing == nil || progressing.Reason != reasonReconciled {
		return false
	}

	return stalled.Status == metav1.ConditionTrue && now.Sub(stalled.LastTransitionTime.Time) > stalledTimeout
}

// beginTest records the values that later observations are compared with.
func (u *update) beginTest() {
	n := u.Network
	u.status.Network = &v1alpha1.TestedNetwork{
		UID: n.UID, Generation: n.Generation, Evidence: u.storedEvidence(),
		Time: *u.now(), BlockTime: *u.now(), Height: n.Status.Height,
	}
	u.resetCounters()
	u.updateTable()
	u.beginStep()
}

// findNetworkIssue returns why a test of the network cannot begin.
func (t *Test) findNetworkIssue(n *v1alpha1.PosNetwork) string {
	if n == nil || !n.DeletionTimestamp.IsZero() {
		return fmt.Sprintf("network %s does not exist", t.network)
	}
	if n.Spec.Hibernate {
		return fmt.Sprintf("network %s is hibernated: set spec.hibernate to false", t.network)
	}
	if n.Spec.Paused {
		return fmt.Sprintf("network %s is paused, so that it cannot be changed: set spec.paused to false", t.network)
	}
	ready := meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionReady)
	switch {
	case ready == nil || n.Status.ObservedGeneration < n.Generation:
		return fmt.Sprintf("network %s is not ready: the operator has not reported its state", t.network)
	case ready.Status != metav1.ConditionTrue:
		return fmt.Sprintf("network %s is not ready: %s", t.network, ready.Message)
	}
	return ""
}

// findInterference returns why the running test says nothing about the network.
func (u *update) findInterference() string {
	n, seen := u.Network, u.status.Network
	current, s := u.step()
	isEditing := current.Apply != nil && s.Generation == 0
	switch away := u.Time.Sub(seen.Time.Time); {
	case n == nil || n.UID != seen.UID || !n.DeletionTimestamp.IsZero():
		return fmt.Sprintf("network %s was deleted during the test", u.test.network)
	case n.Spec.Hibernate:
		return fmt.Sprintf("network %s was hibernated during the test", u.test.network)
	case n.Generation > seen.Generation && !isEditing:
		return fmt.Sprintf("network %s was edited during the test: edit it in a step, with apply", u.test.network)
	case seen.Load != nil && u.loadTotals() != nil && seen.Load.Instance != u.loadInstance():
		return "the load generator was replaced during the test, and has forgotten its transfers"
	case away > maxAbsence:
		return fmt.Sprintf("the network was not observed for %v, in which its faults have ended", away.Round(time.Second))
	}
	return ""
}

func (u *update) beginStep() {
	next := &u.test.steps[len(u.status.Steps)]
	seen := u.status.Network
	u.status.Step = next.Name
	u.status.Steps = append(u.status.Steps, v1alpha1.TestStepStatus{
		Name: next.Name, RequestTime: *u.now(), ConfirmTime: *u.now(), FromHeight: seen.Height, Height: seen.Height,
	})
	u.status.SkippedSteps = u.test.stepNames(len(u.status.Steps))

	if seen.Load != nil {
		seen.Load.LatencyBeforeStep = seen.Load.Latency
	}
	if err := u.validateWeights(next); err != nil {
		u.finishStep(v1alpha1.VerdictError, err.Error())
	}
}

// updateStep starts the current step when its faults have taken effect, or evaluates it.
func (u *update) updateStep() {
	if reason := u.findInterference(); reason != "" {
		u.finishStep(v1alpha1.VerdictError, reason)
		return
	}
	if u.status.Network.Counters == nil { // an older operator began the test
		u.resetCounters()
	}

	exits := u.observeProcesses() // needs the table of the previous observation
	u.measure()
	if u.conclude(cmp.Or(u.observeInvariants(), exits)) {
		return
	}

	u.observeEdit()
	if u.conclude(u.confirmFaults()) {
		return
	}

	switch current, s := u.step(); {
	case s.StartTime == nil:
		if u.progress == "" {
			u.startStep()
		}
	case current.isFinal:
		u.conclude(u.evaluateFinal(s))
	default:
		u.conclude(u.evaluate(current, s))
	}
}

// startStep sets the values that a step is compared with.
func (u *update) startStep() {
	_, s := u.step()
	s.StartTime, s.FromHeight = u.now(), s.Height
	u.status.Network.Won = map[string]int64{}
	for _, v := range u.Network.Status.ValidatorStatuses {
		u.status.Network.Won[v.Name] = v.Won
	}
}

// finishStep finishes the current step, and the test if the step is the last one or did not pass.
func (u *update) finishStep(verdict v1alpha1.Verdict, message string) {
	if len(u.status.Steps) == 0 {
		u.finish(verdict, message) // before the first step
		return
	}
	s := &u.status.Steps[len(u.status.Steps)-1]
	s.Verdict = verdict
	s.Message = printable.Truncate(message, maxMessageBytes)
	s.EndTime = u.now()

	switch {
	case verdict != v1alpha1.VerdictPassed:
		u.finish(verdict, fmt.Sprintf("step %q: %s", s.Name, message))
	case len(u.status.Steps) == len(u.test.steps):
		u.finish(verdict, fmt.Sprintf("all steps passed, up to height %d", s.Height))
	default:
		u.beginStep()
	}
}

func (u *update) finish(verdict v1alpha1.Verdict, message string) {
	u.status.Verdict, u.message, u.status.CompletionTime = verdict, message, u.now()

	for i := range u.status.Checks {
		if c := &u.status.Checks[i]; c.Result == v1alpha1.CheckUnknown && c.Evidence == "" {
			c.Evidence = "the test ended before this was decided"
		}
	}
	if seen := u.status.Network; seen != nil {
		seen.Counters = nil
		seen.Load = nil
		seen.Record = nil
		seen.Nonces = nil
	}
}

// setConditions sets the conditions that kstatus and "kubectl wait" expect.
func (u *update) setConditions() {
	reason, text := "Running", u.progress
	if u.status.Verdict != "" {
		reason, text = string(u.status.Verdict), u.message
	} else if len(u.status.Steps) == 0 {
		reason = "Waiting"
	} else if text == "" {
		text = fmt.Sprintf("step %q", u.status.Step)
	}
	passed := u.status.Verdict == v1alpha1.VerdictPassed
	for _, one := range []struct {
		condition string
		isTrue    bool
	}{
		{v1alpha1.ConditionFinished, u.status.Verdict != ""},
		{v1alpha1.ConditionReady, passed},
		{v1alpha1.ConditionStalled, u.status.Verdict != "" && !passed},
	} {
		c := metav1.Condition{
			Type: one.condition, Status: metav1.ConditionFalse, Reason: reason, Message: printable.Truncate(text, maxMessageBytes),
			ObservedGeneration: u.status.ObservedGeneration, LastTransitionTime: metav1.NewTime(u.Time),
		}
		if one.isTrue {
			c.Status = metav1.ConditionTrue
		}
		meta.SetStatusCondition(&u.status.Conditions, c)
	}
}
