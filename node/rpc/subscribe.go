package rpc

import (
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// subscription is the arguments of op subscribe.
type subscription struct {
	topics []message.Topic
	from   uint64              // 0: the next block
	filter message.EventFilter // its account also filters records
}

// needsStream reports whether the events of a topic are specific to the subscriber.
func (s subscription) needsStream(t message.Topic) bool {
	return t == message.TopicRecords || t == message.TopicEvents || s.from > 0 && t != message.TopicPool
}

func readSubscription(q *query) (subscription, error) {
	s := subscription{
		topics: q.topics("topics"),
		from:   uint64(q.integer("from")),
		filter: q.eventFilter(),
	}
	hasEvents := slices.Contains(s.topics, message.TopicEvents)

	if s.from > 0 && !slices.ContainsFunc(s.topics, s.needsStream) {
		q.fail("from", `needs the topic "blocks", "winners", "records" or "events": the pool has no past`)
	}
	if s.filter.Account.Kind != types.NoAccount && !hasEvents && !slices.Contains(s.topics, message.TopicRecords) {
		q.fail("account", `filters the topics "records" and "events" only: subscribe to one of them`)
	}
	for _, name := range []string{"validator", "kinds"} {
		if q.values[name] != nil && !hasEvents {
			q.fail(name, `filters the topic "events" only: subscribe to that one`)
		}
	}

	return s, q.err
}

func runSubscribe(q *query) (any, error) {
	s, err := readSubscription(q)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(s.topics, s.needsStream) {
		return q.server.hub.subscribe(q.conn, s)
	}

	// The events are first: backfill does not bring them, so the client must not wait for their blocks.
	var index *message.IndexStatus
	if slices.Contains(s.topics, message.TopicEvents) {
		first, err := q.server.backend.Events(q.ctx, message.EventQuery{From: s.from, Limit: 1})
		if err != nil {
			return nil, err
		}
		index = &first.Index
	}

	if s.from > 0 {
		if err := checkNotPruned(q.server.backend, s.from); err != nil {
			return nil, err
		}
	}
	status, err := q.server.backend.Status(q.ctx)
	if err != nil {
		return nil, err
	}

	out, err := q.server.hub.subscribe(q.conn, s)
	out.NetworkID = status.NetworkID
	out.Reverts = q.server.options.Reverts
	out.Index = index

	return out, err
}

// subscribe adds all topics of a subscription, or none.
func (h *hub) subscribe(c *conn, s subscription) (message.Topics, error) {
	h.mu.Lock()
	defer h.mu.Unlock()

	for _, t := range s.topics {
		if s.needsStream(t) && h.isSubscribed(c, t) {
			return message.Topics{}, badRequest(
				"The connection has already subscribed to %q: unsubscribe first, or use another connection", t)
		}
	}

	h.publishBlocks() // the new subscriber receives those above h.height
	height := h.height
	if s.from > 0 {
		height = s.from - 1
	}

	for _, t := range s.topics {
		switch {
		case h.isSubscribed(c, t):
		case s.needsStream(t):
			c.startStream(t, s.filter, height)
		default:
			h.subscribers[t][c] = true
		}

		if t == message.TopicPool {
			c.poolSize = nil
			h.wakePoolWatcher()
		}
	}

	return message.Topics{Topics: h.topicsOf(c), Height: height, Head: h.height}, nil
}

func runUnsubscribe(q *query) (any, error) {
	topics := q.topics("topics")
	if q.err != nil {
		return nil, q.err
	}

	h := q.server.hub
	h.mu.Lock()
	defer h.mu.Unlock()

	h.publishBlocks()
	for _, t := range topics {
		delete(h.subscribers[t], q.conn)
		q.conn.stopStream(t)
	}

	return message.Topics{Topics: h.topicsOf(q.conn), Height: h.height, Head: h.height}, nil
}

// isSubscribed requires that the caller holds h.mu.
func (h *hub) isSubscribed(c *conn, t message.Topic) bool {
	return h.subscribers[t][c] || c.streams[t] != nil
}

// topicsOf requires that the caller holds h.mu.
func (h *hub) topicsOf(c *conn) []message.Topic {
	return slices.DeleteFunc(slices.Clone(allTopics), func(t message.Topic) bool { return !h.isSubscribed(c, t) })
}
