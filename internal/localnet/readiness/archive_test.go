package readiness

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/localnet/watch"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestReadinessWithStrandedArchive(t *testing.T) {
	for name, test := range map[string]struct {
		awaited         string
		stake, earliest uint64 // of keeper, and of alice
		waits           bool
		failure         string
	}{
		"network":               {stake: 1, earliest: 51},
		"another node":          {awaited: "alice", stake: 10, earliest: 51},
		"the archive":           {awaited: "keeper", stake: 1, earliest: 51, failure: "node lacks blocks 6 to 50"},
		"the quorum needs it":   {stake: 10, earliest: 51, failure: "the chain is halted"},
		"a node has the blocks": {awaited: "keeper", stake: 1, earliest: 6, waits: true},
	} {
		var nodes []watch.Node
		s := &nodemonitor.Snapshot{Validators: &message.Validators{Height: 100, TotalStake: 10 + test.stake}}
		add := func(name string, stake uint64, status message.Status) {
			key := types.PublicKey{name[0]}
			nodes = append(nodes, watch.Node{Target: poll.Target{Name: name}})
			s.Nodes = append(s.Nodes, nodemonitor.Node{Key: key, Node: conditions.Node{Name: name, Status: &status}})
			s.Validators.Validators = append(s.Validators.Validators, message.Validator{Name: name, Key: key, EffectiveStake: stake})
		}
		add("alice", 10, message.Status{Ready: true, Voting: true, Peers: 1, EarliestHeight: test.earliest, Height: 99})
		add("keeper", test.stake, message.Status{Peers: 1, EarliestHeight: 1, Height: 5, Archive: &message.ArchiveStatus{MissingTo: 50}})

		r := NewWait(test.awaited)
		if reason := r.checkNodes(nodes, s); (reason != nil) != test.waits {
			t.Errorf("%s: it waits because of %v", name, reason)
		}
		if err := r.strandedError(s); (err == nil) != (test.failure == "") || (err != nil && !strings.Contains(err.Error(), test.failure)) {
			t.Errorf("%s: got %v, want %q", name, err, test.failure)
		}
	}
}

func TestStrandedArchive(t *testing.T) {
	for name, tt := range map[string]struct {
		missingTo        uint64 // as the archive at height 5 reports it
		earliest, height uint64 // of its peer
		want             bool
	}{
		"the peer has pruned the next block":  {missingTo: 6, earliest: 7, height: 9, want: true},
		"the peer begins with the next block": {missingTo: 6, earliest: 6, height: 9},
		"the peer ends with the next block":   {missingTo: 6, earliest: 1, height: 6},
		"the peer ends before the next block": {missingTo: 6, earliest: 1, height: 5, want: true},
		"the archive reports no gap":          {earliest: 7, height: 9},
	} {
		n := newNetwork()
		n.status(alice).EarliestHeight = tt.earliest
		n.status(alice).Height = tt.height
		n.silence(bob)
		n.silence(carol)
		n.status(dave).Height = 5
		n.status(dave).Archive = &message.ArchiveStatus{MissingTo: tt.missingTo}

		if got := isStranded(n.Snapshot, n.Nodes[dave]); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
		if isStranded(n.Snapshot, n.Nodes[bob]) {
			t.Errorf("%s: a silent node is stranded", name)
		}
	}
}
