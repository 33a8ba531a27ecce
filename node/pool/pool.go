// Package pool holds the records that wait for a block. It is bounded and safe for
// concurrent use.
//
// As in the transaction pools of Ethereum clients, a record is either ready or
// queued. It is ready if the next block could include it as far as nonces go: it has
// no signer, or all lower nonces of its signer are committed or ready. It is queued if
// a lower nonce is missing. Blocks are built from ready records, builder rules count
// ready records, and queued records have a small room of their own.
package pool

import (
	"errors"
	"sync"
	"time"

	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

const (
	// MaxRecords is the number of ready records above which no more are accepted:
	// five blocks of the default maximum size. Each takes about 0.8 kB of memory.
	MaxRecords = 100_000
	// MaxBytes limits their encoded size to two blocks of types.MaxBlockBytes.
	MaxBytes = 2 * types.MaxBlockBytes
	// maxDataBytes limits the data of ready and queued records together to one full block. Otherwise
	// 4,000 records, which cost nothing, would leave no room for those without data.
	maxDataBytes = types.MaxBlockBytes
	// MaxQueued is the number of queued records above which the oldest are dropped.
	// Anybody can create them for free, so they get a tenth of the pool.
	MaxQueued = MaxRecords / 10
	// MaxQueuedBytes limits their encoded size in the same way.
	MaxQueuedBytes = MaxBytes / 10
	// MaxUnsigned is the number of records without a signature above which no more are
	// accepted. The network includes a limited number of them per second, so that they
	// would otherwise fill the pool.
	MaxUnsigned = MaxRecords / 10
	// ReservedForAuthority is how many records of the authority a full pool still accepts: room
	// for several changes of the stake of every validator.
	ReservedForAuthority = 10 * types.MaxValidators
	// MaxPerSigner is the number of records of one key, so that at least ten keys
	// share a full pool.
	MaxPerSigner = ledger.MaxNonceGap
	// QueueTimeout is how long a record may stay queued: longer than clients retry.
	QueueTimeout = 10 * time.Minute
)

var (
	// ErrDuplicate means that the record is in the pool.
	ErrDuplicate = errors.New("the record is already in the pool")
	// ErrFull means that the pool accepts no more records for now.
	ErrFull = errdefs.ResourceExhausted.Errorf("the pool is full: try again after the next block")
	// ErrUnsignedFull means that the pool accepts no more unsigned records for now.
	ErrUnsignedFull = errdefs.ResourceExhausted.Errorf("the pool has too many unsigned records: try again later")
	// ErrSignerFull means that the pool accepts no more records of this signer for now.
	ErrSignerFull = errdefs.ResourceExhausted.Errorf("the pool has too many records of this signer: try again after the next block")

	errDataFull = errdefs.ResourceExhausted.Errorf("the pool has too much data: try again after the next block")
)

// Pool contains the pending records of a node.
type Pool struct {
	authority    types.PublicKey
	accountNonce func(types.PublicKey) uint64
	changed      chan struct{}

	mu            sync.Mutex
	byID          map[types.Hash]*item
	bySignerNonce map[signerNonce]*item
	signers       map[types.PublicKey]*signerState
	ready         list
	queued        list
	dropped       dropLog
	dataBytes     int // of the records in byID
}

// signerNonce is a place in the records of one signer.
type signerNonce struct {
	key   types.PublicKey
	nonce uint64
}

// signerState describes the records of one key. Those with nonces from next to end-1 are
// ready, none has the nonce end, and the others are queued.
type signerState struct {
	accountNonce uint64 // the next nonce of its account
	pendingNonce uint64
	count        int // ready and queued
}

// New returns an empty pool. authority is the key that signs stake records. nonce
// returns the next nonce of a key's account; Add, AddAll and Resync call it, so their
// callers must keep the ledger from changing meanwhile.
func New(authority types.PublicKey, nonce func(types.PublicKey) uint64) *Pool {
	return &Pool{
		authority:     authority,
		accountNonce:  nonce,
		changed:       make(chan struct{}, 1),
		byID:          map[types.Hash]*item{},
		bySignerNonce: map[signerNonce]*item{},
		signers:       map[types.PublicKey]*signerState{},
		dropped:       dropLog{reasons: map[types.Hash]error{}},
	}
}

// Changed receives one value for any number of changes since the last one was
// received. It is for one reader.
func (p *Pool) Changed() <-chan struct{} { return p.changed }

func (p *Pool) notify() {
	select {
	case p.changed <- struct{}{}:
	default:
	}
}

// Stats are the figures that builder rules use. All but Queued are about ready records.
type Stats struct {
	Size   int
	Bytes  int        // encoded
	Oldest types.Time // arrival of the oldest; 0 if there is none
	Newest types.Time // arrival of the newest; 0 if there is none
	Guests int        // entries and leaves of guests
	Queued int        // records that wait for a lower nonce of their signer
}

// Stats returns the current figures in constant time.
func (p *Pool) Stats() Stats {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := Stats{Size: p.ready.count, Bytes: p.ready.bytes, Guests: p.ready.guests, Queued: p.queued.count}
	if p.ready.head != nil {
		s.Oldest, s.Newest = p.ready.head.arrival, p.ready.tail.arrival
	}
	return s
}

// HasValidatorRecords reports whether a stake or unjail record is ready.
func (p *Pool) HasValidatorRecords() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.ready.validators > 0
}

// Has reports whether the pool has a record.
func (p *Pool) Has(id types.Hash) bool {
	_, ok := p.Get(id)
	return ok
}

// Get returns a record, and whether the pool has it.
func (p *Pool) Get(id types.Hash) (types.VerifiedRecord, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if it := p.byID[id]; it != nil {
		return it.record, true
	}
	return types.VerifiedRecord{}, false
}

// Collect returns the records with these ids, in their order, and the ids that
// are missing; the place of a missing one holds the zero value.
func (p *Pool) Collect(ids []types.Hash) (records []types.VerifiedRecord, missing []types.Hash) {
	records = make([]types.VerifiedRecord, len(ids))
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, id := range ids {
		if it := p.byID[id]; it != nil {
			records[i] = it.record
		} else {
			missing = append(missing, id)
		}
	}
	return records, missing
}

// NextNonce returns the nonce that the next record of a signer should have, where
// next is that of its account: the first that no ready record uses.
func (p *Pool) NextNonce(key types.PublicKey, next uint64) uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s := p.signers[key]; s != nil {
		return max(next, s.pendingNonce)
	}
	return next
}

// QueuedOf returns the number of records of a signer that wait for a lower nonce.
func (p *Pool) QueuedOf(key types.PublicKey) int {
	p.mu.Lock()
	defer p.mu.Unlock()

	s := p.signers[key]
	if s == nil {
		return 0
	}
	ready := s.pendingNonce - s.accountNonce
	return s.count - int(ready)
}
