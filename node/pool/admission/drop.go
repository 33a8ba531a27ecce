package admission

import (
	"time"

	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/types"
)

// expireInterval is the time between two searches of the pool for expired records. No block
// includes them in the meantime.
const expireInterval = time.Minute

// Drop removes a record from the pool that no block can include. The pool remembers the reason for
// its sender.
func (c *Controller) Drop(r *types.Record, reason error) {
	c.Logger.Warn("record dropped", "id", r.ID(), "type", r.Type.String(), "reason", reason)
	c.Pool.DropWithError(r.ID(), reason)
}

// Expire drops the records that waited too long for a lower nonce. Each minute it also drops the unsigned
// records that are too old for any later block. The clock decides, not the time of the newest block: there
// may be no block for days. Only the writer of the chain may call it.
func (c *Controller) Expire() {
	now := c.Clock.Now()
	c.Pool.Expire(types.TimeOf(now.Add(-pool.QueueTimeout)))
	if now.Sub(c.lastExpiry) < expireInterval {
		return
	}
	c.lastExpiry = now
	state := c.Chain.State()
	for ready := range c.Pool.Ready() {
		r := ready.Record()
		if _, signed := r.Signer(state.Authority()); signed {
			continue
		}
		if err := state.CheckRecord(r, c.Offset.ChainTime(now)); err != nil {
			c.Drop(r, err)
		}
	}
}

// Resync adapts the pool to a state that was installed from a snapshot: records that it does not
// allow are in blocks that this node does not have. Only the writer of the chain may call it.
func (c *Controller) Resync() {
	now := c.now()
	c.Pool.Resync(c.arrival())
	for ready := range c.Pool.Ready() {
		if err := c.Chain.State().CheckRecord(ready.Record(), now); err != nil {
			c.Pool.DropWithError(ready.Record().ID(), err)
		}
	}
}
