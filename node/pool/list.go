package pool

import (
	"iter"

	"github.com/posnet/posnet/node/types"
)

// item is a record in one of the two lists.
type item struct {
	record      types.VerifiedRecord
	arrival     types.Time
	signerNonce signerNonce
	signed      bool
	list        *list // nil before it is in a list, and after it was removed
	prev, next  *item // next stays after the removal, for iterators that stand here
}

// list contains records in the order of their arrival.
type list struct {
	head, tail           *item
	count, bytes, guests int
	unsigned, validators int
}

// push appends an item. Arrival times never decrease, even if the clock steps back.
func (l *list) push(it *item) {
	it.list = l
	l.updateStats(it, 1)
	if l.tail == nil {
		l.head, l.tail = it, it
		return
	}
	it.arrival = max(it.arrival, l.tail.arrival)
	it.prev, l.tail.next = l.tail, it
	l.tail = it
}

func (l *list) remove(it *item) {
	l.updateStats(it, -1)
	if it.prev != nil {
		it.prev.next = it.next
	} else {
		l.head = it.next
	}
	if it.next != nil {
		it.next.prev = it.prev
	} else {
		l.tail = it.prev
	}
	it.prev, it.list = nil, nil
}

// updateStats adds a record to the figures, or subtracts it if sign is -1.
func (l *list) updateStats(it *item, sign int) {
	r := it.record.Record()
	l.count += sign
	if !it.signed {
		l.unsigned += sign
	}
	l.bytes += sign * len(r.Raw())
	if r.Type == types.Entry || r.Type == types.Leave {
		l.guests += sign
	}
	if r.Type == types.StakeChange || r.Type == types.Unjail {
		l.validators += sign
	}
}

// Ready yields the ready records in the order of their arrival, and those of one
// signer in the order of their nonces. The pool is locked only briefly in between, so
// it may change meanwhile: a record that is removed before its turn is not yielded,
// and one that is added may not be.
func (p *Pool) Ready() iter.Seq[types.VerifiedRecord] { return p.iterate(&p.ready) }

// Queued yields the queued records in the same way, in the order of their arrival.
func (p *Pool) Queued() iter.Seq[types.VerifiedRecord] { return p.iterate(&p.queued) }

// Oldest returns the oldest records, at most limit: first the ready ones, then the queued ones.
func (p *Pool) Oldest(limit int) []*types.Record {
	out := []*types.Record{}
	for _, records := range []iter.Seq[types.VerifiedRecord]{p.Ready(), p.Queued()} {
		for r := range records {
			if len(out) == limit {
				return out
			}
			out = append(out, r.Record())
		}
	}
	return out
}

func (p *Pool) iterate(l *list) iter.Seq[types.VerifiedRecord] {
	const batch = 256 // a few microseconds under the lock
	return func(yield func(types.VerifiedRecord) bool) {
		var at *item
		var records []types.VerifiedRecord
		buffer := make([]types.VerifiedRecord, batch)

		// The first batches are small, because the builder rule often needs only one record.
		for size := 4; ; size = min(4*size, batch) {
			records, at = p.nextBatch(l, at, buffer[:0:size])
			if len(records) == 0 {
				return
			}
			for _, rec := range records {
				if !yield(rec) {
					return
				}
			}
		}
	}
}

// nextBatch appends to records, up to its capacity, what follows an item; nil stands
// before the first. It returns the item that it reached.
func (p *Pool) nextBatch(l *list, at *item, records []types.VerifiedRecord) ([]types.VerifiedRecord, *item) {
	p.mu.Lock()
	defer p.mu.Unlock()
	next := l.head
	if at != nil {
		next = at.next
	}
	for ; next != nil && len(records) < cap(records); next = next.next {
		if at = next; next.list == l {
			records = append(records, next.record)
		}
	}
	return records, at
}
