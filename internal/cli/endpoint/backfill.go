package endpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/node/rpc/message"
)

// backfillTimeout is how long a command waits for blocks that its node is fetching. It is the default timeout of the clients.
const backfillTimeout = time.Minute

// IsBackfilling reports whether a node is still fetching the old blocks that a request needs.
func IsBackfilling(err error) bool {
	response, ok := errors.AsType[*client.Error](err)
	return ok && response.Reason == message.ReasonBackfilling
}

// WithTimeout returns a read that fails after RequestTimeout.
func (read Read[T]) WithTimeout() Read[T] {
	return func(ctx context.Context, c *Connection) (T, error) {
		ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
		defer cancel()

		return read(ctx, c)
	}
}

// Await is for a read that can need old blocks. While the connected node is fetching those, it tries the other known nodes,
// and else waits with a note. A search by id or hash does not wait, because the chain may have no match.
func (read Read[T]) Await(ctx context.Context, c *Connection, notes io.Writer) (T, error) {
	deadline := time.Now().Add(backfillTimeout)

	for isNoted := false; ; isNoted = true {
		value, err := read(ctx, c)

		mayBeInGap := isNotFound(err) && c.Node.Backfill.IsActive()
		if IsBackfilling(err) || mayBeInGap {
			if found, isFound := read.tryOthers(ctx, c); isFound {
				return found, nil
			}
		}
		if !IsBackfilling(err) || time.Now().After(deadline) {
			return value, err
		}

		if !isNoted {
			note := fmt.Sprintf("waiting: node %s is still fetching old blocks from its peers", c.Node.Name)
			fmt.Fprintln(notes, printable.Line(note, maxNoteBytes))
		}
		if !pause.For(ctx, RetryDelay) {
			return value, err
		}
	}
}

// tryOthers ignores the errors of the other nodes: one that has pruned a block must not end the wait.
func (read Read[T]) tryOthers(ctx context.Context, c *Connection) (value T, isFound bool) {
	isFound = c.dialer.TryOthers(ctx, c.URLs, c.URL, client.Options{}, func(n *failover.Node[*client.Client]) bool {
		if n.Status.NetworkID != c.Node.NetworkID {
			return false
		}

		other := *c
		other.Client, other.URL, other.Node = n.Client, n.URL, n.Status

		var err error
		value, err = read(ctx, &other)
		return err == nil
	})
	return value, isFound
}

func isNotFound(err error) bool {
	rejection, ok := errors.AsType[*client.Error](err)
	return ok && rejection.Status == message.StatusNotFound
}
