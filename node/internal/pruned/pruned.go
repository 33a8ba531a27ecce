// Package pruned has the errors for what a node lacks of its history. They name the height, so that the client API can tell
// "not yet" from "never" while backfill runs. They give no advice, which depends on the request: package rpc adds it.
package pruned

import (
	"errors"

	"github.com/posnet/posnet/node/errdefs"
)

// Missing is what a request has needed.
type Missing struct {
	Height uint64
	IsDraw bool // the node has the block, but not its seed
}

type missingError struct {
	error
	missing Missing
}

func (e missingError) Unwrap() error { return e.error }

// Wrap adds to an error what was missing. Its message and its kind stay.
func (m Missing) Wrap(err error) error { return missingError{err, m} }

// Find returns what was missing, if an error says so.
func Find(err error) (m Missing, isFound bool) {
	e, isFound := errors.AsType[missingError](err)
	return e.missing, isFound
}

// Block returns the error for a block below the earliest one.
func Block(height, earliest uint64) error {
	return Missing{Height: height}.Wrap(errdefs.Pruned.Errorf("this node has pruned block %d: its oldest is block %d", height, earliest))
}

// Draw returns the error for the draw of a backfilled block without a seed.
func Draw(height uint64) error {
	return Missing{Height: height, IsDraw: true}.Wrap(errdefs.Pruned.Errorf(
		"this node lacks the draw of block %d, because no peer has sent its seed", height))
}
