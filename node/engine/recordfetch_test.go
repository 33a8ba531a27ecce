package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/engine/proposals"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// newSingleProposerCluster creates a network in which node 0 proposes every block.
func newSingleProposerCluster(t *testing.T) *testCluster {
	t.Helper()
	return newTestCluster(t, []uint64{25, 25, 25, 25}, func(_ *genesis.Genesis, configs []*config.Config) {
		for _, c := range configs[1:] {
			c.Builder.When = neverRule
		}
	})
}

// dropKinds drops messages of some kinds to some nodes, or to all if none is given.
func dropKinds(kinds []p2p.Kind, nodes ...int) func(*testNode, p2p.Kind, []byte) bool {
	return func(to *testNode, kind p2p.Kind, _ []byte) bool {
		hit := len(nodes) == 0
		for _, i := range nodes {
			hit = hit || to.index == i
		}
		for _, k := range kinds {
			if hit && k == kind {
				return true
			}
		}
		return false
	}
}

// Records that gossip has lost are fetched when a proposal contains them: from its proposer, and
// from other peers if it does not respond.
func TestMissingRecordsAreRequested(t *testing.T) {
	for name, lost := range map[string]func(*testNode, p2p.Kind, []byte) bool{
		"of the proposer": dropKinds([]p2p.Kind{p2p.KindRecords}),
		"of another": func(to *testNode, kind p2p.Kind, _ []byte) bool {
			return to.index > 1 && (kind == p2p.KindRecords || kind == p2p.KindRecordsResponse)
		},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newSingleProposerCluster(t)
				w.nodes[0].links.setDropMessage(lost)
				began := time.Now()
				w.mint(0, openAccount(t, 1), 7)
				w.waitHeight(1, 0, 1, 2, 3)
				if took := time.Since(began); took > time.Second {
					t.Errorf("it took %v", took)
				}
				for _, n := range w.nodes {
					if b, _ := n.Balance(t.Context(), openAccount(t, 1)); b.Balance != 7 {
						t.Errorf("%s: balance %d: 7 were minted", n.config.Name, b.Balance)
					}
				}
			})
		})
	}
}

// Unavailable records cost a round but do not halt the chain: other proposers commit the records of
// their pools.
func TestUnavailableRecords(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.nodes[0].links.setDropMessage(dropKinds([]p2p.Kind{p2p.KindRecords, p2p.KindRecordsResponse}))
		w.mint(0, openAccount(t, 1), 1)
		w.mint(1, openAccount(t, 2), 1)
		w.waitFor("the others' record is in a block", func() bool {
			b, _ := w.nodes[3].Balance(t.Context(), openAccount(t, 2))
			return b.Balance == 1
		})
		if requests := w.nodes[1].links.count(p2p.KindRecordsRequest); requests > 3*15 {
			t.Errorf("one node sent %d requests", requests)
		}
		w.nodes[0].links.setDropMessage(nil)
		w.waitFor("the record is in a block", func() bool {
			b, _ := w.nodes[3].Balance(t.Context(), openAccount(t, 1))
			return b.Balance == 1
		})
	})
}

// A validator that could not get the records of a locked block for a long time requests them again,
// because the others wait for it.
func TestLockedBlockIsRequestedAgain(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		precommit := func(kind p2p.Kind, payload []byte) bool {
			vote, err := types.DecodeVote(payload)
			return kind == p2p.KindVote && err == nil && vote.Kind == types.Precommit
		}
		noRecords := dropKinds([]p2p.Kind{p2p.KindRecords, p2p.KindRecordsResponse}, 3)
		for _, n := range w.nodes[:3] {
			n.links.setDropMessage(func(to *testNode, kind p2p.Kind, payload []byte) bool {
				return precommit(kind, payload) || noRecords(to, kind, payload)
			})
		}
		w.mint(0, openAccount(t, 1), 1)
		locked := func(i int) bool { return !w.nodes[i].consensusStatus.Load().Locked.IsZero() }
		w.waitFor("three lock a block", func() bool { return locked(0) && locked(1) && locked(2) })
		w.stop(2)
		for _, n := range w.nodes[:2] {
			n.links.setDropMessage(noRecords)
		}
		advanceTime(time.Minute)
		if head := w.nodes[0].Head(); head != 0 {
			t.Fatalf("two of four decided block %d", head)
		}
		for _, n := range w.nodes[:2] {
			n.links.setDropMessage(nil)
		}
		w.waitHeight(1, 0, 1, 3)
	})
}

// A block that has left the cache is executed again.
func TestBlockIsExecutedAgain(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		net := newTestCluster(t, []uint64{1}, withRule(neverRule))
		n := net.nodes[0]
		net.mint(0, openAccount(t, 1), 1)
		if err := n.callAndWait(t.Context(), func() {
			n.builder.Rule.Hold()
			built := n.builder.Build(consensus.BuildBlock{Height: 1, Winner: n.self}).(consensus.BlockBuilt)
			p := &types.Proposal{Height: 1, ValidRound: types.NoRound, Header: *built.Block, RecordIDs: built.RecordIDs}
			n.proposals.Reset()
			if x := n.proposals.Reexecute(p); x == nil || len(x.Block.Records) != 1 {
				t.Errorf("executed again: %+v", x)
			}
		}); err != nil {
			t.Fatal(err)
		}
	})
}

// A block whose time is far ahead is invalid until a quorum accepts it.
func TestBlockTimeAheadOfClock(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1}, withRule(neverRule))
		n := w.nodes[0]
		w.mint(0, openAccount(t, 1), 1)
		if err := n.callAndWait(t.Context(), func() {
			n.builder.Rule.Hold()
			built := n.builder.Build(consensus.BuildBlock{Height: 1, Winner: n.self}).(consensus.BlockBuilt)
			p := &types.Proposal{Height: 1, ValidRound: types.NoRound, Header: *built.Block, RecordIDs: built.RecordIDs}
			for ahead, valid := range map[time.Duration]bool{proposals.MaxClockDrift: true, proposals.MaxClockDrift + time.Second: false} {
				p.Header.Time = types.TimeOf(time.Now().Add(ahead))
				q := *p
				if checked := n.proposals.Check(&q, false)[0].(consensus.BlockChecked); checked.Valid != valid || checked.Block != q.Block() {
					t.Errorf("%v ahead: %+v", ahead, checked)
				}
			}
			p.Header.Time = types.TimeOf(time.Now().Add(proposals.MaxClockDrift + time.Second))
			n.decide(&types.Certificate{Height: 1, Block: p.Block()})
		}); err != nil {
			t.Fatal(err)
		}
		if n.Head() != 1 {
			t.Error("a block that a quorum decided was not committed")
		}
	})
}
