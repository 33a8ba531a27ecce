package proposer

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/parttest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/engine/guests"
	"github.com/posnet/posnet/node/types"
)

func newBuilder(n *parttest.Node, when string) *Builder {
	rule, err := blockbuilder.Compile(when)
	n.Must(err)

	return &Builder{Config: Config{
		Self: n.Self, VRFKey: testchain.KeysOf("alice").VRF, Params: n.Forged.Genesis.Params,
		Limits: blockbuilder.Limits{Records: 10, Bytes: types.MaxBlockBytes},
		Rule: &Rule{
			When: rule, Chain: n.Chain, Pool: n.Pool, Clock: n.Clock, Logger: n.Logger,
			Idle: func() time.Duration { return 0 },
		},
		IdleUncertainty: func() time.Duration { return 0 },
		Forecast:        NewForecast(rule),
		Alarm:           &Alarm{Clock: n.Clock, Enqueue: n.Enqueue},

		Demand: duties.None(duties.Config{Chain: n.Chain, Pool: n.Pool}), System: duties.None(duties.Config{}),
		Chain: n.Chain, Pool: n.Pool, Admission: n.Admission, Line: n.Line, Clock: n.Clock, Logger: n.Logger,
		Guests: guests.NewManager(guests.Config{Host: n.Self, Chain: n.Chain, Pool: n.Pool, Clock: n.Clock}),
		Step:   n.Step, Fail: n.Must,
	}}
}

func TestNoBlockWithoutAReason(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		b := newBuilder(n, "pool.size >= 1")
		b.Evaluate(true)

		built := b.Build(consensus.BuildBlock{Height: 1, Winner: n.Self}).(consensus.BlockBuilt)
		if b.HasCandidate() || len(n.Events) > 0 || built.Block != nil {
			t.Errorf("events %v, block %v", n.Events, built.Block)
		}
	})
}

func TestRuleHoldsUntilTheNextBlock(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		r := newBuilder(n, "pool.size >= 1").Rule
		r.Hold()
		if !r.isSatisfied() || r.holdsForEmptyPool() {
			t.Fatalf("satisfied %v, for an empty block %v", r.isSatisfied(), r.holdsForEmptyPool())
		}

		n.Commit()
		if r.isSatisfied() {
			t.Error("the rule holds at the next height")
		}
	})
}

func TestFailingRuleIsFalseAndLoggedOnce(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		b := newBuilder(n, "1 / pool.size >= 0")
		b.Evaluate(true)
		b.Evaluate(true)
		if lines := n.Logged("builder rule failed"); b.HasCandidate() || b.Rule.Failure() == "" || lines != 1 {
			t.Fatalf("candidate %v, failure %q, %d lines", b.HasCandidate(), b.Rule.Failure(), lines)
		}

		n.AddToPool(n.Forged.Transfer("anna", "ben", 1))
		if !b.Rule.isSatisfied() || b.Rule.Failure() != "" {
			t.Errorf("with a record: failure %q", b.Rule.Failure())
		}
	})
}
