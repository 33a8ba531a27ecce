package convergetest

import (
	"maps"

	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// recordPool has the records of the authority. All nodes that run share it. As in a node, a rejected record leaves its
// nonce unused, and later ones wait for it.
type recordPool struct {
	nonce   uint64 // of the next record in a block
	waiting map[uint64]pooledRecord
	results map[types.Hash]message.Record
}

type pooledRecord struct {
	*types.Record
	decision decision
	arrival  second
}

func newRecordPool() recordPool {
	return recordPool{waiting: map[uint64]pooledRecord{}, results: map[types.Hash]message.Record{}}
}

func (p *recordPool) pendingNonce() uint64 {
	nonce := p.nonce
	for p.waiting[nonce].Record != nil {
		nonce++
	}

	return nonce
}

func (p *recordPool) add(records []*types.Record, d decision, now second) error {
	for _, r := range records {
		if other := p.waiting[r.Nonce]; r.Nonce < p.nonce || other.Record != nil && other.ID() != r.ID() {
			return message.Errorf(message.StatusBadRequest, "the nonce %d is taken", r.Nonce)
		}
	}

	for _, r := range records {
		p.waiting[r.Nonce] = pooledRecord{Record: r, decision: d, arrival: now}
	}

	return nil
}

func (p *recordPool) find(id types.Hash) (message.Record, error) {
	for _, r := range p.waiting {
		if r.ID() == id {
			return message.Record{State: message.Pooled}, nil
		}
	}
	if result, ok := p.results[id]; ok {
		return result, nil
	}

	return message.Record{}, message.Errorf(message.StatusNotFound, "the record is unknown")
}

// next returns the record that a block can include, and whether there is one.
func (p *recordPool) next() (pooledRecord, bool) {
	r, ok := p.waiting[p.nonce]

	return r, ok
}

// finish removes the next record. err is why the chain has rejected it.
func (p *recordPool) finish(err error) {
	id := p.waiting[p.nonce].ID()
	delete(p.waiting, p.nonce)
	if err != nil {
		p.results[id] = message.Record{State: message.Dropped, Reason: err.Error()}
		return
	}

	p.results[id] = message.Record{State: message.Committed}
	p.nonce++
}

// expire drops the records that have waited for a missing nonce for too long.
func (p *recordPool) expire(now second) {
	pending := p.pendingNonce()
	maps.DeleteFunc(p.waiting, func(nonce uint64, r pooledRecord) bool {
		return nonce > pending && now.time().Sub(r.arrival.time()) > pool.QueueTimeout
	})
}
