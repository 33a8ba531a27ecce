// Package pruned defines the errors for old blocks and draws that a node does not store.
//
// Each error carries the missing height. The client API uses it to check whether backfill will fetch that height, and
// then asks the client to retry. The messages contain no advice, because that depends on the request: package rpc adds it.
package pruned

import (
	"errors"

	"github.com/posnet/posnet/node/errdefs"
)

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

// Wrap attaches m to an error, for Find. It changes neither the message nor the errdefs kind.
func (m Missing) Wrap(err error) error { return missingError{err, m} }

// Find returns the Missing that Wrap has attached to err, or to an error that err wraps.
func Find(err error) (m Missing, isFound bool) {
	e, isFound := errors.AsType[missingError](err)
	return e.missing, isFound
}

// Block returns the error for a block below the earliest height that the node stores.
func Block(height, earliest uint64) error {
	return Missing{Height: height}.Wrap(errdefs.Pruned.Errorf("this node has pruned block %d: its oldest is block %d", height, earliest))
}

// Draw returns the error for the draw of a backfilled block without a seed.
func Draw(height uint64) error {
	return Missing{Height: height, IsDraw: true}.Wrap(errdefs.Pruned.Errorf(
		"this node lacks the draw of block %d, because no peer has sent its seed", height))
}
