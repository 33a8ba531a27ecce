package nettest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

const (
	// startTimeout limits how long the network may take to become ready, and the load to start. It
	// includes pulling images.
	startTimeout = 5 * time.Minute
	// maxFirstInterval is how much of the time between the first two observations belongs to the test.
	maxFirstInterval = time.Second
	// warmUpBlocks pass before faults that can jail. After its start, a network counts no absence of a validator
	// that has not voted yet.
	warmUpBlocks = 2
)

// start decides when a test can begin.
type start struct{ *view }

// setClock sets the time from which the limits of the test count. A driver can keep the observation of
// an idle network for hours, so the clock starts again if the first one turns out to be old.
func (s start) setClock() {
	seen := s.status.Network
	switch {
	case s.status.StartTime == nil:
		s.status.StartTime = s.now()
		s.status.Network = &v1alpha1.TestedNetwork{Time: *s.now(), BlockTime: *s.now()}
		if s.Network != nil {
			s.status.Network.Height = s.Network.Status.Height
		}
		return
	case seen == nil: // the stored status of a waiting test can lack it
		s.status.Network = &v1alpha1.TestedNetwork{Time: *s.now(), BlockTime: *s.now()}
		return
	case !seen.Time.Equal(s.status.StartTime):
		return // this is not the second observation
	}

	start := metav1.NewMicroTime(s.Time.Add(-maxFirstInterval))
	if seen.Time.Before(&start) {
		s.status.StartTime = &start
		seen.Time = start
		seen.BlockTime = start
		for i := range s.status.Steps {
			s.status.Steps[i].RequestTime = start
			s.status.Steps[i].ConfirmTime = start
		}
	}
	if len(s.status.Steps) == 0 {
		seen.Time = *s.now()
	}
}

// await holds up the first step until it can begin, and ends the test if it never will.
func (s start) await() outcome {
	if err := s.findMistake(); err != nil {
		return outcome{verdict: v1alpha1.VerdictError, message: err.Error()}
	}
	if s.Violation != "" {
		return s.violate(s.check("", checkAgreement), s.Violation)
	}
	if o := processWatch(s).observeEarlyCrashes(); o.verdict != "" {
		return o
	}
	if ignored := s.findIgnoredLinks(); ignored != "" && !isChanging(s.Network) { // a rollout may replace these nodes
		return outcome{verdict: v1alpha1.VerdictError, message: ignored}
	}

	issue := s.findIssue()
	if s.isReplaying() {
		s.restartTimeLimits(s.Time)
	}
	if issue == "" {
		return outcome{}
	}

	s.wait(issue)
	mayBecomeReady := s.waitedSince(s.status.StartTime.Time) <= startTimeout && !isDamaged(s.Network, s.Time)
	if mayBecomeReady {
		return outcome{}
	}

	message := issue
	if s.Network != nil {
		nodeTable(s).update()
		idle := explainer(s).idleValidators(s.Time.Sub(s.status.Network.BlockTime.Time))
		if reason := cmp.Or(forecastBlock(s.Network, s.test.load).explainNever(), idle); reason != "" {
			message += "; " + reason
		}
	}
	return outcome{verdict: v1alpha1.VerdictError, message: message}
}

// isReplaying reports whether a starting node is fetching the chain. The operator ends that start if its height stops rising.
func (s start) isReplaying() bool {
	replays := func(v v1alpha1.ValidatorStatus) bool {
		return v.Starting && v.Online && v.Height < s.Network.Status.Height
	}

	return s.Network != nil && slices.ContainsFunc(s.Network.Status.ValidatorStatuses, replays)
}

// findIssue returns why the first step cannot begin.
func (s start) findIssue() string {
	issue := s.test.findNetworkIssue(s.Network)
	if issue == "" && s.test.load != nil && s.Load == nil {
		issue = ownLoad + " has not started: " + cmp.Or(s.LoadError, "it is starting")
	}

	// Until the test begins, the status has the last height at which it had to wait.
	seen := s.status.Network
	switch {
	case issue != "" && s.Network != nil && s.Network.Status.Height != seen.Height:
		seen.Height, seen.BlockTime = s.Network.Status.Height, *s.now()
	case issue == "" && s.Network.Status.Height < seen.Height+warmUpBlocks && s.needsWarmUp():
		issue = "the faults of the first step wait until all validators have voted"
	}
	return issue
}

func (s start) needsWarmUp() bool {
	return len(s.test.steps[0].faults) > 0 && testfault.Jails(&s.Network.Spec) && forecastBlock(s.Network, s.test.load).isPrompt()
}

// findMistake returns why the test must not begin on the observed network.
func (s start) findMistake() error {
	if s.Network == nil {
		return nil
	}
	if err := s.test.CheckNetwork(&s.Network.Spec); err != nil {
		return err
	}

	isProtected := !s.Disposable && !s.Network.Spec.Disruption.AllowDestructiveTests
	for _, one := range s.test.steps {
		if isProtected && slices.ContainsFunc(one.faults, func(f testfault.Fault) bool { return f.IsDestructive }) {
			return fmt.Errorf("step %q: equivocate and wipe do lasting harm: to allow them, "+
				"set spec.disruption.allowDestructiveTests of network %s to true", one.Name, s.test.network)
		}
		if isProtected && testfault.BurnsDowntime(&s.Network.Spec) && len(one.faults) > 0 {
			return fmt.Errorf("step %q: faults can burn tokens, because downtime is slashed: to allow them, "+
				"set spec.disruption.allowDestructiveTests of network %s to true", one.Name, s.test.network)
		}
	}
	return nil
}

// isChanging reports whether a network does not match its spec yet.
func isChanging(n *v1alpha1.PosNetwork) bool {
	return n.Status.ObservedGeneration < n.Generation || meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionProgressing)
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
