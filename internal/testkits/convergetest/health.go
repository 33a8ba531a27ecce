package convergetest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// The verdicts of a deployment tool that end its wait, in the words of Argo CD.
const (
	Healthy  = "Healthy"
	Degraded = "Degraded"
)

// Tool is a deployment tool that waits for a network.
type Tool struct {
	Name    string
	Verdict func(*v1alpha1.PosNetwork) string
}

// HealthInput returns all that tools decide by, so that a Tool can remember its verdicts. It leaves out the messages.
func HealthInput(n *v1alpha1.PosNetwork) string {
	parts := []string{fmt.Sprint(n.Status.ObservedGeneration == n.Generation), string(n.Status.Phase)}
	for _, c := range n.Status.Conditions {
		parts = append(parts, c.Type, string(c.Status), c.Reason)
	}

	return strings.Join(parts, " ")
}

// setupWarnings are about a bad placement or a missing right. They are true however well a change goes.
var setupWarnings = []string{conditions.ReasonThirdOnOneNode, "HostsUnknown"}

// healthAudit checks each status and each Event for as long as nothing has gone wrong in a run. A tool acts on the first
// failure or success that it sees, so it does not help that a later status is right.
type healthAudit struct {
	world *world

	isDisturbed     bool   // by a fault, after which the network may be reported as failed
	lastReplacement second // until the cache shows it, the operator cannot tell it from a crash
}

func (a *healthAudit) checkReconcile(by *attempt) {
	w := a.world
	if a.isDisturbed || by.viewed < a.lastReplacement {
		return
	}

	for _, e := range by.events {
		if e.IsWarning && !slices.Contains(setupWarnings, e.Reason) {
			w.violate(4, "a healthy change causes the Warning %s: %s", e.Reason, e.Message)
		}
	}

	if by.hasStatus {
		a.checkVerdicts()
	}
}

func (a *healthAudit) checkVerdicts() {
	w := a.world
	for _, tool := range w.Tools {
		switch tool.Verdict(w.network()) {
		case Degraded:
			w.violate(4, "%s reports a healthy change as failed: %s", tool.Name, w.message(v1alpha1.ConditionReady))
		case Healthy:
			if rest := a.findRest(); rest != "" {
				w.violate(4, "%s reports success, but %s", tool.Name, rest)
			}
		}
	}
}

// findRest returns what a change has yet to do; empty: it is complete.
func (a *healthAudit) findRest() string {
	w := a.world
	if w.chain == nil || w.resets.isDeleting {
		return "there is no chain"
	}
	if difference := w.audit.findDifference(w.manifest); difference != "" || w.manifest.Spec.Hibernate {
		return difference
	}

	isStarting := func(v v1alpha1.Validator) bool {
		i := indexOf(v.Name)
		return !w.cluster.members[i].pod.isReady || w.nodes[i].isWiped
	}
	if i := slices.IndexFunc(w.manifest.Spec.Validators, isStarting); i >= 0 {
		return w.manifest.Spec.Validators[i].Name + " does not serve clients or vote yet"
	}
	return ""
}

// healthyChanges is the number of changes in a run without faults.
const healthyChanges = 5

// playHealthyChanges makes one change after the other, and restarts the operator in some of them.
func (w *world) playHealthyChanges() {
	u := w.user
	changes := []func(){
		u.changeImage, u.changeImage, u.changeStake, u.addValidator, u.removeValidator, u.toggleArchive,
		w.suspendAndResume, w.resetChain,
	}
	if w.setup.spec.Staking == nil { // the user's own restarts count as downtime, and the model jails after a few seconds
		changes = append(changes, u.restartSets, u.replaceVolume, u.replaceVolume, u.replaceVolume)
	}

	u.edit("allow pauses", func(s *v1alpha1.PosNetworkSpec) { s.Disruption.AllowQuorumLoss = new(true) })
	for k := 0; k < healthyChanges && !w.settle() && w.continues(); k++ {
		pick(w, changes...)()

		if w.oneIn(2) {
			for range w.between(1, 2*statusDelay) {
				w.tick()
			}
			w.operator.restart(w.between(1, statusDelay))
			w.log("operator restart", "until", w.operator.downUntil)
		}
	}
	w.settle()
}

func (w *world) suspendAndResume() {
	w.user.toggleHibernation()
	w.settle()
	w.user.toggleHibernation()
}

func (w *world) resetChain() { w.resets.request(w.chain.id.String()) }
