package pool

import (
	"bytes"
	"errors"
	"maps"
	"slices"

	"github.com/posnet/posnet/node/types"
)

// Commit removes the records of a committed block, and drops those whose nonces the
// block used for other records. Queued records whose turn has come become ready.
//
// It returns the average arrival time of the block's records that were here; 0 if
// there were none.
func (p *Pool) Commit(block *types.Block, now types.Time) (arrival types.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var n, first, later types.Time // the sum of the times themselves would overflow
	for _, r := range block.Records {
		it := p.byID[r.ID()]
		if it != nil {
			if n == 0 {
				first = it.arrival
			}
			later += it.arrival - first
			n++
		}
		key, signed := r.Signer(p.authority)
		if signed {
			p.removeUsedNonces(key, r.Nonce+1, now, func(id types.Hash) {
				if id != r.ID() {
					p.dropped.add(id, dropErrorf(ErrNonceUsed,
						"another record of its signer with the same nonce, or a later one, is in block %d",
						block.Header.Height))
				}
			})
		} else if it != nil {
			p.remove(it)
		}
	}
	p.notify()
	if n == 0 {
		return 0
	}
	return first + later/n
}

// Resync takes over the nonces of a ledger that did not get there block by block.
func (p *Pool) Resync(now types.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()

	// Queued records become ready in this order, which must not be random.
	byKey := func(a, b types.PublicKey) int { return bytes.Compare(a[:], b[:]) }
	for _, key := range slices.SortedFunc(maps.Keys(p.signers), byKey) {
		p.removeUsedNonces(key, p.accountNonce(key), now, func(id types.Hash) {
			p.dropped.add(id, dropErrorf(ErrNonceUsed, "its nonce was used in a block that this node does not have"))
		})
	}
	p.notify()
}

// removeUsedNonces removes the records of a signer whose nonces are below next, that of its
// account, and passes their ids to used.
func (p *Pool) removeUsedNonces(key types.PublicKey, next uint64, now types.Time, used func(types.Hash)) {
	s := p.signers[key]
	if s == nil || s.accountNonce >= next {
		return
	}
	// No record is further ahead than MaxPerSigner, but next may be after Resync.
	for nonce := s.accountNonce; nonce < min(next, s.accountNonce+MaxPerSigner+1); nonce++ {
		if it := p.bySignerNonce[signerNonce{key, nonce}]; it != nil {
			used(it.record.Record().ID())
			p.remove(it)
		}
	}
	s.accountNonce, s.pendingNonce = next, max(next, s.pendingNonce)
	p.promote(key, s, now)
}

// maxRequeued is how many records with higher nonces stay when Drop removes a ready
// record. Otherwise one record that cannot be paid for could move ten thousand others
// between the lists, again and again.
const maxRequeued = 100

// Drop removes a record that has no place in the next block, and remembers why. The
// next records of its signer are queued, so that a replacement is enough.
func (p *Pool) Drop(id types.Hash, reason string) { p.DropWithError(id, errors.New(reason)) }

// DropWithError is like Drop. DropError returns the reason, which must not be nil.
func (p *Pool) DropWithError(id types.Hash, reason error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	it := p.byID[id]
	if it == nil {
		return
	}
	p.dropped.add(id, reason)
	if it.signed && it.list == &p.ready {
		p.requeue(it.signerNonce)
	}
	p.remove(it)
	p.evictQueued()
	p.notify()
}

// requeue ends the run of ready nonces of a signer before a record that is dropped.
func (p *Pool) requeue(dropped signerNonce) {
	s := p.signers[dropped.key]
	for nonce := dropped.nonce + 1; nonce < s.pendingNonce; nonce++ {
		next := p.bySignerNonce[signerNonce{dropped.key, nonce}]
		if nonce-dropped.nonce <= maxRequeued {
			p.move(next, &p.queued)
			continue
		}
		p.dropped.add(next.record.Record().ID(),
			dropErrorf(ErrNonceGap, "the record of its signer with nonce %d was dropped", dropped.nonce))
		p.remove(next)
	}
	s.pendingNonce = dropped.nonce
}

// Expire drops the records that were queued before a time.
func (p *Pool) Expire(before types.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.queued.head != nil && p.queued.head.arrival < before {
		p.dropQueued(dropErrorf(ErrNonceGap,
			"no record with a lower nonce that it waits for came within %v", QueueTimeout))
	}
}

// evictQueued drops the oldest queued records while there are too many. All records together
// stay within the limits of ready and queued ones, though queued ones become ready.
func (p *Pool) evictQueued() {
	const most = MaxRecords + ReservedForAuthority + MaxQueued
	for p.queued.count > MaxQueued || p.queued.bytes > MaxQueuedBytes || p.queued.count > 0 && p.ready.count+p.queued.count > most {
		p.dropQueued(dropErrorf(ErrNonceGap,
			"a lower nonce of its signer is missing, and newer records that wait for one took its place"))
	}
}

func (p *Pool) dropQueued(reason error) {
	it := p.queued.head
	p.dropped.add(it.record.Record().ID(), reason)
	p.remove(it)
}

// remove removes a record from everything but its signer's run of ready nonces.
func (p *Pool) remove(it *item) {
	delete(p.byID, it.record.Record().ID())
	p.dataBytes -= len(it.record.Record().Data)
	if it.signed {
		delete(p.bySignerNonce, it.signerNonce)
		s := p.signers[it.signerNonce.key]
		if s.count--; s.count == 0 {
			delete(p.signers, it.signerNonce.key)
		}
	}
	if it.list != nil {
		it.list.remove(it)
	}
}
