package convergetest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/node/rpc/message"
)

// statusDelay is how long the status may lack a change, if nothing disturbs the operator: two polls and the probes.
const statusDelay second = 12

// statusAudit checks the invariants 3 and 4.
type statusAudit struct {
	world     *world
	lastMatch second // when the network was as in its spec

	lastQuorum, lastAbsence second // when nodes with a quorum ran and were connected, and when they did not
	lastUnready             second // when a node was down, or its pod was not ready
	isLossReported          bool
}

func (a *statusAudit) tick() {
	w := a.world
	w.safety.noteSpec()
	a.checkStatusAge()
	if a.findDifference(w.manifest) == "" {
		a.lastMatch = w.now
	}

	if w.isQuorum(w.chain.voters(), w.isConnected) {
		a.lastQuorum = w.now
	}
	if !w.canCommit(w.isUp) {
		a.lastAbsence = w.now
	}
	for i, m := range w.cluster.members[:w.user.usedNames] {
		if m.hasSet() && (!m.pod.isReady || !w.isUp(i)) {
			a.lastUnready = w.now
		}
	}
}

// checkReconcile checks a status that the operator has written.
func (a *statusAudit) checkReconcile(before v1alpha1.PosNetworkStatus, by *attempt, isInterrupted bool) {
	if by.hasStatus {
		a.isLossReported = a.isLossReported || isInterrupted // Events are lost with the response
		a.checkChange(before, by)
		a.checkWrite(by.decision)
	}
}

// checkChange checks the phase, the images, the height and the Events of a new status.
func (a *statusAudit) checkChange(before v1alpha1.PosNetworkStatus, by *attempt) {
	w, d := a.world, by.decision
	if w.status.Phase == v1alpha1.PhaseHibernated && d.pods.cluster.hasPods() {
		w.violate(4, "the phase is Hibernated, but there are pods")
	}

	known := min(d.viewed, d.polled) - statusDelay
	if phase := w.status.Phase; (phase == v1alpha1.PhaseRunning || phase == v1alpha1.PhaseDegraded) &&
		max(a.lastQuorum, w.operator.lastDisruption) < known {
		w.violate(4, "the phase is %s, but there has been no quorum since %d s", phase, a.lastQuorum)
	}

	for _, e := range by.events {
		if !e.isAboutValidator {
			a.checkEvent(e.Event, known, d)
		}
	}
	for _, v := range w.status.ValidatorStatuses {
		if v.Image == sidecarImage {
			w.violate(4, "the status of %s has the image of its sidecar", v.Name)
		}
	}
	a.checkHeight(before.Height)
	a.checkLostHosts(d)

	// Unlike a hung node, a broken way to the nodes must not look like a halt, however long it lasts.
	isChainHealthy := max(a.lastAbsence, a.lastUnready) < min(d.viewed, w.operator.polls.pollTime)-2*statusDelay
	if isChainHealthy && w.isTrue(v1alpha1.ConditionQuorumLost) {
		w.violate(4, "the chain has its quorum, but the status says %s", w.message(v1alpha1.ConditionQuorumLost))
	}
}

// checkLostHosts checks that only a Node makes its host count as lost.
func (a *statusAudit) checkLostHosts(d decision) {
	w := a.world
	if !strings.HasPrefix(w.message(v1alpha1.ConditionStalled), conditions.ReasonNodeLost) {
		return
	}

	isLost := func(h hostObject) bool { return !h.exists || h.isSilent }
	if w.setup.isBlind || !slices.ContainsFunc(d.hosts.hosts[:len(w.fleet.hosts)], isLost) {
		w.violate(4, "no Node shows a loss, but the network is %s", w.message(v1alpha1.ConditionStalled))
	}
}

func (a *statusAudit) checkEvent(e converge.Event, known second, d decision) {
	w := a.world
	isTrue := true

	switch e.Reason {
	case converge.EventQuorumLost:
		isTrue = max(a.lastAbsence, w.operator.lastDisruption, w.safety.lastSurprise) >= known ||
			max(w.safety.lastEviction, w.safety.lastNewSet) >= d.viewed // the poll shows it, but the cache not the new pod that it follows
	case converge.EventQuorumRestored:
		isTrue = w.isQuorum(w.chain.voters(), w.responds) || max(a.lastQuorum, w.safety.lastSurprise, w.operator.lastDisruption) >= known
	case converge.EventBlocksLost:
		isTrue = w.hasLostBlocks
		a.isLossReported = true
	}

	if !isTrue {
		w.violate(4, "the Event %s is false: %s", e.Reason, e.Message)
	}
}

// checkHeight checks that the loss of blocks is reported once all nodes are back.
func (a *statusAudit) checkHeight(before int64) {
	w := a.world
	hasBlocks := func(v v1alpha1.ValidatorStatus) bool { return v.Online && v.Height >= before }
	if w.status.Height+1 < before && !slices.ContainsFunc(w.status.ValidatorStatuses, hasBlocks) && !a.isLossReported {
		w.violate(6, "the height has fallen from %d to %d without an Event", before, w.status.Height)
	}

	var newest uint64
	for _, v := range w.status.ValidatorStatuses {
		if !v.Voting {
			return
		}
		newest = max(newest, w.nodes[indexOf(v.Name)].height)
	}
	if w.hasLostBlocks && w.safety.lastSurprise < w.operator.polls.contactTime && w.status.Height > int64(newest) {
		w.violate(6, "the height is %d, but all nodes vote, and have %d blocks", w.status.Height, newest)
	}
}

// checkWrite checks a status that the operator has just written.
func (a *statusAudit) checkWrite(d decision) {
	w := a.world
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
	hasClaimJustEnded := d.claims.cluster.hasDeletedClaim() && !w.cluster.hasDeletedClaim()
	if w.isTrue(v1alpha1.ConditionStalled) && !hasClaimJustEnded {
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
	case !isReady && difference == "" && !w.operator.last.hasRejection:
		w.violate(4, "the network is healthy, but %s", w.message(v1alpha1.ConditionReady))
	}

	want := Healthy
	if !isReady {
		want = Degraded
	}
	for _, tool := range w.Tools {
		if got := tool.Verdict(w.network()); got != want {
			w.violate(4, "%s shows %s instead of %s: %s", tool.Name, got, want, w.message(v1alpha1.ConditionReady))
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
		case (m.pod.isHostLost || w.fleet.isNoticed(m.pod.host)) && m.hasSet():
			return name + " is on a lost host"
		case w.fleet.hasLocalVolumes && !w.setup.isBlind && m.claimHost != nil && m.claimHost.isDeleted && m.hasSet() && m.pod.host == nil:
			return name + " has its volume on a deleted host"
		case m.lockHost.isLost() && m.hasSet():
			return name + " has its key locked on a lost host"
		case m.claimDeletedAt != 0 && m.hasSet():
			return name + " has a deleted claim"
		case n.Spec.Hibernate && m.pod.isAlive(), !n.Spec.Hibernate && !isDesired && m.hasSet():
			return name + " still runs"
		case n.Spec.Hibernate || !isDesired:
		case !w.isReady(i), m.pod.hasLastingFailure():
			return name + " is down"
		case w.isIsolated(i):
			return name + " has no peers"
		case w.isOutdated(i, n):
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
