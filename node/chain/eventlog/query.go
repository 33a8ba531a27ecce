package eventlog

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// A page ends early when it reaches one of these limits.
const (
	// maxPageWeights limits the entries in its events of weights, so that its JSON stays below 2 MiB.
	maxPageWeights = 5000
	// maxPageWork limits its lookups in the store, which then take some tens of milliseconds. It is far above the
	// cost of finding one event, so that each page makes progress.
	maxPageWork = 10_000
)

// Head is the newest block that clients see.
type Head struct {
	Height  uint64
	Staking *staking.State // after the block; nil without staking
}

// Query returns a page of the events up to a head. It fails if the query names a height whose events are missing.
func (l *Log) Query(head Head, q message.EventQuery) (message.EventPage, error) {
	s := search{
		reader: reader{store: l.store},
		head:   head,
		filter: newFilter(q.EventFilter),
		newest: q.Newest,
		limit:  min(max(0, q.Limit), message.MaxEvents),
		events: []message.ChainEvent{},
	}
	s.limit = cmp.Or(s.limit, message.DefaultEvents)

	needed, err := l.setRange(&s, q)
	if err != nil {
		return message.EventPage{}, err
	}

	status, err := l.statusWith(head.Height, needed)
	if err != nil {
		return message.EventPage{}, err
	}
	s.low = max(s.low, positionOf(status.From, 0))
	s.run()

	// The page covers the heights that had their events during the whole search. Pruning or state sync may have
	// deleted events meanwhile, and a backfill may have added some below the searched range.
	after, err := l.statusWith(head.Height, needed)
	if err := cmp.Or(s.err, err); err != nil {
		return message.EventPage{}, err
	}
	if after.From > status.From {
		status = after
	}
	s.dropBelow(status.From)

	page := message.EventPage{Events: s.events, Index: status}
	if s.next != 0 {
		page.Next = encodeCursor(l.network, s.next)
	}
	return page, nil
}

// setRange sets the positions of a search. It returns the lowest height that the query names.
func (l *Log) setRange(s *search, q message.EventQuery) (needed uint64, err error) {
	to := min(cmp.Or(q.To, maxHeight), maxHeight)
	from := min(q.From, maxHeight)
	s.low = positionOf(from, 0)
	s.high = positionOf(min(to, s.head.Height), maxIndex)
	needed = cmp.Or(from, to)
	if q.Cursor == "" {
		return needed, nil
	}

	start, err := decodeCursor(l.network, q.Cursor)
	switch {
	case err != nil:
		return 0, err
	case start.height() > s.head.Height:
		return 0, errdefs.Unavailable.Errorf(
			"the cursor is at block %d, and this node has only reached block %d: try again, or use another node",
			start.height(), s.head.Height)
	case q.Newest:
		s.high = min(s.high, start)
		return min(needed, start.height()), nil
	}

	s.low = max(s.low, start)
	return s.low.height(), nil
}

// statusWith returns the status, or an error if the events begin above a height.
func (l *Log) statusWith(head, needed uint64) (message.IndexStatus, error) {
	status, err := l.Status(head)

	switch {
	case err != nil || needed >= status.From:
		return status, err
	case status.Building:
		return status, errdefs.Unavailable.Errorf(
			"this node is still deriving the events below block %d: try again, or use another node", status.From)
	}

	return status, errdefs.Pruned.Errorf("this node lacks the events of block %d: they begin with block %d", needed, status.From)
}

// search collects one page.
type search struct {
	reader
	head      Head
	filter    filter
	low, high position
	newest    bool
	limit     int

	events  []message.ChainEvent
	weights int      // in the events
	next    position // where the next page begins; 0: there is none
}

func (s *search) run() {
	if s.low > s.high {
		return
	}

	for id := range s.chunks(s.filter.terms(), s.low.chunk(), s.high.chunk(), s.newest) {
		c := s.chunk(id)

		order := slices.All(c.events)
		if s.newest {
			order = slices.Backward(c.events)
		}
		for i := range order {
			if p := id.position(i); s.low <= p && p <= s.high && !s.visit(p, c.time, &c.events[i]) {
				s.next = p
				return
			}
		}
	}
}

// visit adds an event if it matches. It reports false if the page ends before it.
func (s *search) visit(p position, time types.Time, e *staking.Event) bool {
	if s.work >= maxPageWork {
		return false
	}
	if !s.filter.allows(e) {
		return true
	}

	event := newChainEvent(p, time, e)
	if owner, isKeyed := s.filter.account.Key(); isKeyed && e.Kind == staking.EventSlash {
		event.Loss = e.Slash.Loss(s.delegationAt(p, owner, e.Validator, s.head))
		if event.Loss == 0 {
			return true
		}
	}

	s.weights += len(e.Weights)
	if len(s.events) == s.limit || s.weights > maxPageWeights {
		return false
	}

	s.events = append(s.events, event)
	return true
}

// dropBelow removes the results below a height, which may be incomplete.
func (s *search) dropBelow(height uint64) {
	s.events = slices.DeleteFunc(s.events, func(e message.ChainEvent) bool { return e.Height < height })

	switch {
	case s.next == 0 || s.next.height() >= height:
	case s.newest:
		s.next = 0
	default:
		s.next = positionOf(height, 0)
	}
}

func newChainEvent(p position, time types.Time, e *staking.Event) message.ChainEvent {
	out := message.ChainEvent{
		Height:    p.height(),
		Index:     p.index(),
		Time:      message.Timestamp(time),
		Kind:      message.EventKind(e.Kind),
		Reason:    message.EventReason(e.Reason),
		Validator: e.Validator,
		Name:      e.Name,
		Amount:    e.Amount,
		Due:       e.Due,
		Offense:   e.Offense,
	}

	if !e.Account.IsZero() {
		out.Account = types.KeyedAccount(e.Account)
	}
	if e.Percent > 0 || e.Kind == staking.EventCommission {
		out.Percent = new(e.Percent)
	}
	for _, w := range e.Weights {
		out.Weights = append(out.Weights, message.WeightChange(w))
	}

	return out
}
