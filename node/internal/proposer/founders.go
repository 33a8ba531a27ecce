package proposer

import (
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/peers"
	"github.com/posnet/posnet/node/types"
)

// founderTimeout is how long after its start a node waits for the other validators of the genesis. Their pods start
// seconds apart, because each needs a volume first.
const founderTimeout = 30 * time.Second

// Founders keeps a new chain from beginning with empty blocks as soon as a quorum runs. The last validator to start would
// miss its first turns, and its count of missed proposals would show that forever.
type Founders struct {
	Self   types.PublicKey
	Chain  *chain.Chain
	Peers  *peers.Tracker
	Uptime func() time.Duration
}

// AreAwaited reports whether the chain has no block, and a validator may still be starting. A nil receiver awaits none.
func (f *Founders) AreAwaited() bool {
	if f == nil || f.Chain.Head().Height > 0 || f.Uptime() >= founderTimeout {
		return false
	}

	validators := f.Chain.Next().Validators
	for i := range validators.Len() {
		p := f.Peers.Get(validators.At(i).Key)
		if votes := p.Reported && p.Voting != peers.VotingSuspended; p.Key != f.Self && !votes {
			return true
		}
	}
	return false
}
