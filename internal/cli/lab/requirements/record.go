package requirements

import (
	"time"
	"uuid"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// zeros is the account that can always pay.
var zeros = uuid.Nil().String()

// fate is what the assignment requires for a record.
type fate int

const (
	mustPack fate = iota
	mustDrop
	mayPack // the assignment allows both
)

// record is a record of the check, with what the server has done with it.
type record struct {
	dialogue.Record
	fate    fate
	subject string // the requirement that a wrong fate violates

	index    int // in the order of sending
	sentAt   time.Time
	exchange testreport.Exchange // of its merge
	hasTwin  bool                // another record is equal, so their items can be confused

	// seenAt is when the server first showed the record. It arrived between sentAt and then.
	seenAt time.Time
	// successor is the index of the first record that was sent after this one was seen in the pool.
	successor int
	// companions are the records that must leave the pool with this one, itself included.
	companions []*record

	inPool, inBlock dialogue.Item // as first seen there; nil: not yet
	block           int           // in the latest observation, counted from 0
	isPooled        bool          // in the latest observation

	isRejected bool // merge has responded with an error
	isReviewed bool // its fate is judged, so no further wait or finding concerns it
	wasLeft    bool // it was still in the pool then
}

func (r *record) isMint() bool { return r.Sender == zeros }

func (r *record) isPacked() bool { return r.inBlock != nil }

func (r *record) hasArrived() bool { return r.isPooled || r.isPacked() }

// isTaken reports whether the builder has packed or dropped a record that was in the pool.
func (r *record) isTaken() bool { return r.isPacked() || (r.inPool != nil && !r.isPooled) }

// bind requires records to leave the pool together.
func bind(records ...*record) {
	for _, r := range records {
		r.companions = records
	}
}

func filter(records []*record, keep func(*record) bool) (kept []*record) {
	for _, r := range records {
		if keep(r) {
			kept = append(kept, r)
		}
	}
	return kept
}

func every(records []*record, holds func(*record) bool) bool {
	return len(filter(records, holds)) == len(records)
}
