package inspect

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

// An entry is an event, or one of its changes of weights.
const (
	// maxPageEntries fit the operator's limit of a response.
	maxPageEntries = 600
	// maxEventEntries and maxEventPages limit the memory and the requests of one poll. Older blocks lack their events.
	maxEventEntries, maxEventPages = 5000, 50
)

// readEvents adds the events to consecutive blocks, as far as a node has them. It is no error if the node lacks
// them, for example because it has just pruned the blocks.
func readEvents(ctx context.Context, c poll.Client, blocks []nettest.Block, validators int) error {
	q := message.EventQuery{
		From: blocks[0].Height, To: blocks[len(blocks)-1].Height, Newest: true,
		Limit: max(1, maxPageEntries/(1+validators)), // each event can change all weights
	}

	var events []message.ChainEvent
	complete := q.To + 1 // the lowest height whose events have all been read
	for pages, entries := 0, 0; pages < maxEventPages && entries < maxEventEntries; pages++ {
		page, err := c.Events(ctx, q)
		if isNotFound(err) {
			break
		}
		if err != nil {
			return err
		}

		for _, e := range page.Events {
			if e.Height < q.From || e.Height >= complete || !hasValidNames(e) {
				return fmt.Errorf("%w: an event of height %d", errInvalidResponse, e.Height)
			}
			complete = e.Height + 1
			entries += 1 + len(e.Weights)
		}
		events = append(events, page.Events...)

		if q.Cursor = page.Next; q.Cursor == "" {
			complete = q.From
			break
		}
	}

	for i := complete - q.From; i < uint64(len(blocks)); i++ {
		blocks[i].HasEvents = true
	}
	for _, e := range slices.Backward(events) {
		if b := &blocks[e.Height-q.From]; b.HasEvents {
			b.Events = append(b.Events, e)
		}
	}

	return nil
}

func hasValidNames(e message.ChainEvent) bool {
	isInvalid := func(w message.WeightChange) bool { return !areNames(w.Name) }

	return areNames(string(e.Kind), string(e.Reason), e.Name) && !slices.ContainsFunc(e.Weights, isInvalid)
}
