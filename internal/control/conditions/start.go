package conditions

import (
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/health/liveness"
)

// StartTimeout is how long the start of a pod counts as progress. Then its node is reported like any other that is down.
// It is the default progress deadline of a Deployment, which leaves time to pull an image, attach a volume and connect.
// It begins again with each block that the node replays.
const StartTimeout = 10 * time.Minute

// Start is what a cluster shows about the start of a node.
type Start struct {
	// IsOrdered says that a change gives the node a new pod. It can end before that pod is up, so the status remembers it.
	IsOrdered bool
	IsStopped bool // no pod is meant to run
	HasFailed bool // the pod has crashed, or reports why it does not run
	// Duration is how long the pod has been starting, ending or missing.
	Duration time.Duration
}

// findStartingNodes returns the nodes that a change has started, and that are not up yet. They keep that change in progress.
// Otherwise the time between the last old pod and the first vote of the new one would look like an outage, and deployment
// tools would give up.
func (f *facts) findStartingNodes(previous []v1alpha1.ValidatorStatus) (names []string) {
	wasStarting := map[string]bool{}
	for _, v := range previous {
		wasStarting[v.Name] = v.Starting
	}

	for i := range f.Nodes {
		n := &f.Nodes[i]
		isCaused := n.Start.IsOrdered || wasStarting[n.Name]
		if isCaused && !f.hasStarted(n, f.standings[i]) && f.mayStart(n, f.standings[i]) {
			names = append(names, n.Name)
		}
	}
	return names
}

func describeStarts(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "starting: " + strings.Join(names, ", ")
}

// hasStarted reports whether a node votes, and whether Services forward clients to it. A fault can prevent both on
// purpose, so a response suffices then.
func (f *facts) hasStarted(n *Node, standing liveness.Standing) bool {
	if f.MayHaveFaults {
		return n.Status != nil
	}

	return standing.CountsForQuorum && n.IsPodReady
}

// mayStart reports whether waiting can be expected to bring a node up.
func (f *facts) mayStart(n *Node, standing liveness.Standing) bool {
	isStopped := f.Hibernated || n.Start.IsStopped
	isOverdue := n.Start.Duration >= StartTimeout && f.Time.Sub(n.AdvancedAt) >= StartTimeout
	hasPodError := n.Start.HasFailed || n.isUnreachable()

	// While a node catches up, its peers see it as behind, and it may suspend its votes. Neither is an error.
	staysBehind := n.Status != nil && liveness.StaysBehind(n.Status)
	hasNodeError := staysBehind || standing.State == liveness.Silent

	return !isStopped && !isOverdue && !hasPodError && !hasNodeError
}
