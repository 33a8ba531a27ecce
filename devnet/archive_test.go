package devnet

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/devnet/watch"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// A removal can wait for long, and the user can revert it. Until then, the node must not restart and prune.
func TestLeavingArchiveKeepsItsBlocks(t *testing.T) {
	t.Parallel()

	const validators = "[{name: a, stake: 1}, {name: b, stake: 1}, {name: keeper, stake: 1, storage: {archive: true}}]"
	f := startTestNetwork(t, testManifest(t, validators, "  storage: {keepBlocks: 1000}\n"))
	f.mustDo(f.Stop("a")) // so that the removal waits

	// The second edit finds keeper in no manifest, as a later posnet up would.
	for _, stake := range []int64{1, 2} {
		spec := f.Manifest().Spec
		spec.Validators = spec.Validators[:2]
		spec.Validators[1].Stake = stake
		f.mustDo(f.Apply(&spec))

		if nodes := f.Targets().Nodes; len(nodes) != 3 || nodes[1].IsArchive || !nodes[2].IsArchive {
			t.Fatalf("the nodes are %+v", nodes)
		}
	}
}

func TestReadinessWithStrandedArchive(t *testing.T) {
	for name, test := range map[string]struct {
		awaited         string
		stake, earliest uint64 // of keeper, and of alice
		waits           bool
		failure         string
	}{
		"network":               {stake: 1, earliest: 51},
		"another node":          {awaited: "alice", stake: 10, earliest: 51},
		"the archive":           {awaited: "keeper", stake: 1, earliest: 51, failure: "archive lacks blocks 6 to 50"},
		"the quorum needs it":   {stake: 10, earliest: 51, failure: "the chain is halted"},
		"a node has the blocks": {awaited: "keeper", stake: 1, earliest: 6, waits: true},
	} {
		var nodes []watch.Node
		s := &nodemonitor.Snapshot{Validators: &message.Validators{Height: 100, TotalStake: 10 + test.stake}}
		add := func(name string, stake uint64, status message.Status) {
			key := types.PublicKey{name[0]}
			nodes = append(nodes, watch.Node{Target: nodemonitor.Target{Name: name}})
			s.Nodes = append(s.Nodes, nodemonitor.Node{Key: key, Node: conditions.Node{Name: name, Status: &status}})
			s.Validators.Validators = append(s.Validators.Validators, message.Validator{Name: name, Key: key, EffectiveStake: stake})
		}
		add("alice", 10, message.Status{Ready: true, Voting: true, Peers: 1, EarliestHeight: test.earliest, Height: 99})
		add("keeper", test.stake, message.Status{Peers: 1, EarliestHeight: 1, Height: 5, Archive: &message.ArchiveStatus{MissingTo: 50}})

		r := &readiness{name: test.awaited}
		if reason := r.checkNodes(nodes, s); (reason != nil) != test.waits {
			t.Errorf("%s: it waits because of %v", name, reason)
		}
		if err := r.strandedError(s); (err == nil) != (test.failure == "") || (err != nil && !strings.Contains(err.Error(), test.failure)) {
			t.Errorf("%s: got %v, want %q", name, err, test.failure)
		}
	}
}
