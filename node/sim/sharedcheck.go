package sim

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/engine"
	"github.com/posnet/posnet/node/types"
)

// The receivers of a broadcast share its decoded records, or its vote or proposal. The stock node never modifies those. A changed
// rule that does would modify them for all nodes, and the run would show something that no real network does.
//
// So the simulator encodes the shared values again, and compares them with their originals. It does so once in an interval, and
// before it reports any other failure, which may be a consequence. A value is forgotten after the first check that follows its block.

// sharedCheckInterval keeps the cost of a long queue of records small.
const sharedCheckInterval = time.Second

// sharedValues are those that nodes may still use. They are in slices, so that a seed always reports the same one.
type sharedValues struct {
	records  []*types.Record
	messages []sharedMessage

	// ids are those of records. Nodes repeat their gossip while a chain is halted, and most receivers keep the first copy.
	ids map[types.Hash]bool

	checkedAt time.Duration
}

// sharedMessage is a proposal, vote, candidate or pass.
type sharedMessage struct {
	decoded  types.SignedMessage
	original any // the sender's copy
}

// add takes the value that the first receiver has decoded from a message.
func (s *sharedValues) add(decoded, original any) {
	switch decoded := decoded.(type) {
	case types.SignedMessage:
		s.messages = append(s.messages, sharedMessage{decoded, original})
	case []*types.Record:
		for _, r := range decoded {
			if !s.ids[r.ID()] {
				s.ids[r.ID()] = true
				s.records = append(s.records, r)
			}
		}
	}
}

// findChange returns an error if a node has modified a value.
func (s *sharedValues) findChange() error {
	const format = "a node has modified %s in place, but the simulated nodes share it: let your rule change a copy instead"

	for _, r := range s.records {
		if encodedAgain := new(*r).Finalize(); encodedAgain.ID() != r.ID() { // Raw would not do, because Data points into it
			return fmt.Errorf(format, "the record "+r.ID().Short())
		}
	}

	for _, m := range s.messages {
		_, got := engine.EncodeMessage(m.decoded)
		if !bytes.Equal(got, newRawMessage(m.original).bytes) {
			return fmt.Errorf(format, "the "+describe(m.original))
		}
	}
	return nil
}

// checkShared makes the periodic check, if it is due.
func (w *Simulation) checkShared() {
	s := &w.shared
	if w.reference == nil || w.now-s.checkedAt < sharedCheckInterval {
		return
	}
	s.checkedAt = w.now

	if w.failure == nil {
		w.failure = s.findChange()
	}

	s.records = slices.DeleteFunc(s.records, func(r *types.Record) bool {
		_, isCommitted := w.reference.records[r.ID()]
		if isCommitted {
			delete(s.ids, r.ID())
		}
		return isCommitted
	})
	s.messages = slices.DeleteFunc(s.messages, func(m sharedMessage) bool {
		height, _, _ := m.decoded.Signed()
		return height <= w.reference.height()
	})
}
