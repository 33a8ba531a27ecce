package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/freshness"
	"github.com/posnet/posnet/internal/control/mining"
)

// This file has what the commands conclude from the objects that they have read. It uses no clock and no kubectl.

// pendingReason returns why an object is not ready; empty: it is ready. The error means that waiting does
// not help.
func pendingReason(name string, generation, observed int64, list []metav1.Condition) (string, error) {
	ready := meta.FindStatusCondition(list, v1alpha1.ConditionReady)
	switch {
	case observed != generation || ready == nil:
		return "the operator has not reported on the newest manifest yet", nil
	case ready.Status == metav1.ConditionTrue:
		return "", nil
	case meta.IsStatusConditionTrue(list, v1alpha1.ConditionStalled):
		return ready.Message, fmt.Errorf("%s is stalled: %s", name, ready.Message)
	}

	// The API allows an empty message, which must not count as ready.
	return cmp.Or(ready.Message, "the condition Ready is "+string(ready.Status)), nil
}

func networkPendingReason(n *v1alpha1.PosNetwork) (string, error) {
	return pendingReason("network "+n.Name, n.Generation, n.Status.ObservedGeneration, n.Status.Conditions)
}

// titleFunc is cluster.title.
type titleFunc func(*v1alpha1.PosNetwork) string

func readinessError(networks []v1alpha1.PosNetwork, title titleFunc) error {
	var reasons []string
	for _, n := range networks {
		if reason, _ := networkPendingReason(&n); reason != "" {
			reasons = append(reasons, title(&n)+": "+reason)
		}
	}
	if len(reasons) == 0 {
		return nil
	}
	return fmt.Errorf("not ready: %s", strings.Join(reasons, "; "))
}

// phaseUnknown is printed instead of a phase that may be outdated.
const phaseUnknown v1alpha1.Phase = "Unknown"

// markUnknown changes the phase and the conditions of stale networks, so that no format reports them as healthy.
func markUnknown(networks []v1alpha1.PosNetwork, stale freshness.StaleError, title titleFunc) {
	for i := range networks {
		reason, isStale := stale[title(&networks[i])]
		if !isStale {
			continue
		}

		status := &networks[i].Status
		status.Phase = phaseUnknown
		for j := range status.Conditions {
			c := &status.Conditions[j]
			c.Status = metav1.ConditionUnknown
			c.Reason = "StaleStatus"
			c.Message = "the status may be outdated: " + reason
		}
	}
}

// checkRestart returns an error if the operator would not restart the validators of a network.
func checkRestart(n *v1alpha1.PosNetwork) error {
	if n.Spec.Paused || n.Spec.Hibernate {
		return fmt.Errorf("not restarted: network %s is paused or hibernated: set spec.paused and spec.hibernate to false", n.Name)
	}
	return nil
}

// findLastingIssue returns the message about an issue that no restart ends: a penalty, or a lack of space. These are the reason
// of Ready only if nothing else is wrong.
func findLastingIssue(n *v1alpha1.PosNetwork) (message string, isOnlyIssue bool) {
	reasons := []string{v1alpha1.ConditionValidatorJailed, v1alpha1.ConditionValidatorBanned, conditions.ReasonOutOfSpace}

	ready := meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionReady)
	if n.Status.ObservedGeneration == n.Generation && ready != nil && slices.Contains(reasons, ready.Reason) {
		return ready.Message, true
	}
	return "", false
}

// startPendingReason is like pendingReason, for validators whose faults have ended.
func startPendingReason(n *v1alpha1.PosNetwork, names []string) (string, error) {
	for _, v := range n.Status.ValidatorStatuses {
		if v.Online || !slices.Contains(names, v.Name) {
			continue
		}

		if n.Spec.Paused || n.Spec.Hibernate {
			return "", fmt.Errorf("the faults have ended, but %s stays down while the network is paused or hibernated", v.Name)
		}
		return "waiting until " + v.Name + " has started", nil
	}
	return "", nil
}

// findUnfinishedTest returns a test of a network that has no verdict.
func findUnfinishedTest(tests []v1alpha1.PosTest, network string) (name string, ok bool) {
	for _, t := range tests {
		if t.Spec.Network == network && t.Status.Verdict == "" {
			return t.Name, true
		}
	}
	return "", false
}

var errTestReplaced = errors.New("the test was deleted, and another one has its name")

// checkTest reports whether a test has its verdict in a later read. The error means that waiting does not help.
func checkTest(earlier, later *v1alpha1.PosTest, waited time.Duration) (isFinished bool, err error) {
	switch {
	case earlier.UID != "" && later.UID != earlier.UID:
		return false, errTestReplaced
	case later.Status.Verdict != "":
		return true, nil
	case len(later.Status.Conditions) == 0 && waited > operatorTimeout:
		return false, fmt.Errorf("no status after %v: check that the operator runs and watches this namespace", operatorTimeout)
	}
	return false, nil
}

// checkMining reports whether the blocks of a request are mined. last is the operator's last report on that request,
// and age is the time since it has changed. The error means that waiting does not help.
func checkMining(
	n *v1alpha1.PosNetwork, request mining.Request, last v1alpha1.MiningStatus, age time.Duration,
) (isFinished bool, err error) {
	switch {
	case last.State == v1alpha1.MiningSucceeded:
		return true, nil
	case last.State == v1alpha1.MiningFailed:
		return false, errors.New(last.Message)
	case !hasRequest(n, request):
		return false, fmt.Errorf("another client has changed the annotation %s", v1alpha1.AnnotationMine)
	case last.State == "" && age > acceptTimeout, age > progressTimeout:
		return false, usage.Unknown(fmt.Errorf("the operator has not reported for %v: check that it runs", age.Round(time.Second)))
	}
	return false, nil
}

func hasRequest(n *v1alpha1.PosNetwork, request mining.Request) bool {
	stored, err := mining.ParseRequest(n.Annotations[v1alpha1.AnnotationMine])
	return err == nil && stored.ID == request.ID
}

// findForwarders returns the original of a fork, and the networks whose Services forward to it.
func findForwarders(networks []v1alpha1.PosNetwork, original string) (names []string) {
	for _, n := range networks {
		if n.Name == original || n.Spec.API.ForwardTo == original {
			names = append(names, n.Name)
		}
	}
	return names
}

// closesOutsideClients reports whether a fork would refuse clients that come through an exposed Service: that of the original,
// or one that forwards to it. A fork gets no such Service. It only copies a list of peers.
func closesOutsideClients(networks []v1alpha1.PosNetwork, original string) bool {
	forwarders := findForwarders(networks, original)
	isExposed := func(n v1alpha1.PosNetwork) bool {
		return slices.Contains(forwarders, n.Name) && n.Spec.API.Service.IsExposed()
	}
	listsPeers := func(n v1alpha1.PosNetwork) bool { return n.Name == original && len(n.Spec.API.NetworkPolicyPeers) > 0 }

	return slices.ContainsFunc(networks, isExposed) && !slices.ContainsFunc(networks, listsPeers)
}
