package pool

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// Add adds a record that State.CheckRecord accepted. If two records have the same signer and
// nonce, the first one stays and the second one is refused.
//
// The errors are ErrDuplicate, ErrFull, ErrUnsignedFull, ErrSignerFull, one of their kind for too much
// data, or a *types.FieldError. arrival is the time of this node's clock.
func (p *Pool) Add(rec types.VerifiedRecord, arrival types.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	b := batch{pool: p}
	if err := b.add(rec); err != nil {
		return err
	}
	b.enqueue(arrival)
	return nil
}

// AddAll adds all of the records, or none if one fails; the error is then a
// *types.RecordError. Records that the pool has are no error. It returns the new ones.
func (p *Pool) AddAll(records []types.VerifiedRecord, arrival types.Time) ([]types.VerifiedRecord, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	b := batch{pool: p, items: make([]*item, 0, len(records))}
	for i, rec := range records {
		if err := b.add(rec); err != nil && !errors.Is(err, ErrDuplicate) {
			for _, it := range b.items {
				p.remove(it)
			}
			return nil, &types.RecordError{Index: i, Err: err}
		}
	}
	b.enqueue(arrival)

	added := make([]types.VerifiedRecord, len(b.items))
	for i, it := range b.items {
		added[i] = it.record
	}
	return added, nil
}

// batch contains the records of one call. They are known to the pool at once. They enter a list only when
// all of them are accepted: a refused batch changes no order.
type batch struct {
	pool     *Pool
	items    []*item
	bytes    int // of items
	unsigned int // items without a signature
}

func (b *batch) add(rec types.VerifiedRecord) error {
	p, r := b.pool, rec.Record()
	if p.byID[r.ID()] != nil {
		return ErrDuplicate
	}
	it := &item{record: rec}
	key, signed := r.Signer(p.authority)
	if signed {
		it.signerNonce, it.signed = signerNonce{key, r.Nonce}, true
		if other := p.bySignerNonce[it.signerNonce]; other != nil {
			return &types.FieldError{Field: "nonce", Reason: fmt.Sprintf("is %d: the pool has another record of this signer with this nonce, %s", r.Nonce, other.record.Record().ID())}
		}
	}
	if b.full(len(r.Raw()), signed && key == p.authority) {
		return ErrFull
	}
	if p.dataBytes+len(r.Data) > maxDataBytes {
		return errDataFull
	}
	switch {
	case signed:
		if err := p.addToSigner(it); err != nil {
			return err
		}
	case p.ready.unsigned+b.unsigned >= b.maxUnsigned(r):
		return ErrUnsignedFull
	default:
		b.unsigned++
	}
	p.byID[r.ID()] = it
	p.dataBytes += len(r.Data)
	b.items = append(b.items, it)
	b.bytes += len(r.Raw())
	return nil
}

// full reports whether there is no room for a record of this size. Records of the
// authority have reserved room: a full pool must not keep it from changing stakes.
func (b *batch) full(bytes int, authority bool) bool {
	maxRecords, maxBytes := MaxRecords, MaxBytes
	if authority {
		maxRecords, maxBytes = maxRecords+ReservedForAuthority, maxBytes+ReservedForAuthority*types.MaxRecordBytes
	}
	ready := &b.pool.ready
	return ready.count+len(b.items) >= maxRecords || ready.bytes+b.bytes+bytes > maxBytes
}

func (p *Pool) addToSigner(it *item) error {
	s := p.signers[it.signerNonce.key]
	if s == nil {
		next := p.accountNonce(it.signerNonce.key)
		s = &signerState{accountNonce: next, pendingNonce: next}
	}
	switch {
	case it.signerNonce.nonce < s.accountNonce:
		return &types.FieldError{Field: "nonce", Reason: fmt.Sprintf("is %d: it was used, the next is %d", it.signerNonce.nonce, s.accountNonce)}
	case s.count >= MaxPerSigner:
		return ErrSignerFull
	case s.count == 0:
		p.signers[it.signerNonce.key] = s
	}
	s.count++
	p.bySignerNonce[it.signerNonce] = it
	return nil
}

// enqueue puts the records into their lists.
func (b *batch) enqueue(arrival types.Time) {
	p := b.pool
	for _, it := range b.items {
		it.arrival = arrival
		if !it.signed {
			p.ready.push(it)
			continue
		}
		s := p.signers[it.signerNonce.key]
		if it.signerNonce.nonce != s.pendingNonce {
			p.queued.push(it)
			continue
		}
		p.ready.push(it)
		s.pendingNonce++
		p.promote(it.signerNonce.key, s, arrival)
	}
	p.evictQueued()
	if len(b.items) > 0 {
		p.notify()
	}
}

// promote makes the queued records ready whose turn has come.
func (p *Pool) promote(key types.PublicKey, s *signerState, now types.Time) {
	for s.count > int(s.pendingNonce-s.accountNonce) {
		it := p.bySignerNonce[signerNonce{key, s.pendingNonce}]
		if it == nil || it.list == nil { // missing, or of a batch that places it later
			return
		}
		it.arrival = now
		p.move(it, &p.ready)
		s.pendingNonce++
	}
}

// move moves a record to the end of the other list. An iterator may stand on the old
// item, so the record gets a new one.
func (p *Pool) move(it *item, to *list) {
	moved := &item{record: it.record, arrival: it.arrival, signerNonce: it.signerNonce, signed: it.signed}
	it.list.remove(it)
	p.byID[it.record.Record().ID()], p.bySignerNonce[it.signerNonce] = moved, moved
	to.push(moved)
}
