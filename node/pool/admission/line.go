package admission

import (
	"slices"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// SetBlockDue records whether the pool suffices for a block. Until then, a builder rule may wait for any number of records.
func (c *Controller) SetBlockDue(isDue bool) { c.isBlockDue.Store(isDue) }

// checkLine returns an error while the line to the peers has no room for new records of a client.
func (c *Controller) checkLine(records []*types.Record) error {
	canWait := func(r *types.Record) bool { return r.Type != types.StakeChange && r.Type != types.Unjail }
	if !slices.ContainsFunc(records, canWait) {
		return nil
	}

	if c.Line.IsFull() || (c.isBlockDue.Load() && c.Line.IsOverrun(c.waiting())) {
		return c.refuse(errdefs.ErrLineFull)
	}
	return nil
}

// ProbeLine sends waiting records to all peers again, if the line needs that to find its speed. Call it once per second,
// with the most records that this node proposes.
func (c *Controller) ProbeLine(maxRecords int) {
	if c.Pool.Stats().Size == 0 { // an idle node does not read its links
		return
	}

	bytes := c.Line.ProbeBytes(min(c.waiting(), maxRecords))
	if bytes <= 0 {
		return
	}

	var records []*types.Record
	for r := range c.Pool.Ready() {
		records = append(records, r.Record())
		if bytes -= len(r.Record().Raw()); bytes <= 0 {
			break
		}
	}
	gossip(records, c.Gossip)
}
