package faults

import (
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// AcceptMining verifies an order to mine for a node whose newest block is head, and uses up its challenge. It has no
// effect on faults or on the challenges of their orders. Errors are of type *message.Error.
func (i *Injector) AcceptMining(o *message.MiningOrder, head uint64) error {
	i.mu.Lock()
	defer i.mu.Unlock()

	if err := i.verify(miningOrder, o.Challenge, o.IsSignedBy); err != nil {
		return err
	}

	switch {
	case o.Height > head+message.MaxMiningBlocks:
		return invalid("The height is %d: it must be at most %d above the newest block, %d",
			o.Height, message.MaxMiningBlocks, head)
	case o.Duration < 0 || o.Duration > message.MaxMiningDuration:
		return invalid("The duration is %v: it must be at most %v; repeat the order to prolong it",
			o.Duration, message.MaxMiningDuration)
	case len(o.Absent) > types.MaxValidators:
		return invalid("The order has %d absent validators: it must have at most %d", len(o.Absent), types.MaxValidators)
	}

	i.challenges.use(miningOrder, o.Challenge.Challenge)
	return nil
}
