package admission

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

var errNonceGap = errdefs.ResourceExhausted.Errorf(
	"the network has more records to commit than it can right now, and one that must come before this is not here: wait a moment and send both again in order, and then more slowly")

// rejectNonceGaps rejects requests of clients with records that wait for a lower nonce, and returns the
// others. It is for times when the node rejects clients: most likely it has rejected the missing records
// as well. The client sends them again some time later. Until then, records with a gap would take the room
// of others that can be in the next block. At other times they are accepted, because the missing records
// may arrive through another node.
func (c *Controller) rejectNonceGaps(requests []request) []request {
	view := c.Chain.View()
	defer view.Close()
	authority := view.State().Authority()
	next := map[types.PublicKey]uint64{} // the first missing nonce of the signers in accepted requests
	return slices.DeleteFunc(requests, func(r request) bool {
		if r.result == nil {
			return false
		}
		after := map[types.PublicKey]uint64{} // next, if the request is accepted
		for _, record := range r.records {
			key, signed := record.Signer(authority)
			if !signed {
				continue
			}
			missing := max(after[key], next[key], c.Pool.NextNonce(key, c.Chain.AccountNonce(key)))
			if record.Nonce > missing {
				c.queue.release(r.records)
				r.result <- errNonceGap
				return true
			}
			after[key] = max(missing, record.Nonce+1)
		}
		maps.Copy(next, after)
		return false
	})
}
