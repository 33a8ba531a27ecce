package pool

import (
	"iter"
	"slices"

	"github.com/posnet/posnet/node/types"
)

// reservedForMints is how many single mints the pool accepts above MaxUnsigned, so that the batches of
// one client do not close the faucet for the others.
const reservedForMints = MaxUnsigned / 10

// Unsigned returns the number of ready records without a signature.
func (p *Pool) Unsigned() int {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.ready.unsigned
}

// UnsignedBacklog returns the number of unsigned records that the next block cannot include, because the
// network accepts only perSecond of them. 0 stands for no limit.
func (p *Pool) UnsignedBacklog(perSecond uint32) int {
	if perSecond == 0 {
		return 0
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	return max(0, p.ready.unsigned-int(perSecond))
}

// ReadyForBlock is like Ready, for a block of at most maxRecords records. While unsigned records have a
// backlog, the newest small requests for mints come first and get up to half of the places. Otherwise one
// large batch would block the faucet for minutes. A mint only adds tokens, so that an earlier place takes
// none from another record.
func (p *Pool) ReadyForBlock(perSecond uint32, maxRecords int) iter.Seq[types.VerifiedRecord] {
	if p.UnsignedBacklog(perSecond) == 0 {
		return p.Ready()
	}

	return func(yield func(types.VerifiedRecord) bool) {
		isYielded := map[types.Hash]bool{}
		for _, mint := range p.newestMints(min(int(perSecond), maxRecords) / 2) {
			isYielded[mint.Record().ID()] = true
			if !yield(mint) {
				return
			}
		}

		for r := range p.Ready() {
			if !isYielded[r.Record().ID()] && !yield(r) {
				return
			}
		}
	}
}

// newestMints returns at most limit mints in the order of their arrival. It takes all mints of a request
// or none. Peers do not know the client of a record, but the records of a request arrive at the same time.
func (p *Pool) newestMints(limit int) []types.VerifiedRecord {
	p.mu.Lock()
	defer p.mu.Unlock()

	var mints []types.VerifiedRecord
	for it := p.ready.tail; it != nil && len(mints) < limit; {
		before := len(mints)
		for arrival := it.arrival; it != nil && it.arrival == arrival; it = it.prev {
			if len(mints) <= limit && it.record.Record().IsMint() {
				mints = append(mints, it.record)
			}
		}

		if len(mints) > limit {
			mints = mints[:before]
		}
	}
	slices.Reverse(mints)

	return mints
}

// maxUnsigned returns the number of unsigned records at which the pool refuses a record of the batch.
func (b *batch) maxUnsigned(r *types.Record) int {
	if r.IsMint() && b.unsigned == 0 {
		return MaxUnsigned + reservedForMints
	}

	return MaxUnsigned
}
