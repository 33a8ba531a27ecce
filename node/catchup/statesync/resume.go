package statesync

import (
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/validation"
)

// The client stores the changes of the validator set as soon as it has verified them. The next session continues after
// them, also after a restart. Each stored change must follow from the one before it, because the node serves them as
// a proof. Block sync or another peer can put a change between two stored ones: see unprovenChanges.

// unprovenChanges returns the deletions of the stored changes after a tracker, up to the first one that it accepts.
// There are none, unless a peer has omitted changes that it should have kept.
func unprovenChanges(db store.Store, tracker validation.ValidatorTracker) ([]store.Change, error) {
	var deletions []store.Change

	for from := tracker.NextHeight(); ; {
		changes, err := blockmeta.LoadValidatorSetChanges(db, from, 1)
		if err != nil || len(changes) == 0 {
			return deletions, err
		}

		c := changes[0]
		if isProven := tracker.Advance(c.Header, c.Certificate, c.Validators) == nil; isProven {
			return deletions, nil
		}
		deletions = append(deletions, store.Change{Key: blockmeta.ValidatorSetChangeKey(c.Header.Height)})
		from = c.Header.Height + 1
	}
}
