package proposer

import (
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/types"
)

// Rule evaluates the builder rule of this validator. Only Holds and Failure are safe for concurrent use.
type Rule struct {
	When   *blockbuilder.Rule
	Chain  *chain.Chain
	Pool   *pool.Pool
	Clock  clock.Clock
	Offset *clockfile.Offset // of the chain's time; may be nil
	Logger *slog.Logger
	Idle   func() time.Duration // since the head was committed

	heldAt      uint64                 // the newest height at which the rule was true
	holds       atomic.Bool            // result of the newest evaluation with the actual pool
	failure     atomic.Pointer[string] // of the newest evaluation with the actual pool; nil: none
	loggedError string
}

// Hold keeps the rule satisfied until the next block.
func (r *Rule) Hold() { r.heldAt = r.Chain.Head().Height + 1 }

func (r *Rule) isHeld() bool { return r.heldAt == r.Chain.Head().Height+1 }

// Holds returns the result of the newest evaluation with the actual pool.
func (r *Rule) Holds() bool { return r.holds.Load() }

// Failure returns the error of the newest evaluation with the actual pool, or "".
func (r *Rule) Failure() string {
	if text := r.failure.Load(); text != nil {
		return *text
	}
	return ""
}

// isSatisfied reports whether the builder rule is true, or was true at this height. If records are
// dropped from the pool since then, the others still get their block.
func (r *Rule) isSatisfied() bool {
	if r.isHeld() {
		return true
	}

	holds, err := r.When.Eval(r.inputs())
	r.holds.Store(holds && err == nil)
	if err != nil {
		text := err.Error()
		r.failure.Store(&text)
		r.logError(err)
		return false
	}

	r.failure.Store(nil)
	return holds
}

// holdsForEmptyPool reports whether the rule asks for a block without records.
func (r *Rule) holdsForEmptyPool() bool {
	holds, err := r.When.Eval(r.emptyPoolInputs())
	if err == nil {
		return holds
	}

	r.logError(err)
	return false
}

// holdsFor reports whether the rule asks for a block with only these records of the pool.
func (r *Rule) holdsFor(records []types.VerifiedRecord) bool {
	in := r.inputs()
	in.Size, in.Bytes = len(records), 0
	for _, one := range records {
		in.Bytes += len(one.Record().Raw())
	}

	holds, err := r.When.Eval(in)
	return holds && err == nil
}

// holdsByHeader evaluates the rule with idle counted from the time in the head's header, if that is earlier.
// Its result must never start a height: see the overview in timing.go.
func (r *Rule) holdsByHeader(in blockbuilder.Inputs) bool {
	in.Idle = max(in.Idle, r.Clock.Now().Sub(r.Offset.HostTime(r.Chain.Head().Time)))

	holds, err := r.When.Eval(in)
	return holds && err == nil
}

// logError logs an error once: a rule may fail for an empty pool only, and thus at every height.
func (r *Rule) logError(err error) {
	if text := err.Error(); text != r.loggedError {
		r.loggedError = text
		r.Logger.Warn("builder rule failed and counts as false", "error", err)
	}
}

func (r *Rule) inputs() blockbuilder.Inputs {
	in := r.emptyPoolInputs()
	stats := r.Pool.Stats()
	in.Size, in.Bytes = stats.Size, stats.Bytes
	if stats.Size > 0 {
		in.Span = stats.Newest.Sub(stats.Oldest)
		in.Age = types.TimeOf(r.Clock.Now()).Sub(stats.Oldest)
	}
	return in
}

// emptyPoolInputs returns the inputs of the builder rule for an empty pool.
func (r *Rule) emptyPoolInputs() blockbuilder.Inputs {
	return blockbuilder.Inputs{Height: r.Chain.Head().Height + 1, Idle: r.Idle()}
}
