// Package readiness decides when a network on this host, or one of its nodes, is reported as ready. It is pure: the
// supervisor polls the nodes and reads the clock.
package readiness

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
)

// staleHaltTimeout limits the wait for a node that reports a halt although a quorum votes. Its own view can stay wrong, for
// example while it only fetches the blocks of a fast chain.
const staleHaltTimeout = 10 * time.Second

// lateVoterTimeout limits the wait for a ready node that does not vote. One that has missed the first block of a new chain
// needs under a second. One that has lost its data can need more blocks than the chain makes.
const lateVoterTimeout = 3 * time.Second

// State is the result of a poll for a wait.
type State int

// The states of a wait.
const (
	Pending State = iota // a later poll may find the nodes ready
	Ready
	Futile // the user must act first
)

// Wait is the state of one wait.
type Wait struct {
	name   string // of the node; empty: all that are not stopped
	height uint64 // the first one that was observed; a fixed goal, because the chain can grow all the time

	acceptsHalt     bool      // see NewEditWait
	acceptsLostData bool      // a node without its votes may wait for a stopped peer
	needsLinks      bool      // the wait fails if a node ignores the regions or the bandwidths
	staleHaltSince  time.Time // zero: no node has reported one
	lateVoterSince  time.Time // when checkVoters first found one
}

// NewWait begins a wait for the node with a name. Without a name, it is for all nodes that are not stopped, and for a
// quorum.
func NewWait(name string) *Wait {
	return &Wait{name: name, acceptsLostData: name != "", needsLinks: name == ""}
}

// NewEditWait begins the wait after an edit. It is for all nodes that are not stopped, and for a quorum if they can be one.
// An edit can be complete on a halted chain.
func NewEditWait() *Wait { return &Wait{acceptsHalt: true, needsLinks: true} }

// NewCheckpointWait is like NewEditWait for nodes that start from a checkpoint, which can have stopped and wiped validators.
func NewCheckpointWait() *Wait { return &Wait{acceptsHalt: true, acceptsLostData: true} }

// Name returns the argument of NewWait.
func (w *Wait) Name() string { return w.name }

func (w *Wait) awaits(node watch.Node) bool {
	return node.Name == w.name || (w.name == "" && !node.Stopped)
}

// Process is the state of a node's process.
type Process struct {
	watch.Node
	ExitErr error // why there is no process until the next restart
}

// CheckProcesses returns an error if an awaited node has exited, was stopped, or has left. The list is empty during a
// reset, which is no reason to give up.
func (w *Wait) CheckProcesses(processes []Process) error {
	isListed := slices.ContainsFunc(processes, func(p Process) bool { return p.Name == w.name })
	if w.name != "" && len(processes) > 0 && !isListed {
		return fmt.Errorf("validator %s has left the network", w.name)
	}

	for _, p := range processes {
		switch {
		case !w.awaits(p.Node):
		case p.Stopped:
			return fmt.Errorf("validator %s was stopped before it was ready", p.Name)
		case p.ExitErr != nil:
			return fmt.Errorf("validator %s: %w", p.Name, p.ExitErr)
		}
	}

	return nil
}

// Check judges a poll of the nodes, which has them in the same order. The reason is nil only if the state is Ready.
func (w *Wait) Check(nodes []watch.Node, s *nodemonitor.Snapshot, now time.Time) (state State, reason error) {
	if err := w.checkNodes(nodes, s); err != nil {
		return Pending, err
	}
	if err := checkLinks(nodes, s); err != nil && w.needsLinks {
		return Futile, err
	}
	if haltsForSpace(s) || (w.acceptsHalt && staysHalted(s)) {
		return Ready, nil
	}
	if err := w.strandedError(s); err != nil {
		return Futile, err
	}

	if err := checkQuorum(s); err != nil && w.name == "" {
		return Pending, err
	}
	if err := w.checkHalts(s, now); err != nil {
		return Pending, err
	}
	if err := w.checkVoters(s, now); err != nil {
		return Pending, err
	}

	return Ready, nil
}

// checkVoters lets the start of a network wait for more than a quorum. If a validator is restarted before it votes for the
// first time, it takes its votes for lost.
func (w *Wait) checkVoters(s *nodemonitor.Snapshot, now time.Time) error {
	isLate := func(n nodemonitor.Node) bool { return n.Status != nil && n.Status.Ready && !n.Status.Voting }
	late := slices.IndexFunc(s.Nodes, isLate)
	if isStart := w.name == "" && !w.acceptsHalt; !isStart || late < 0 {
		return nil
	}

	w.lateVoterSince = cmp.Or(w.lateVoterSince, now)
	if now.Sub(w.lateVoterSince) >= lateVoterTimeout {
		return nil
	}
	return fmt.Errorf("%s does not vote yet", s.Nodes[late].Name)
}

// checkNodes returns the reason why an awaited node is not ready.
func (w *Wait) checkNodes(nodes []watch.Node, s *nodemonitor.Snapshot) error {
	if !slices.ContainsFunc(nodes, w.awaits) {
		return errors.New("no process is running")
	}

	peers := -1
	hasValidator := false
	var height uint64
	for i, node := range s.Nodes {
		switch {
		case node.Status != nil:
			peers++
			hasValidator = hasValidator || hasWeight(s, node)
			height = max(height, node.Status.Height)
		case w.awaits(nodes[i]):
			return errors.New(node.Issue)
		}
	}
	w.height = cmp.Or(min(w.height, height), height)

	// Until the user starts other nodes or ends a fault, a node without a validator to ask can only respond.
	canCatchUp := peers > 0 && hasValidator
	separated := findSeparated(s)

	for i, node := range s.Nodes {
		outdated, _ := nodes[i].LinkHashes.FindOutdated(map[string]*message.Status{node.Name: node.Status})

		switch status := node.Status; {
		case !w.awaits(nodes[i]):
		case status.Disk.Bound > 0 && status.Disk.Bound != nodes[i].StorageSize:
			return fmt.Errorf("%s has not read its new storage.size yet", node.Name)
		case outdated != nil:
			return fmt.Errorf("%s has not read the current %s yet", node.Name, outdated.Name)
		case !canCatchUp || separated[node.Name] || isFull(node):
		case isStranded(s, node): // see strandedError
		case w.acceptsLostData && !status.Voting && status.Height >= w.height && peers+1 < len(nodes):
			// It has lost its data, and may wait for a node that the user starts next.
		case !status.Ready:
			return fmt.Errorf("%s: %s", node.Name, status.NotReadyReason)
		case status.Peers < peers:
			return fmt.Errorf("%s is connected to %d of %d peers", node.Name, status.Peers, peers)
		case status.Height < w.height:
			return fmt.Errorf("%s has %d of %d blocks", node.Name, status.Height, w.height)
		}
	}

	return nil
}

// checkLinks returns an error that names the nodes whose programs do not know the network's regions or bandwidths.
func checkLinks(nodes []watch.Node, s *nodemonitor.Snapshot) error {
	statuses := map[string]*message.Status{}
	for _, node := range s.Nodes {
		statuses[node.Name] = node.Status
	}

	if ignored, isFound := nodes[0].LinkHashes.FindIgnored(statuses); isFound { // all nodes have the same hashes
		return ignored
	}
	return nil
}

// isFull reports whether a node stores no blocks until it gets space. It serves reads, and the user raises storage.size on the
// running network, so a wait for it must not fail.
func isFull(node nodemonitor.Node) bool {
	return node.Status != nil && node.Status.VolumeFull
}

// haltsForSpace reports whether the nodes that are not full could not be a quorum, even if they all voted.
func haltsForSpace(s *nodemonitor.Snapshot) bool {
	state := func(v message.Validator) liveness.State {
		waits := func(n nodemonitor.Node) bool { return n.Key == v.Key && isFull(n) }
		return liveness.VotingIf(!slices.ContainsFunc(s.Nodes, waits))
	}

	return s.Validators != nil && liveness.FromValidators(*s.Validators, state).Halt() != nil
}

// hasWeight reports whether a node is a validator on the chain. The manifest also has those that are new or punished.
func hasWeight(s *nodemonitor.Snapshot, node nodemonitor.Node) bool {
	if s.Validators == nil {
		return node.Status.OnlineStake > 0
	}

	return slices.ContainsFunc(s.Validators.Validators, func(v message.Validator) bool { return v.Key == node.Key && v.EffectiveStake > 0 })
}

// findSeparated returns the nodes at both ends of the links that a fault interrupts.
func findSeparated(s *nodemonitor.Snapshot) map[string]bool {
	separated := map[string]bool{}
	for name, status := range s.Statuses() {
		if status.Faults == nil {
			continue
		}

		for _, l := range status.Faults.Links {
			if l.Disconnected || l.Cut {
				separated[name] = true
				separated[l.Validator] = true
			}
		}
	}
	return separated
}

// checkQuorum returns the reason why the chain cannot commit blocks.
func checkQuorum(s *nodemonitor.Snapshot) error {
	if s.Validators == nil {
		return errors.New("no node has reported the validators")
	}

	state := func(v message.Validator) liveness.State {
		counts := func(n nodemonitor.Node) bool { return n.Key == v.Key && n.Standing.CountsForQuorum }
		return liveness.VotingIf(slices.ContainsFunc(s.Nodes, counts))
	}
	if halt := liveness.FromValidators(*s.Validators, state).Halt(); halt != nil {
		return errors.New(halt.Message)
	}

	return nil
}

// staysHalted reports whether the chain lacks a quorum for a lasting cause, such as stopped validators or a fault.
func staysHalted(s *nodemonitor.Snapshot) bool {
	state := func(v message.Validator) liveness.State {
		mayVote := func(n nodemonitor.Node) bool { return n.Key == v.Key && n.Standing.State == liveness.Voting }
		return liveness.VotingIf(slices.ContainsFunc(s.Nodes, mayVote))
	}

	return s.Validators != nil && liveness.FromValidators(*s.Validators, state).Halt() != nil
}

// checkHalts returns the halt that a node still reports although a quorum votes. A node learns a moment later that its
// peers vote, and until then the user's next command would fail. Under a fault, the views of nodes can differ for good.
func (w *Wait) checkHalts(s *nodemonitor.Snapshot, now time.Time) error {
	hasFaults := func(node nodemonitor.Node) bool { return node.Status != nil && node.Status.Faults != nil }
	if checkQuorum(s) != nil || slices.ContainsFunc(s.Nodes, hasFaults) {
		return nil
	}

	for _, node := range s.Nodes {
		if !node.Standing.CountsForQuorum || node.Status.Halt == nil {
			continue
		}

		w.staleHaltSince = cmp.Or(w.staleHaltSince, now)
		if now.Sub(w.staleHaltSince) < staleHaltTimeout {
			return fmt.Errorf("%s: %s", node.Name, node.Status.Halt.Message)
		}
	}
	return nil
}
