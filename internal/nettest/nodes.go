package nettest

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/health/catchup"
)

// Values of TestedNode.Step. All but the first are for nodes that do not respond.
const (
	stateIdle        = "idle"
	stateStopped     = "stopped"
	stateStarting    = "starting" // it has not responded since the test stopped it
	stateUnreachable = "unreachable"
	stateRemoved     = "removed" // from the spec, by an edit
)

// maxWordBytes limits a word that a node or load generator reports, and that the status repeats.
const maxWordBytes = 64

// nodeTable keeps the state of each node at the last observation.
type nodeTable struct{ *view }

// update updates the table. Removed nodes stay in it, so that expressions can name them.
func (t nodeTable) update() {
	var names []string
	for _, v := range topology.Validators(&t.Network.Spec) {
		names = append(names, v.Name)

		n := t.row(v.Name)
		n.ReplicaOf = ""
		if v.Entry != v.Name {
			n.ReplicaOf = v.Entry
		}
	}
	if len(t.status.Steps) > 0 {
		t.observeCatchUp()
	}
	for _, v := range t.Network.Status.ValidatorStatuses {
		n := t.row(v.Name)
		n.Stake = v.EffectiveStake
		n.Staking = v.Staking
		n.Height = v.Height
	}

	for i := range t.status.Nodes {
		n := &t.status.Nodes[i]
		node, responds := t.Nodes[n.Name]
		n.Responds = responds
		n.Peers = 0

		switch {
		case node.Status != nil:
			n.Round = int64(node.Status.Round)
			n.Step = printable.Line(node.Status.Step, maxWordBytes)
			n.Peers = int64(node.Status.Peers)
		case responds:
			n.Step = ""
		case !slices.Contains(names, n.Name):
			n.Step = stateRemoved
			n.Stake = 0
			n.Staking = v1alpha1.ValidatorStaking{}
		case t.isKilled(n.Name):
			n.Step = stateStopped
			if _, s := t.step(); slices.Contains(s.Wiped, n.Name) {
				n.Height = 0
			}
		case n.Step == stateStopped || n.Step == stateStarting:
			n.Step = stateStarting
		default:
			n.Step = stateUnreachable
		}
	}
}

// recordStakes copies the stakes into the current step, because an edit or a delegation can change them in the next one.
func (t nodeTable) recordStakes() {
	_, s := t.step()

	s.Stake = make(map[string]int64, len(t.status.Nodes))
	for _, n := range t.status.Nodes {
		s.Stake[n.Name] = n.Stake
	}
}

// observeCatchUp restarts the test's own time limits if a node has replayed blocks since the table was
// updated. Only the blocks from before the step count, so that a node which is slower than the chain still fails.
func (t nodeTable) observeCatchUp() {
	_, s := t.step()
	isCatchingUp := func(v v1alpha1.ValidatorStatus) bool {
		_, responds := t.Nodes[v.Name]
		return responds && catchup.IsProgress(uint64(t.row(v.Name).Height), uint64(v.Height), uint64(s.FromHeight))
	}
	if !slices.ContainsFunc(t.Network.Status.ValidatorStatuses, isCatchingUp) {
		return
	}

	t.restartTimeLimits(t.Time)
	if s.StartTime == nil {
		s.ConfirmTime = *t.now()
	}
}

// isKilled reports whether the current step, if there is one, stops or wipes a node.
func (t nodeTable) isKilled(name string) bool {
	if len(t.status.Steps) == 0 {
		return false
	}

	current, _ := t.step()
	return slices.Contains(without(testfault.Killed(&current.TestStep), spared(t.status)), name)
}

// measureLag finds how many blocks the slowest node lacks. Nodes are not polled at the same instant, so they are
// compared with the height of the previous observation. That does not excuse a node that the step has cut off from
// the newest block. A node that does not respond lacks at least one.
func (t nodeTable) measureLag() {
	current, _ := t.step()
	previous := t.status.Network.Height
	newest := max(previous, t.Network.Status.Height)

	groups := t.groups()
	hasNewest := map[int]bool{}
	for _, n := range t.status.Nodes {
		if n.Height >= newest {
			hasNewest[groups[n.Name]] = true
		}
	}

	for _, name := range topology.ValidatorNames(&t.Network.Spec) {
		n := t.row(name)
		lag := previous - n.Height
		if !hasNewest[groups[name]] {
			lag = newest - n.Height
		}
		if !n.Responds {
			lag = max(lag, 1)
		}

		if lag > t.lag && !current.stops(name) {
			t.lag = lag
			t.slowest = name
		}
	}
}
