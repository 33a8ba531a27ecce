package proposer

import (
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

// founderTimeout is how long after its start a node waits for the other validators of the genesis. Their pods start
// seconds apart, because each needs a volume first.
const founderTimeout = 30 * time.Second

// Founders keeps a new chain from beginning with empty blocks as soon as a quorum runs. The last validator to start would
// miss its first turns, and its count of missed proposals would show that forever.
//
// Only Awaited is safe for concurrent use. A nil receiver awaits no validator.
type Founders struct {
	Self   types.PublicKey
	Chain  *chain.Chain
	Peers  *peers.Tracker
	Uptime func() time.Duration
	Logger *slog.Logger

	awaited  atomic.Pointer[[]string] // of the newest evaluation
	isLogged bool
}

// Awaited returns the names of the validators for which the first block waits.
func (f *Founders) Awaited() []string {
	if f == nil {
		return nil
	}
	if names := f.awaited.Load(); names != nil {
		return *names
	}
	return nil
}

// holdBack reports whether the first block must wait, and publishes for whom. Only an empty block that is due can wait.
func (f *Founders) holdBack(isEmptyBlockDue bool) bool {
	if f == nil {
		return false
	}

	var names []string
	if isEmptyBlockDue {
		names = f.findStarting()
	}
	f.awaited.Store(&names)

	if len(names) > 0 && !f.isLogged {
		f.isLogged = true
		f.Logger.Info("the first block waits for validators to start",
			"validators", names, "timeout", (founderTimeout - f.Uptime()).Round(time.Second))
	}
	return len(names) > 0
}

// findStarting returns the sorted names of the validators that may still be starting, while the chain has no block.
func (f *Founders) findStarting() (names []string) {
	if f.Chain.Head().Height > 0 || f.Uptime() >= founderTimeout {
		return nil
	}

	validators := f.Chain.Next().Validators
	for i := range validators.Len() {
		p := f.Peers.Get(validators.At(i).Key)
		if votes := p.Reported && p.Voting != peers.VotingSuspended; p.Key != f.Self && !votes {
			names = append(names, f.Chain.Name(validators.At(i).Key))
		}
	}

	slices.Sort(names)
	return names
}
