package p2p

import (
	"encoding/binary"
	"testing"
	"testing/synctest"
	"time"
)

// A peer that reads all that is due keeps its link during the longest delay, and after its end.
func TestDelayDoesNotFillQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const (
			delay    = 10 * time.Second
			messages = 30_000 // one per millisecond, the first half with the delay
		)

		q := newQueue(VoteLink)
		received := uint32(0)
		for i := range uint32(messages) {
			m := message{kind: KindVote, payload: binary.BigEndian.AppendUint32(nil, i)}
			var fault Fault
			if i < messages/2 {
				m.isDelayed = true
				fault.Delay = delay
			}
			if !q.put(m, time.Now()) {
				t.Fatalf("the queue is full at message %d", i)
			}

			batch, _ := q.take(nil, func() Fault { return fault })
			for _, m := range batch {
				early := fault.Delay - time.Since(m.queuedAt)
				if got := binary.BigEndian.Uint32(m.payload); got != received || early > 0 {
					t.Fatalf("message %d came at position %d, %v early", got, received, early)
				}
				received++
			}
			time.Sleep(time.Millisecond)
		}

		if received != messages {
			t.Errorf("%d of %d messages were sent", received, messages)
		}
	})
}

func TestDelayedMessagesAreLimited(t *testing.T) {
	for _, size := range []int{0, 1 << 20} {
		q := newQueue(BulkLink)
		m := message{kind: KindRecords, payload: make([]byte, size), isDelayed: true}

		room := min(delayedLimit.messages, delayedLimit.bytes/m.size())
		for i := range room + 1 {
			if accepted := q.put(m, time.Now()); accepted != (i < room) {
				t.Fatalf("message %d of %d bytes: accepted is %v with room for %d", i, size, accepted, room)
			}
		}
	}
}
