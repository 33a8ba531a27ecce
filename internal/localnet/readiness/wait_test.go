package readiness

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// The positions of the nodes of newNetwork.
const (
	alice = iota
	bob
	carol
	dave
)

var start = time.Unix(1_800_000_000, 0)

// network is the input of Wait.Check.
type network struct {
	*nodemonitor.Snapshot
	targets []watch.Node
}

// newNetwork returns four ready validators of equal stake at height 10. Three are a quorum.
func newNetwork() *network {
	n := &network{Snapshot: &nodemonitor.Snapshot{Validators: &message.Validators{Height: 11}}}
	for _, name := range []string{"alice", "bob", "carol", "dave"} {
		status := &message.Status{Ready: true, Voting: true, Peers: 3, Height: 10}
		node := nodemonitor.Node{Key: types.PublicKey{name[0]}, Node: conditions.Node{Name: name, Status: status}}
		node.Standing.CountsForQuorum = true

		n.Nodes = append(n.Nodes, node)
		n.targets = append(n.targets, watch.Node{Target: poll.Target{Name: name}})
		n.Validators.Validators = append(n.Validators.Validators, message.Validator{Name: name, Key: node.Key, EffectiveStake: 1})
	}
	return n
}

func (n *network) status(i int) *message.Status { return n.Nodes[i].Status }

func (n *network) silence(i int) {
	n.Nodes[i].Status = nil
	n.Nodes[i].Standing = liveness.Standing{State: liveness.Offline}
	n.Nodes[i].Issue = n.Nodes[i].Name + " does not respond"
}

func (n *network) stop(nodes ...int) {
	for _, i := range nodes {
		n.silence(i)
		n.targets[i].Stopped = true
	}
}

// sync lets a node report that it is not ready, and does not vote.
func (n *network) sync(i int) {
	n.status(i).Ready = false
	n.status(i).Voting = false
	n.status(i).NotReadyReason = "syncing"
}

// strand turns a node into an archive whose next block all others have pruned.
func (n *network) strand(i int) {
	for _, node := range n.Nodes {
		node.Status.EarliestHeight = 8
	}
	*n.status(i) = message.Status{Height: 5, Archive: &message.ArchiveStatus{MissingTo: 7}}
}

func (n *network) impair(i int, link message.LinkFault) {
	n.status(i).Faults = &message.FaultStatus{Links: []message.LinkFault{link}}
}

// matches reports whether an error contains a text, or is nil if there is no text.
func matches(err error, text string) bool {
	if err == nil {
		return text == ""
	}
	return text != "" && strings.Contains(err.Error(), text)
}

func TestWaitsForRegions(t *testing.T) {
	for name, tt := range map[string]struct {
		required string
		dave     *message.Regions
		wait     *Wait
		want     State
	}{
		"all apply them":              {"new", &message.Regions{Hash: "new"}, NewEditWait(), Ready},
		"an edit has not arrived":     {"new", &message.Regions{Hash: "old"}, NewEditWait(), Pending},
		"a removal has not arrived":   {"", &message.Regions{Hash: "old"}, NewEditWait(), Pending},
		"ignored after an edit":       {"new", nil, NewEditWait(), Futile},
		"ignored at the start":        {"new", nil, NewWait(""), Futile},
		"the start of one node":       {"new", nil, NewWait("dave"), Ready},
		"an old node without regions": {"", nil, NewWait(""), Ready},
	} {
		n := newNetwork()
		for i := range n.targets {
			n.targets[i].LinkHashes.Regions = tt.required
			n.status(i).Regions = &message.Regions{Hash: tt.required}
		}
		n.status(dave).Regions = tt.dave

		state, reason := tt.wait.Check(n.targets, n.Snapshot, start)
		if state != tt.want || (state != Ready && !matches(reason, "dave")) {
			t.Errorf("%s: got state %d (%v), want %d", name, state, reason, tt.want)
		}
	}
}

func TestCheck(t *testing.T) {
	for name, tt := range map[string]struct {
		awaited string
		change  func(*network)
		want    State
		reason  string
	}{
		"all are ready":          {"", func(*network) {}, Ready, ""},
		"one is stopped":         {"", func(n *network) { n.stop(dave) }, Ready, ""},
		"all are stopped":        {"", func(n *network) { n.stop(alice, bob, carol, dave) }, Pending, "no process is running"},
		"an unknown node":        {"erin", func(*network) {}, Pending, "no process is running"},
		"one is silent":          {"", func(n *network) { n.silence(dave) }, Pending, "dave does not respond"},
		"the node is silent":     {"dave", func(n *network) { n.silence(dave) }, Pending, "dave does not respond"},
		"another node is silent": {"alice", func(n *network) { n.silence(dave) }, Ready, ""},
		"one syncs":              {"", func(n *network) { n.sync(dave) }, Pending, "dave: syncing"},
		"the node syncs":         {"dave", func(n *network) { n.sync(dave) }, Pending, "dave: syncing"},
		"another node syncs":     {"alice", func(n *network) { n.sync(dave) }, Ready, ""},
		"one lacks a peer":       {"", func(n *network) { n.status(dave).Peers = 2 }, Pending, "connected to 2 of 3 peers"},
		"one lacks a block":      {"", func(n *network) { n.status(dave).Height = 9 }, Pending, "dave has 9 of 10 blocks"},

		"no quorum runs": {"", func(n *network) { n.stop(carol, dave) }, Pending, "only 2 of 4 stake"},
		"no quorum counts": {
			"", func(n *network) { n.Nodes[bob].Standing.CountsForQuorum = false; n.stop(dave) }, Pending, "only 2 of 4 stake",
		},
		"one node needs no quorum": {"alice", func(n *network) { n.stop(carol, dave) }, Ready, ""},
		"the stakes are unknown":   {"", func(n *network) { n.Validators = nil }, Pending, "no node has reported the validators"},
		"a node reports a halt":    {"", func(n *network) { n.status(dave).Halt = &message.Halt{Message: "late"} }, Pending, "dave: late"},

		"it has no peer":  {"dave", func(n *network) { n.stop(alice, bob, carol); n.sync(dave); n.status(dave).Voting = true }, Ready, ""},
		"it has one peer": {"dave", func(n *network) { n.stop(alice, bob); n.status(dave).Height = 9 }, Pending, "9 of 10 blocks"},
		"only nodes without weight run": {"dave", func(n *network) {
			n.stop(alice, bob)
			n.status(dave).Height = 9
			n.Validators.Validators[carol].EffectiveStake = 0
			n.Validators.Validators[dave].EffectiveStake = 0
		}, Ready, ""},
		"unknown stakes, and none is online": {"dave", func(n *network) { n.Validators = nil; n.sync(dave) }, Ready, ""},
		"unknown stakes, and some is online": {"dave", func(n *network) {
			n.Validators = nil
			n.sync(dave)
			n.status(alice).OnlineStake = 1
		}, Pending, "dave: syncing"},

		"it may wait for a stopped node": {"dave", func(n *network) { n.stop(alice); n.sync(dave) }, Ready, ""},
		"the network must not":           {"", func(n *network) { n.stop(alice); n.sync(dave) }, Pending, "dave: syncing"},
		"nor a node that is behind":      {"dave", func(n *network) { n.stop(alice); n.sync(dave); n.status(dave).Height = 9 }, Pending, "syncing"},
		"nor a node that votes":          {"dave", func(n *network) { n.stop(alice); n.status(dave).Peers = 1 }, Pending, "1 of 2 peers"},

		"its link is cut": {"dave", func(n *network) {
			n.sync(dave)
			n.impair(dave, message.LinkFault{Validator: "bob", Cut: true})
		}, Ready, ""},
		"a peer disconnects it": {"dave", func(n *network) {
			n.sync(dave)
			n.impair(bob, message.LinkFault{Validator: "dave", Disconnected: true})
		}, Ready, ""},
		"its link is only slow": {"dave", func(n *network) {
			n.sync(dave)
			n.impair(dave, message.LinkFault{Validator: "bob", Delay: time.Second})
		}, Pending, "dave: syncing"},

		"it is a stranded archive":    {"dave", func(n *network) { n.strand(dave) }, Futile, "dave cannot catch up"},
		"another archive is stranded": {"", func(n *network) { n.strand(dave) }, Ready, ""},
		"the quorum is stranded":      {"", func(n *network) { n.strand(carol); n.strand(dave) }, Futile, "the chain is halted"},
	} {
		n := newNetwork()
		tt.change(n)

		if got, reason := NewWait(tt.awaited).Check(n.targets, n.Snapshot, start); got != tt.want || !matches(reason, tt.reason) {
			t.Errorf("%s: got state %d because of %v, want %d because of %q", name, got, reason, tt.want, tt.reason)
		}
	}
}

// The first poll finds dave at height 9, and the others at 10.
func TestGoalIsTheFirstHeight(t *testing.T) {
	for name, tt := range map[string]struct {
		others, dave uint64 // heights at the second poll
		want         State
	}{
		"the chain grows":           {20, 10, Ready},
		"dave is still behind":      {20, 9, Pending},
		"a reset has a short chain": {3, 3, Ready},
	} {
		n := newNetwork()
		n.status(dave).Height = 9
		w := NewWait("")
		w.Check(n.targets, n.Snapshot, start)

		for _, node := range n.Nodes {
			node.Status.Height = tt.others
		}
		n.status(dave).Height = tt.dave
		if got, reason := w.Check(n.targets, n.Snapshot, start); got != tt.want {
			t.Errorf("%s: got state %d because of %v", name, got, reason)
		}
	}
}

func TestCheckProcesses(t *testing.T) {
	process := func(name string, isStopped bool, exit error) Process {
		return Process{Node: watch.Node{Target: poll.Target{Name: name}, Stopped: isStopped}, ExitErr: exit}
	}
	running := process("alice", false, nil)
	stopped := process("bob", true, nil)
	exited := process("carol", false, errors.New("panic"))

	for name, tt := range map[string]struct {
		awaited   string
		processes []Process
		want      string
	}{
		"the network ignores a stopped node": {"", []Process{running, stopped}, ""},
		"a node of the network has exited":   {"", []Process{running, stopped, exited}, "validator carol: panic"},
		"the node ignores the others":        {"alice", []Process{running, stopped, exited}, ""},
		"the node was stopped":               {"bob", []Process{running, stopped}, "bob was stopped"},
		"the node has exited":                {"carol", []Process{running, exited}, "validator carol: panic"},
		"the node has left":                  {"dave", []Process{running}, "dave has left"},
		"a reset is in progress":             {"dave", nil, ""},
	} {
		if err := NewWait(tt.awaited).CheckProcesses(tt.processes); !matches(err, tt.want) {
			t.Errorf("%s: got %v, want %q", name, err, tt.want)
		}
	}
}

func TestReadinessWaitsUntilNoNodeReportsAHalt(t *testing.T) {
	for name, test := range map[string]struct {
		change func(alice, bob *nodemonitor.Node)
		waits  bool
	}{
		"alice has not heard that bob votes": {func(_, _ *nodemonitor.Node) {}, true},
		"alice has heard it":                 {func(alice, _ *nodemonitor.Node) { alice.Status.Halt = nil }, false},
		"the halt is real":                   {func(_, bob *nodemonitor.Node) { bob.Standing.CountsForQuorum = false }, false},
		"alice does not count":               {func(alice, _ *nodemonitor.Node) { alice.Standing.CountsForQuorum = false }, false},
		"a fault explains the halt":          {func(_, bob *nodemonitor.Node) { bob.Status.Faults = &message.FaultStatus{} }, false},
	} {
		s := &nodemonitor.Snapshot{Validators: &message.Validators{}}
		add := func(name string, stake uint64, status message.Status) {
			node := nodemonitor.Node{Key: types.PublicKey{name[0]}, Node: conditions.Node{Name: name, Status: &status}}
			node.Standing.CountsForQuorum = true

			s.Nodes = append(s.Nodes, node)
			s.Validators.Validators = append(s.Validators.Validators, message.Validator{Name: name, Key: node.Key, EffectiveStake: stake})
		}
		add("alice", 1, message.Status{Halt: &message.Halt{Message: "not voting yet: bob"}})
		add("bob", 9, message.Status{})
		test.change(&s.Nodes[0], &s.Nodes[1])

		r := NewWait("")
		if reason := r.checkHalts(s, start); (reason != nil) != test.waits {
			t.Errorf("%s: it waits because of %v", name, reason)
		}
		if reason := r.checkHalts(s, start.Add(10*time.Second-1)); (reason != nil) != test.waits {
			t.Errorf("%s: just before the timeout, it waits because of %v", name, reason)
		}
		if reason := r.checkHalts(s, start.Add(staleHaltTimeout)); reason != nil {
			t.Errorf("%s: it still waits because of %v", name, reason)
		}
	}
}

func TestEditWait(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*network)
		want   State
	}{
		"a halt by the user": {func(n *network) { n.stop(carol, dave) }, Ready},
		"a quorum without a vote": {func(n *network) {
			n.stop(dave)
			n.Nodes[carol].Standing.CountsForQuorum = false
		}, Pending},
		"a halt, and a node that has yet to start": {func(n *network) {
			n.stop(carol, dave)
			n.silence(bob)
		}, Pending},
	} {
		n := newNetwork()
		tt.change(n)

		if state, reason := NewEditWait().Check(n.targets, n.Snapshot, start); state != tt.want {
			t.Errorf("%s: got the state %d, want %d: %v", name, state, tt.want, reason)
		}
	}
}

func TestCheckpointMayHaveWipedNodeWithoutPeers(t *testing.T) {
	n := newNetwork()
	n.sync(dave)
	if state, _ := NewCheckpointWait().Check(n.targets, n.Snapshot, start); state != Pending {
		t.Errorf("the state is %v, although dave can recover", state)
	}

	n.stop(alice, bob)
	if state, reason := NewCheckpointWait().Check(n.targets, n.Snapshot, start); state != Ready {
		t.Errorf("the state is %v: %v", state, reason)
	}
}

func TestStartWaitsForLateVoter(t *testing.T) {
	n := newNetwork()
	n.status(dave).Voting = false

	w := NewWait("")
	for _, step := range []struct {
		after time.Duration
		want  State
	}{{0, Pending}, {lateVoterTimeout - 1, Pending}, {lateVoterTimeout, Ready}} {
		if state, reason := w.Check(n.targets, n.Snapshot, start.Add(step.after)); state != step.want {
			t.Errorf("after %v, the state is %v, want %v: %v", step.after, state, step.want, reason)
		}
	}

	for _, other := range []*Wait{NewWait("alice"), NewCheckpointWait()} {
		if state, reason := other.Check(n.targets, n.Snapshot, start); state != Ready {
			t.Errorf("%+v waits: %v", other, reason)
		}
	}
}

func TestWaitsForBandwidths(t *testing.T) {
	for want, ofDave := range map[State]*message.Bandwidth{Ready: {Hash: "new"}, Pending: {Hash: "old"}, Futile: nil} {
		n := newNetwork()
		for i := range n.targets {
			n.targets[i].LinkHashes.Bandwidths = "new"
			n.status(i).Bandwidth = &message.Bandwidth{Hash: "new"}
		}
		n.status(dave).Bandwidth = ofDave

		if state, reason := NewEditWait().Check(n.targets, n.Snapshot, start); state != want || (state != Ready && !matches(reason, "dave")) {
			t.Errorf("dave reports %+v: got state %d (%v), want %d", ofDave, state, reason, want)
		}
	}
}
