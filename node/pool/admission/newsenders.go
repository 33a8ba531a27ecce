package admission

import (
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// A key without an account can send a reading, or data with an amount of 0. Its nonce then stays in the state forever.
// The node limits such senders when they arrive: in the pool they would take the room of senders with tokens.
const (
	// newSendersPerSecond is the default rate of the faucet, which is the other way to get an account for free.
	newSendersPerSecond = 100
	// maxNewSenderBurst is the largest merge of the client API, which could otherwise never be accepted.
	maxNewSenderBurst = 10_000
)

var errTooManyNewSenders = errdefs.ResourceExhausted.Errorf(
	"too many keys without an account are sending their first record: this node accepts %d per second; "+
		"send this again in a moment, or transfer a token to the key first", newSendersPerSecond)

func newSenderLimiter() *rate.Limiter { return rate.NewLimiter(newSendersPerSecond, maxNewSenderBurst) }

// countNewSenders returns the number of records that are not in the pool, and would create an account without tokens.
func (c *Controller) countNewSenders(view chain.View, records []types.VerifiedRecord) int {
	count := 0
	for _, one := range records {
		r := one.Record()
		isFree := r.Type == types.Reading || r.Type == types.Transfer && r.Amount == 0
		if !isFree || r.Nonce != 0 {
			continue
		}

		_, isKeyed := r.Sender.Key()
		if isKeyed && view.State().Account(r.Sender) == (ledger.AccountState{}) && !c.Pool.Has(r.ID()) {
			count++
		}
	}

	return count
}
