package conditions

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// ReasonSingleNode means that all validators run on one Kubernetes node, as in a cluster for development.
const ReasonSingleNode = "SingleNode"

// ReasonThirdOnOneNode means that the validators run on several hosts, and the chain pauses if a certain one fails.
const ReasonThirdOnOneNode = "ThirdOnOneNode"

// ReasonThirdInOneZone means that the chain survives the loss of any Kubernetes node, but not that of a zone.
const ReasonThirdInOneZone = "ThirdInOneZone"

// findHosts returns where each node runs, or has last run.
func findHosts(nodes []Node, previous []v1alpha1.ValidatorStatus) map[string]string {
	hosts := map[string]string{}
	for _, v := range previous {
		hosts[v.Name] = v.Host
	}

	for _, n := range nodes {
		if hosts[n.Name] == "" || n.Host != "" && !n.IsPending {
			hosts[n.Name] = n.Host
		}
	}
	return hosts
}

// spread describes how the stake is distributed among hosts, or among zones.
type spread struct {
	places   int
	critical []string // a clause for each place that the quorum needs, at most three
	unplaced []string // validators
}

func (e *evaluation) spreadBy(placeOf func(*Node) string) spread {
	stakes, validators := map[string]uint64{}, map[string][]string{}
	for i := range e.Nodes {
		n := &e.Nodes[i]
		if stake := e.stakes.stakeOf(n); stake > 0 {
			place := placeOf(n)
			stakes[place] += stake
			validators[place] = append(validators[place], n.Name)
		}
	}
	delete(stakes, "")

	s := spread{places: len(stakes), unplaced: validators[""]}
	for _, place := range slices.Sorted(maps.Keys(stakes)) {
		if stake := stakes[place]; !e.isQuorum(e.stakes.total - min(stake, e.stakes.total)) {
			names := strings.Join(validators[place], ", ")
			s.critical = append(s.critical, fmt.Sprintf("%s with %d of %d stake (%s)", place, stake, e.stakes.total, names))
		}
	}
	return s
}

// moveAdvice names first the move that keeps the volume.
const moveAdvice = `To move a validator to an emptier host, delete its pod. With a local volume, run "kubectl posnet replace" instead`

// minHosts is the least number of hosts of which each can have less than a third of the stake.
const minHosts = 4

// spreadAdvice suggests a move only if moves can make the chain survive the loss of any host.
func (e *evaluation) spreadAdvice(hosts spread) string {
	validators := e.spreadBy(func(n *Node) string { return n.Name })

	switch {
	case len(validators.critical) > 0:
		return "No placement avoids that while one validator has a third of the stake"
	case hosts.places >= minHosts, e.HasHosts != nil && e.HasHosts(minHosts):
		return moveAdvice
	}
	return "Avoiding that takes four hosts"
}

// AdvisesMove reports whether the condition StakeConcentrated has a remedy within the cluster, and so deserves a warning.
func AdvisesMove(c *metav1.Condition) bool { return strings.Contains(c.Message, moveAdvice) }

// stakeConcentrated is true if the failure of one host, or of one zone, costs the quorum.
func stakeConcentrated(e *evaluation) metav1.Condition {
	hosts := e.spreadBy(func(n *Node) string { return e.hosts[n.Name] })
	zones := e.spreadBy(func(n *Node) string { return n.Zone })

	// With replaceOnDrain, the condition DrainBlocked says what a drain waits for.
	singleHostDrain := ". If its drain waits, and the host keeps its disks, hibernate the network with spec.hibernate"
	criticalHostDrain := ". Its drain waits if spec.disruption.allowQuorumLoss is false"
	if e.ReplacesOnDrain {
		singleHostDrain, criticalHostDrain = "", ""
	}

	switch {
	case hosts.places == 0:
		return conditionUnknown("NoPods", "no validator runs on a host")
	case len(hosts.critical) > 0 && e.hasOneHost():
		return conditionTrue(ReasonSingleNode, "all validators run on one host: %s%s", hosts.critical[0], singleHostDrain)
	case len(hosts.critical) > 0:
		return conditionTrue(ReasonThirdOnOneNode, "the chain pauses if one host fails: %s%s. %s",
			strings.Join(hosts.critical, "; "), criticalHostDrain, e.spreadAdvice(hosts))
	case len(hosts.unplaced) > 0:
		return conditionUnknown("NoPods", "not on a host yet: %s", strings.Join(hosts.unplaced, ", "))
	case len(zones.critical) > 0:
		return conditionTrue(ReasonThirdInOneZone, "the chain survives the loss of any host, but pauses if one zone fails: %s. "+
			"Avoiding that takes four zones", strings.Join(zones.critical, "; "))
	}
	return conditionFalse("StakeDistributed", "the chain survives the loss of any host: each has less than a third of the stake")
}

func (e *evaluation) hasOneHost() bool {
	hosts := map[string]bool{}
	for _, n := range e.Nodes {
		hosts[e.hosts[n.Name]] = true
	}
	delete(hosts, "")

	return len(hosts) == 1
}

var drainChecks = []conditionCheck{{v1alpha1.ConditionDrainBlocked, drainBlocked}}

// reportsDrains keeps a condition that has appeared, so that kubectl wait sees it become false.
func (e *evaluation) reportsDrains(previous []metav1.Condition) bool {
	return e.ReplacesOnDrain || len(e.BlockedDrains) > 0 || meta.FindStatusCondition(previous, v1alpha1.ConditionDrainBlocked) != nil
}

func drainBlocked(e *evaluation) metav1.Condition {
	if len(e.BlockedDrains) > 0 {
		return conditionTrue(ReasonDrainBlocked, "%s", joinMessages(e.BlockedDrains))
	}
	return conditionFalse("NotBlocked", "no drain is blocked")
}
