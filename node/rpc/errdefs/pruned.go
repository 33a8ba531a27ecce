package errdefs

import "errors"

// These errors describe the history that a node lacks. They name the height, so that the client API can tell
// "not yet" from "never" while backfill runs. They give no advice, which depends on the request: package rpc adds it.

// Missing identifies the block or draw that a request needs and the node does not store.
type Missing struct {
	Height uint64
	IsDraw bool // only the draw is missing: the node stores the block, but not its seed
}

type missingError struct {
	error
	missing Missing
}

func (e missingError) Unwrap() error { return e.error }

// Wrap attaches m to an error, for FindMissing. It changes neither the message nor the kind.
func (m Missing) Wrap(err error) error { return missingError{err, m} }

// FindMissing returns the Missing that Wrap has attached to err, or to an error that err wraps.
func FindMissing(err error) (m Missing, isFound bool) {
	e, isFound := errors.AsType[missingError](err)
	return e.missing, isFound
}

// PrunedBlock returns the error for a block below the earliest height that the node stores.
func PrunedBlock(height, earliest uint64) error {
	return Missing{Height: height}.Wrap(Pruned.Errorf("this node has pruned block %d: its oldest is block %d", height, earliest))
}

// PrunedDraw returns the error for the draw of a backfilled block without a seed.
func PrunedDraw(height uint64) error {
	return Missing{Height: height, IsDraw: true}.Wrap(Pruned.Errorf(
		"this node lacks the draw of block %d, because no peer has sent its seed", height))
}
