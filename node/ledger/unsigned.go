package ledger

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"iter"
	"time"

	"github.com/RaduBerinde/btreemap"

	"github.com/posnet/posnet/node/types"
)

// Replay protection of unsigned records. They have no nonce, so the state keeps the id of each
// one until its t is too old for any later block. This works because header times never
// decrease.
const (
	// UnsignedMaxAge is the maximum age of t relative to the header time of the block. A record
	// that waits longer expires. The state keeps ids for this long.
	UnsignedMaxAge = 2 * time.Hour
	// UnsignedMaxLead is how far t may be ahead of the header time of the block. It
	// tolerates differences between the clocks of client and proposer.
	UnsignedMaxLead = 10 * time.Second
)

// unsignedID identifies an accepted unsigned record.
type unsignedID struct {
	time types.Time // the record's t; 0 if ids do not expire
	id   types.Hash
}

// unsignedIDs is a set in the order in which ids are deleted: by t, then by id.
//
// With the generic type instead of this interface, each package that uses a State would compile the tree again.
type unsignedIDs interface {
	Len() int
	Has(unsignedID) bool
	ReplaceOrInsert(unsignedID, struct{}) (unsignedID, struct{}, bool)
	Delete(unsignedID) (unsignedID, struct{}, bool)
	Ascend(btreemap.LowerBound[unsignedID], btreemap.UpperBound[unsignedID]) iter.Seq2[unsignedID, struct{}]
}

func newUnsignedIDs() unsignedIDs {
	const degree = 32 // nodes of 2.5 kB at most
	return btreemap.New[unsignedID, struct{}](degree, func(a, b unsignedID) int {
		return cmp.Or(cmp.Compare(a.time, b.time), bytes.Compare(a.id[:], b.id[:]))
	})
}

// unsignedKeyBytes is the size of an encoded unsignedID.
const unsignedKeyBytes = 8 + 32

func decodeUnsigned(raw []byte) unsignedID {
	return unsignedID{types.Time(binary.BigEndian.Uint64(raw)), types.Hash(raw[8:])}
}

func newUnsignedID(r *types.Record) unsignedID { return unsignedID{r.Time, r.ID()} }

// replayID returns the id under which the state remembers a record.
func (s *State) replayID(r *types.Record) unsignedID {
	if !s.rules.unsignedExpire {
		return unsignedID{id: r.ID()}
	}

	return newUnsignedID(r)
}

// HasUnsigned reports whether a block has included an unsigned record, even if that block is pruned. The state forgets
// the record when it has expired.
func (s *State) HasUnsigned(r *types.Record) bool { return s.appliedUnsigned.Has(s.replayID(r)) }

// unsignedRate counts the unsigned records of all blocks whose header time is in the same second.
type unsignedRate struct {
	time  types.Time // of the newest header
	count uint32     // unsigned records of all blocks in the same second, up to this one
}

// at returns the count for a block with header time t.
func (r unsignedRate) at(t types.Time) unsignedRate {
	if t/types.Time(time.Second) != r.time/types.Time(time.Second) {
		r.count = 0
	}
	r.time = t
	return r
}

// Errors for unsigned records that can become valid at a later header time.
var (
	errFutureTime = fmt.Errorf("t is more than %v ahead of the block time: %w", UnsignedMaxLead, ErrNotYetValid)
	errRateLimit  = fmt.Errorf("the network's limit of unsigned records per second is reached: %w", ErrNotYetValid)
)

// checkTime compares t of an unsigned record with the header time of a block and with the start of
// the network. Unsigned records do not name their network: those of the network that this one was
// forked from are older than the genesis.
func (s *State) checkTime(r *types.Record, block types.Time) error {
	if !s.rules.unsignedExpire {
		return nil
	}

	switch age := block.Sub(r.Time); {
	case r.Time < s.start:
		return reject("t", "is %s: this network started at %s and accepts no older unsigned records, send a new one", r.Time, s.start)
	case age > UnsignedMaxAge:
		return reject("t", "is %s: unsigned records expire after %v, send a new one", r.Time, UnsignedMaxAge)
	case age < -UnsignedMaxLead:
		return errFutureTime
	}
	return nil
}

// checkUnsigned checks the replay protection and rate limit of an unsigned record.
func (e *BlockExecution) checkUnsigned(r *types.Record) error {
	if !e.state.params.OpenAccounts && !r.IsMint() {
		field := "sender"
		if r.Type == types.Reading {
			field = "author"
		}
		return openAccountError(field, r.Sender)
	}
	// The rate limit comes first because it is cheap and the pool can contain thousands of
	// records. It is 0 if no rule allows unsigned records, and in protocol version 0.
	if limit := e.state.params.MaxUnsignedPerSecond; limit > 0 && e.rate.count >= limit {
		return errRateLimit
	}
	if err := e.state.checkTime(r, e.rate.time); err != nil {
		return err
	}
	id := e.state.replayID(r)
	if _, inBlock := e.unsigned[id]; inBlock || e.state.appliedUnsigned.Has(id) {
		return reject("t", "is %s: the same record was already accepted, send a copy with a different t", r.Time)
	}
	return nil
}

// expiredIDs returns the ids that a block deletes, in order. The limit of twice the number that a
// block can add bounds the work per block and still reduces a backlog.
func (e *BlockExecution) expiredIDs() []unsignedID {
	if !e.state.rules.unsignedExpire {
		return nil
	}

	var list []unsignedID
	limit := 2 * int(e.state.params.MaxUnsignedPerSecond)
	end := unsignedID{time: e.rate.time.Add(-UnsignedMaxAge)}
	for id := range e.state.appliedUnsigned.Ascend(btreemap.Min[unsignedID](), btreemap.LT(end)) {
		if len(list) == limit {
			break
		}
		list = append(list, id)
	}
	return list
}

// commitUnsigned deletes expired ids and adds those of the block.
func (s *State) commitUnsigned(c *changeBuffer, expired, added []unsignedID) {
	for _, id := range expired {
		c.addUnsigned(s.rules, id, true)
		s.appliedUnsigned.Delete(id)
	}
	for _, id := range added {
		c.addUnsigned(s.rules, id, false)
		s.appliedUnsigned.ReplaceOrInsert(id, struct{}{})
	}
}
