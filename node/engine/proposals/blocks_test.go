package proposals

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/parttest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

func TestDecidedBlockWaitsForItsRecords(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		var decided *types.Certificate
		b := New(Config{
			Chain: n.Chain, Pool: n.Pool, Verifier: n.Verifier, Admission: n.Admission, System: duties.None(duties.Config{}),
			Peers: n.Peers, Links: n, Line: n.Line, Clock: n.Clock, Logger: n.Logger, Step: n.Step, Enqueue: n.Enqueue,
			OnRejected: func(*types.Proposal, error) {},
			Decide: func(c *types.Certificate) []consensus.Event {
				decided = c
				return nil
			},
		})

		block := n.Forged.Add(n.Forged.Transfer("anna", "ben", 1))
		p := &types.Proposal{Height: 1, Header: block.Header, RecordIDs: block.IDs(), Validator: block.Header.Proposer}
		n.Peers.Connect(p.Validator)
		if events := b.Check(p, false); len(events) > 0 || b.Decided(block.Certificate) != nil || !b.IsMissing() {
			t.Fatalf("without its records: events %v, missing %v", events, b.IsMissing())
		}

		for _, r := range block.Records {
			n.AddToPool(r)
		}
		b.retry(p)
		if decided != block.Certificate || b.Executed(p.Block()) == nil {
			t.Fatalf("with its records: events %v, decided %v", n.Events, decided)
		}

		b.Reset()
		if b.IsMissing() || b.Proposal(p.Block()) != nil {
			t.Error("the block outlasts its height")
		}
	})
}

// The fault may lie with this node's links, so nothing may blame the proposer.
func TestBlockWithoutItsRecordsIsNotCalledInvalid(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		var reason error
		b := New(Config{
			Chain: n.Chain, Pool: n.Pool, Verifier: n.Verifier, Admission: n.Admission, System: duties.None(duties.Config{}),
			Peers: n.Peers, Links: n, Line: n.Line, Clock: n.Clock, Logger: n.Logger, Step: n.Step, Enqueue: n.Enqueue,
			OnRejected: func(_ *types.Proposal, err error) { reason = err },
		})

		block := n.Forged.Add(n.Forged.Transfer("anna", "ben", 1))
		b.Check(&types.Proposal{Height: 1, Header: block.Header, RecordIDs: block.IDs(), Validator: block.Header.Proposer}, false)
		n.Wait(time.Minute)

		if errdefs.KindOf(reason) != errdefs.NotFound || n.Logged("invalid") > 0 || len(b.Rejections.List()) > 0 {
			t.Errorf("reason %v, %d logs of an invalid block, rejections %v", reason, n.Logged("invalid"), b.Rejections.List())
		}
	})
}
