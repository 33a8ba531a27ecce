// Package errdefs classifies errors of the node's parts. The client API maps each
// kind to a status, so that no other part has to know the protocol of the clients. Some errors also name the block that
// a node lacks, or the reason why it rejects a record.
package errdefs

import (
	"errors"
	"fmt"
)

// Kind is the class of an error.
type Kind uint8

const (
	// Internal is the kind of all errors that have no other: the node failed.
	Internal Kind = iota
	// NotFound means that what was requested does not exist, or not yet.
	NotFound
	// Pruned means that this node has deleted what was requested. Others may have it.
	Pruned
	// PermissionDenied means that the rules of the network forbid the request.
	PermissionDenied
	// ResourceExhausted means that a limit is reached: the client should retry later.
	ResourceExhausted
	// Unavailable means that the node cannot serve clients now: it starts, stops or is
	// catching up.
	Unavailable
)

// ErrStopping is the error of a node that stops or has failed.
var ErrStopping = Unavailable.Errorf("the node is stopping: try another node")

// ErrLineFull refuses records that the node could not pass on to its peers in time.
var ErrLineFull = ResourceExhausted.Errorf(
	"the line from this node to its peers is full: in a moment, it may accept the same records, and so may another node")

// Errorf returns an error of this kind. It formats like fmt.Errorf.
func (k Kind) Errorf(format string, args ...any) error { return k.Wrap(fmt.Errorf(format, args...)) }

// Wrap gives an error this kind. The message does not change.
func (k Kind) Wrap(err error) error { return &kindError{kind: k, error: err} }

// KindOf returns the outermost kind in the chain of an error.
func KindOf(err error) Kind {
	var e *kindError
	if errors.As(err, &e) {
		return e.kind
	}
	return Internal
}

type kindError struct {
	error
	kind Kind
}

// Unwrap returns the error without its kind.
func (e *kindError) Unwrap() error { return e.error }
