package convergetest

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// statusDelay is how long the status may lack a change, if nothing disturbs the operator: two polls and the probes.
const statusDelay second = 12

// statusAudit checks the invariants 3 and 4.
type statusAudit struct {
	world     *world
	lastWrite decision
	lastMatch second // when the network was as in its spec
}

func (a *statusAudit) tick() {
	w := a.world
	w.safety.noteSpec()
	if a.findDifference(w.manifest) == "" {
		a.lastMatch = w.now
	}
}

// checkWrite checks a status that the operator has just written.
func (a *statusAudit) checkWrite(d decision) {
	w := a.world
	a.lastWrite = d
	known := min(d.viewed, d.polled) - statusDelay
	if max(w.user.lastEdit, w.operator.lastDisruption, w.safety.lastSurprise) >= known ||
		slices.Max(w.safety.lostSecret[:]) >= known {
		return
	}

	if w.isTrue(v1alpha1.ConditionReady) && a.lastMatch < known {
		if difference := a.findDifference(d.manifest); difference != "" {
			w.violate(4, "the network is Ready, but %s", difference)
		}
	}
	if w.isTrue(v1alpha1.ConditionStalled) && w.now%statusDelay == 0 {
		if w.user.findRepair(w.message(v1alpha1.ConditionStalled)) == nil {
			w.violate(4, "waiting helps, but the network is %s", w.message(v1alpha1.ConditionStalled))
		}
	}
}

// checkSettled checks the status after the faults have ended.
func (a *statusAudit) checkSettled() {
	w := a.world
	difference := a.findDifference(w.manifest)
	isReady := w.isTrue(v1alpha1.ConditionReady)

	switch {
	case isReady && difference != "":
		w.violate(4, "the network is Ready, but %s", difference)
	case isReady && w.isTrue(v1alpha1.ConditionStalled):
		w.violate(4, "the network is both Ready and %s", w.message(v1alpha1.ConditionStalled))
	case !isReady && difference == "":
		w.violate(4, "the network is healthy, but %s", w.message(v1alpha1.ConditionReady))
	}

	want := "Healthy"
	if difference != "" {
		want = "Degraded"
	}
	if w.Health != nil && w.violation == nil {
		if got := w.Health(w.network()); got != want {
			w.violate(4, "Argo CD shows %s instead of %s: %s", got, want, w.message(v1alpha1.ConditionReady))
		}
	}
}

// findDifference returns how the true state differs from a healthy network with a manifest; empty: it does not.
func (a *statusAudit) findDifference(n *v1alpha1.PosNetwork) string {
	w := a.world
	if w.cluster.isAuthorityLost {
		return "the authority is lost"
	}

	for i, m := range w.cluster.members[:w.user.usedNames] {
		name := nodeNames[i]
		switch isDesired := findSpec(&n.Spec, name) != nil; {
		case m.hasLostKeys() && m.hasSet():
			return name + " has lost its keys"
		case n.Spec.Hibernate && m.pod.isAlive(), !n.Spec.Hibernate && !isDesired && m.hasSet():
			return name + " still runs"
		case n.Spec.Hibernate || !isDesired:
		case !w.isReady(i):
			return name + " is down"
		case m.pod.revision != w.cluster.revisionOf(&n.Spec, i):
			return name + " has another revision"
		}
	}
	if n.Spec.Hibernate {
		return ""
	}

	return a.findChainDifference(n)
}

func (a *statusAudit) findChainDifference(n *v1alpha1.PosNetwork) string {
	w := a.world
	chain := w.chain.report()

	for _, member := range chain.Members().Validators {
		if member.Stake > 0 && findSpec(&n.Spec, member.Name) == nil {
			return member.Name + " has not left the chain"
		}
	}

	for _, desired := range n.Spec.Validators {
		v := chain.Find(w.cluster.members[indexOf(desired.Name)].keys.sign)
		switch {
		case v.ConfiguredStake != uint64(desired.Stake):
			return fmt.Sprintf("%s has a stake of %d", desired.Name, v.ConfiguredStake)
		case desired.Stake == 0:
		case v.State != message.ValidatorActive:
			return fmt.Sprintf("%s is %s", v.Name, v.State)
		case v.Maintenance || v.CommissionPercent != uint64(desired.CommissionPercent):
			return v.Name + " has other settings"
		}
	}

	return ""
}
