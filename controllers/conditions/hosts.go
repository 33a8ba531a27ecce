package conditions

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// ReasonSingleNode means that all validators run on one Kubernetes node, as in a cluster for development.
const ReasonSingleNode = "SingleNode"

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

// stakeConcentrated is true if the failure of one Kubernetes node costs the quorum.
func stakeConcentrated(e *evaluation) metav1.Condition {
	stakes, validators := map[string]uint64{}, map[string][]string{} // by host
	for i := range e.Nodes {
		n := &e.Nodes[i]
		if stake := e.stakes.stakeOf(n); stake > 0 {
			host := e.hosts[n.Name]
			stakes[host] += stake
			validators[host] = append(validators[host], n.Name)
		}
	}
	unplaced := validators[""]
	delete(stakes, "")

	var critical []string // at most three
	for _, host := range slices.Sorted(maps.Keys(stakes)) {
		if stake := stakes[host]; !e.isQuorum(e.stakes.total - min(stake, e.stakes.total)) {
			names := strings.Join(validators[host], ", ")
			critical = append(critical, fmt.Sprintf("%s with %d of %d stake (%s)", host, stake, e.stakes.total, names))
		}
	}

	switch {
	case len(stakes) == 0:
		return conditionUnknown("NoPods", "no validator runs on a Kubernetes node")
	case len(critical) == 0 && len(unplaced) > 0:
		return conditionUnknown("NoPods", "not on a Kubernetes node yet: %s", strings.Join(unplaced, ", "))
	case len(critical) == 0:
		return conditionFalse("StakeDistributed", "the chain survives the loss of any Kubernetes node: each has less than a third of the stake")
	case e.hasOneHost():
		return conditionTrue(ReasonSingleNode, "all validators run on one Kubernetes node: %s. "+
			"If its drain waits, suspend the network with spec.hibernate", critical[0])
	}
	return conditionTrue("ThirdOnOneNode", "the chain pauses if one Kubernetes node fails: %s. "+
		"Its drain waits if spec.disruption.allowQuorumLoss is false. With four nodes or more, move a validator "+
		"with \"kubectl posnet replace\", or distribute the stake among more validators", strings.Join(critical, "; "))
}

func (e *evaluation) hasOneHost() bool {
	hosts := map[string]bool{}
	for _, n := range e.Nodes {
		hosts[e.hosts[n.Name]] = true
	}
	delete(hosts, "")

	return len(hosts) == 1
}
