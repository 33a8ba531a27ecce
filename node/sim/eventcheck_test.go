package sim

import (
	"context"
	"reflect"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// eventFilters selects all events, and those of a client and a validator with their losses.
func (w *Simulation) eventFilters() []message.EventFilter {
	filters := []message.EventFilter{{}}
	if w.pools() != nil {
		filters = append(filters, message.EventFilter{Account: types.KeyedAccount(w.Keys[len(w.Keys)-1])})
	}
	if w.pools() != nil && len(w.clients) > 0 {
		filters = append(filters, message.EventFilter{Account: w.clients[0].account})
	}

	return filters
}

// checkEvents checks that the node has events for exactly its executed blocks, and the same as all nodes had before.
func (p *engineProcess) checkEvents() {
	if p.w.chainEvents == nil {
		p.w.chainEvents = map[eventQuery][]message.ChainEvent{}
	}

	for i, filter := range p.w.eventFilters() {
		events, index, err := p.readEvents(filter)
		if earliest := p.firstExecutedHeight(); err != nil || index.From != earliest || index.Head != p.head {
			p.w.fail("%s has executed the blocks %d to %d, and the events of %+v: %v", p.name, earliest, p.head, index, err)
			return
		}

		for height := index.From; height <= index.Head; height++ {
			query := eventQuery{i, height}
			if want, known := p.w.chainEvents[query]; known && !reflect.DeepEqual(events[height], want) {
				p.w.fail("%s reports the events %+v for block %d, want %+v", p.name, events[height], height, want)
			}
			p.w.chainEvents[query] = events[height]
		}
	}
}

func (p *engineProcess) readEvents(
	f message.EventFilter,
) (map[uint64][]message.ChainEvent, message.IndexStatus, error) {
	byHeight := map[uint64][]message.ChainEvent{}

	for q := (message.EventQuery{EventFilter: f}); ; {
		page, err := p.engine.Backend().Events(context.Background(), q)
		for _, e := range page.Events {
			byHeight[e.Height] = append(byHeight[e.Height], e)
		}

		if q.Cursor = page.Next; err != nil || q.Cursor == "" {
			return byHeight, page.Index, err
		}
	}
}
