package blockbuilder

import (
	"errors"
	"iter"

	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/types"
)

// Limits limit the size of a block.
type Limits struct {
	Records int // 0 to types.MaxBlockRecords
	Bytes   int // size of the encoded records, 0 to types.MaxBlockBytes

	// Held transfers count as not valid yet. Other records are never held, because later ones could be dropped without them.
	Held map[types.Hash]bool
}

// Dropped is a record that cannot be in any block.
type Dropped struct {
	Record types.VerifiedRecord
	Err    error // a *types.FieldError
}

// Selection is the result of SelectRecords. Records that are neither selected nor dropped remain in
// the pool.
type Selection struct {
	Selected []types.VerifiedRecord // in block order
	Bytes    int                    // size of the selected records
	Dropped  []Dropped
}

// SelectRecords applies records in the given order until a limit is reached. The records of a signer must
// be sorted by nonce, as from pool.Ready. A rejected record is dropped, and later ones of its signer
// remain in the pool. A transfer without sufficient balance also remains if an earlier transfer to its
// sender is not valid yet. An example is a mint above the rate limit. Afterwards exec contains the
// selected records and can be finalized.
//
// A block won by a guest needs its reading. Reduce the limits by one record and
// types.MaxRecordBytes, and apply the reading afterwards, with the nonce from BlockExecution.Guest.
//
// An error means that exec cannot be used. No record is dropped then.
func SelectRecords(exec *ledger.BlockExecution, records iter.Seq[types.VerifiedRecord], limits Limits) (Selection, error) {
	var selection Selection
	funded := map[types.Account]bool{} // receivers of transfers that are not valid yet
	for rec := range records {
		size := len(rec.Record().Raw())
		if len(selection.Selected) >= limits.Records || selection.Bytes+size > limits.Bytes {
			break
		}

		r, err := rec.Record(), ledger.ErrNotYetValid
		if isHeld := r.Type == types.Transfer && limits.Held[r.ID()]; !isHeld {
			err = exec.Apply(rec)
		}

		var rejected *types.FieldError
		switch {
		case err == nil:
			selection.Selected = append(selection.Selected, rec)
			selection.Bytes += size
		case errors.Is(err, ledger.ErrNotYetValid), funded[r.Sender] && unpayable(exec, r):
			if r.Type == types.Transfer {
				funded[r.Receiver] = true
			}
		case errors.As(err, &rejected):
			selection.Dropped = append(selection.Dropped, Dropped{Record: rec, Err: err})
		default:
			return Selection{}, err
		}
	}
	return selection, nil
}

// unpayable reports whether the balance of the sender is too low for a transfer or a delegation.
func unpayable(exec *ledger.BlockExecution, r *types.Record) bool {
	return (r.Type == types.Transfer || r.Type == types.Delegate) && exec.Account(r.Sender).Balance < r.Amount
}
