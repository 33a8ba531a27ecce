package conditions

import (
	"cmp"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/protocol/liveness"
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

// addStartProgress keeps a change in progress until the nodes that it has started are up. Otherwise the time between the
// last old pod and the first vote of the new one would look like an outage, and deployment tools would give up.
func (e *evaluation) addStartProgress(previous []v1alpha1.ValidatorStatus) {
	wasStarting := map[string]bool{}
	for _, v := range previous {
		wasStarting[v.Name] = v.Starting
	}

	for i := range e.Nodes {
		n := &e.Nodes[i]
		isCaused := n.Start.IsOrdered || wasStarting[n.Name]
		if isCaused && !e.hasStarted(n, e.standings[i]) && e.mayStart(n, e.standings[i]) {
			e.startingNodes = append(e.startingNodes, n.Name)
		}
	}

	if len(e.startingNodes) > 0 { // the control loop has the more specific message
		e.Progress = cmp.Or(e.Progress, "starting: "+strings.Join(e.startingNodes, ", "))
	}
}

// hasStarted reports whether a node votes, and whether Services forward clients to it. A fault can prevent both on
// purpose, so a response suffices then.
func (e *evaluation) hasStarted(n *Node, standing liveness.Standing) bool {
	if e.MayHaveFaults {
		return n.Status != nil
	}

	return standing.Counts && n.IsPodReady
}

// mayStart reports whether waiting can be expected to bring a node up.
func (e *evaluation) mayStart(n *Node, standing liveness.Standing) bool {
	isStopped := e.Hibernated || n.Start.IsStopped
	isOverdue := n.Start.Duration >= StartTimeout && e.Time.Sub(n.AdvancedAt) >= StartTimeout
	hasPodError := n.Start.HasFailed || n.isUnreachable()

	// While a node catches up, its peers see it as behind, and it may suspend its votes. Neither is an error.
	staysBehind := n.Status != nil && liveness.StaysBehind(n.Status)
	hasNodeError := staysBehind || standing.State == liveness.Silent

	return !isStopped && !isOverdue && !hasPodError && !hasNodeError
}
