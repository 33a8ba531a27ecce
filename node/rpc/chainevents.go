package rpc

import (
	"context"
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func runEvents(q *query) (any, error) {
	query := message.EventQuery{EventFilter: q.eventFilter(), Newest: q.boolean("newest", false)}
	from := q.integer("from")
	query.From = uint64(from)
	query.To = uint64(q.integerIn("to", 0, max(1, from), int64(types.MaxAmount)))
	query.Limit = int(q.integer("limit"))
	q.text("cursor", func(text []byte) error {
		query.Cursor = string(text)
		return nil
	})
	if q.err != nil {
		return nil, q.err
	}

	// With a filter, even a short page can need many lookups.
	if err := q.acquireSlot(q.server.listSlots, query.Limit); err != nil {
		return nil, err
	}

	return q.server.backend.Events(q.ctx, query)
}

// eventFilter reads the arguments account, validator and kinds.
func (a *arguments) eventFilter() message.EventFilter {
	f := message.EventFilter{Account: a.account("account")}

	a.text("validator", func(text []byte) error {
		f.Validator = string(text)
		return nil
	})
	isKey := new(types.PublicKey).UnmarshalText([]byte(f.Validator)) == nil
	if a.values["validator"] != nil && !isKey && types.CheckName(f.Validator) != nil {
		a.fail("validator", "is %s: it must be a name, or a key of 64 hex digits", quote(f.Validator))
	}

	if a.values["kinds"] != nil {
		// A stream keeps its filter, so the list must not retain repetitions.
		kinds := choices(a, "kinds", message.EventKinds())
		isOmitted := func(kind message.EventKind) bool { return !slices.Contains(kinds, kind) }
		f.Kinds = slices.DeleteFunc(message.EventKinds(), isOmitted)
	}

	return f
}

// eventStream is the position of a subscriber within the events of the chain.
type eventStream struct {
	filter     message.EventFilter
	cursor     string // of the next frame of the current block; empty at its beginning
	quietUntil uint64 // no event above the current block matches up to this height
}

// next returns the next frame of a block.
func (e *eventStream) next(ctx context.Context, server *Server, height uint64) (*message.BlockEvents, error) {
	frame := &message.BlockEvents{Height: height, Events: []message.ChainEvent{}}
	if height <= e.quietUntil {
		return frame, nil
	}

	query := message.EventQuery{EventFilter: e.filter, From: height, To: height, Limit: message.MaxEvents}
	query.Cursor = e.cursor

	page, err := server.backend.Events(ctx, query)
	if err != nil {
		return nil, err
	}

	e.cursor = page.Next
	frame.Events = page.Events
	frame.More = page.Next != ""
	if len(page.Events) > 0 || frame.More || height == page.Index.Head {
		return frame, nil
	}

	return frame, e.skipQuietBlocks(ctx, server, height+1)
}

// skipQuietBlocks looks ahead, so that a subscriber that catches up does not cost a query for each block.
func (e *eventStream) skipQuietBlocks(ctx context.Context, server *Server, from uint64) error {
	query := message.EventQuery{EventFilter: e.filter, From: from, To: from + maxSilentBlocks, Limit: 1}
	page, err := server.backend.Events(ctx, query)

	switch {
	case err != nil:
	case len(page.Events) > 0:
		e.quietUntil = page.Events[0].Height - 1
	case page.Next == "":
		e.quietUntil = min(query.To, page.Index.Head)
	}

	return err
}
