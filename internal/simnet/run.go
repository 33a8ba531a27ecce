// Package simnet runs network tests in virtual time, as fast as the processor allows: it is the
// driver of package nettest for the simulator, node/sim. The nodes run the production code in one
// goroutine. A seed determines when each message arrives.
package simnet

import (
	"cmp"
	"context"
	"io"
	"math/rand/v2"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/sim"
)

// minPollInterval and maxPollInterval limit the virtual time between two observations. It is random, so
// that faults begin at any time between two blocks.
const minPollInterval, maxPollInterval = 50 * time.Millisecond, 450 * time.Millisecond

// Options describe a simulation of a test.
type Options struct {
	Network *v1alpha1.PosNetwork // with defaults
	Test    *v1alpha1.PosTest    // with defaults; its status is the result
	Seed    uint64
	// Timing replaces the one that the seed chooses; nil: it stays. See EffectiveTiming.
	Timing *sim.Timing
	// PollInterval is the virtual time between two observations; 0: it is random, and longer while the network is idle.
	PollInterval time.Duration
	// Snapshot is the one that spec.ledger.snapshot names; nil: it names none.
	Snapshot *genesis.Snapshot
	// OnUpdate is called after each observation; nil: not needed.
	OnUpdate func(*v1alpha1.PosTestStatus)
	// Trace receives all messages and the logs of the nodes; nil: not needed.
	Trace io.Writer
	// Adversaries and Defect let nodes violate the protocol, to check that tests notice it.
	Adversaries map[string]sim.Adversary // by validator
	Defect      sim.Defect               // of all nodes; nil: none
}

// Run runs a test until it has a verdict, or ctx ends. The same options always have the same result.
func Run(ctx context.Context, o Options) error {
	test, errs := nettest.New(o.Test)
	if len(errs) > 0 {
		return errs.ToAggregate()
	}
	n, err := newNetwork(o)
	if err != nil {
		return err
	}

	return n.run(ctx, o, test.Update)
}

// run passes observations to update, and follows its orders.
func (n *network) run(
	ctx context.Context, o Options, update func(*v1alpha1.PosTestStatus, nettest.Observation) nettest.Orders,
) error {
	rng := rand.New(rand.NewPCG(o.Seed, 1))
	status := &o.Test.Status
	status.ObservedGeneration = o.Test.Generation

	var idle idleness
	for status.Verdict == "" {
		if err := ctx.Err(); err != nil {
			return err
		}

		violation := n.Advance(cmp.Or(o.PollInterval, between(rng, minPollInterval, maxPollInterval)))
		if mayBeSkipped := violation == nil && o.PollInterval == 0; mayBeSkipped && idle.skipsPoll(n, status) {
			continue
		}

		err := n.applyFaults()
		if err == nil {
			observation := n.observe()
			if violation != nil {
				observation.Violation = violation.Error()
			}
			n.orders = update(status, observation)
			err = n.obey(status)
		}

		if err != nil && status.Verdict == "" {
			nettest.Abort(status, n.now(), err.Error())
		}
		if status.Verdict != "" {
			if err := n.CheckShared(); err != nil {
				nettest.Abort(status, n.now(), err.Error())
			}
		}

		if o.OnUpdate != nil {
			o.OnUpdate(status)
		}
	}

	return nil
}

func between(rng *rand.Rand, low, high time.Duration) time.Duration {
	return low + time.Duration(rng.Int64N(int64(high-low)))
}
