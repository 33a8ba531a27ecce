package proposer

import "github.com/posnet/posnet/node/types"

// DropUnpayable drops the records that the newest block had room for but could not include. The proposer
// dropped them when it built the block. All nodes do the same, so that their pools and builder rules agree.
//
// After most blocks there are none. Comparing the balances of the senders shows that in a fraction of the
// time that it takes to execute the records.
func (b *Builder) DropUnpayable(newest *types.Block) {
	limits := b.blockLimits()
	if int(newest.VisibleRecords()) >= limits.Records {
		return
	}
	seen := 0
	for r := range b.Pool.Ready() {
		if b.mayBeExcluded(r.Record()) {
			b.selectRecords(b.Chain.State().NewExecution(b.Chain.Head().Height+1, b.nextTime(), b.Self, b.Self), limits)
			return
		}
		if seen++; seen == limits.Records {
			return
		}
	}
}

// payable reports whether the sender of a transfer has its amount after the newest block.
func (b *Builder) payable(r *types.Record) bool {
	return r.IsMint() || b.Chain.State().Account(r.Sender).Balance >= r.Amount
}

// mayBeExcluded reports whether the next block may not be able to include a ready record: its sender has
// too little, or it depends on validators and guests.
func (b *Builder) mayBeExcluded(r *types.Record) bool {
	switch r.Type {
	case types.Transfer:
		return !b.payable(r)
	case types.Reading:
		return false
	}
	return true
}
