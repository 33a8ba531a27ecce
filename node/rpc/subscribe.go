package rpc

import (
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// subscription is the arguments of op subscribe.
type subscription struct {
	topics  []message.Topic
	from    uint64        // 0: the next block
	account types.Account // zero: all
}

// needsStream reports whether the events of a topic are specific to the subscriber.
func (s subscription) needsStream(t message.Topic) bool {
	return t == message.TopicRecords || s.from > 0 && t != message.TopicPool
}

func runSubscribe(q *query) (any, error) {
	s := subscription{
		topics:  q.topics("topics"),
		from:    uint64(q.integer("from", 0, 1, int64(types.MaxAmount))),
		account: q.account("account"),
	}

	hasStream := slices.ContainsFunc(s.topics, s.needsStream)
	if s.from > 0 && !hasStream {
		q.fail("from", `needs the topic "blocks", "winners" or "records": the pool has no past`)
	}
	if s.account.Kind != types.NoAccount && !slices.Contains(s.topics, message.TopicRecords) {
		q.fail("account", `filters the topic "records" only: subscribe to that one`)
	}
	if q.err != nil {
		return nil, q.err
	}
	if !hasStream {
		return q.server.hub.subscribe(q.conn, s)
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
			c.startStream(t, s.account, height)
		default:
			h.subscribers[t][c] = true
		}

		if t == message.TopicPool {
			c.poolSize = nil
		}
	}

	return message.Topics{Topics: h.topicsOf(c), Height: height}, nil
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

	return message.Topics{Topics: h.topicsOf(q.conn), Height: h.height}, nil
}

// isSubscribed requires that the caller holds h.mu.
func (h *hub) isSubscribed(c *conn, t message.Topic) bool {
	return h.subscribers[t][c] || c.streams[t] != nil
}

// topicsOf requires that the caller holds h.mu.
func (h *hub) topicsOf(c *conn) []message.Topic {
	return slices.DeleteFunc(slices.Clone(allTopics), func(t message.Topic) bool { return !h.isSubscribed(c, t) })
}
