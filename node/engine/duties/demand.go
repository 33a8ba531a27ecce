package duties

import (
	"encoding/binary"
	"time"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// demand implements Demand.
//
// Only blocks of the first-drawn validator pay a reward and count absences. A validator that could make the others
// miss that turn would get all rewards, and jail them by omitting their signatures.
type demand struct {
	pacer
	hasEvidence  func() bool // that waits for a block
	neededHeight uint64      // a validator waits for the block of this height
}

func (d *demand) NeedsBlock() bool {
	return d.isAwaited() || d.hasEvidence() || d.Chain.State().NeedsBlocks() || d.Chain.State().HasNewcomers()
}

// isAwaited reports whether a validator waits for the block: in a height that has started, or to vote again after it
// has lost its data.
func (d *demand) isAwaited() bool {
	return d.neededHeight >= d.Chain.Next().Height || d.Signer.Floor().Height > 0
}

func (d *demand) HasValidatorRecords() bool { return d.Pool.HasValidatorRecords() }

func (d *demand) MustNotPass() bool {
	return d.Chain.Next().Draw.Winner(0) == d.Self
}

func (d *demand) IsBlockDue() bool {
	switch {
	case d.IsManual:
		return (d.isAwaited() || d.hasStakeRecord()) && d.isPaced()
	case !d.NeedsBlock():
		return d.HasValidatorRecords()
	}

	return d.isPaced()
}

// hasStakeRecord reports whether an edit of the network waits in the pool. It gets a block even under the rule manual,
// because a rollout waits for the records of its maintenance. An unjail record gets none: no user has caused it.
func (d *demand) hasStakeRecord() bool {
	if !d.HasValidatorRecords() {
		return false
	}

	for r := range d.Pool.Ready() {
		if r.Record().Type == types.StakeChange {
			return true
		}
	}

	return false
}

// forcedBlockWait returns the time until this validator builds a block for which it has no reason of its own.
// Otherwise the builder rule of the smallest validator could make all others build empty blocks at full speed.
func (d *demand) forcedBlockWait() time.Duration {
	if d.HasCandidate() {
		return 0
	}

	return d.untilPaced()
}

// notifyFirstDrawn asks the first-drawn validator for its block. The message that has started this height may not
// have gone to it.
func (d *demand) notifyFirstDrawn() {
	if next := d.Chain.Next(); !d.HasCandidate() && !d.MustNotPass() {
		d.Links.Send(next.Draw.Winner(0), p2p.KindBlockNeeded, EncodeBlockNeeded(next.Height))
	}
}

// EncodeBlockNeeded returns the payload of p2p.KindBlockNeeded.
func EncodeBlockNeeded(height uint64) []byte { return binary.BigEndian.AppendUint64(nil, height) }

// receive accepts the request of a validator, which could also cause blocks with its own builder rule.
// The validator may be one block ahead.
func (d *demand) receive(from types.PublicKey, payload []byte) error {
	decoder := types.NewDecoder(payload)
	height := decoder.Uint64()
	if err := decoder.Finish(); err != nil {
		return err
	}

	d.Enqueue(func() {
		next := d.Chain.Next()
		_, votesNow := next.Validators.Find(from)
		_, votesNext := next.NextValidators.Find(from)

		if height <= next.Height+1 && (votesNow || votesNext) {
			d.neededHeight = max(d.neededHeight, height)
			d.Reevaluate()
		}
	})
	return nil
}
