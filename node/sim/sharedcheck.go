package sim

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/engine"
	"github.com/posnet/posnet/node/types"
)

// The receivers of a broadcast share its decoded records, or its vote or proposal. The stock node never modifies those. A changed
// rule that does would modify them for all nodes, and the run would show something that no real network does.
//
// So the simulator encodes each shared value again, and compares it with the original: once after its block, when no node uses it any
// more, and otherwise at the end of the run. A change replaces any other result, which may be its consequence.

// sharedCheckInterval is the time between two searches for the values whose block is committed.
const sharedCheckInterval = time.Second

// sharedValues are those that nodes may still use. They are in a slice, so that a seed always reports the same one.
type sharedValues struct {
	values    []sharedValue
	checkedAt time.Duration
}

type sharedValue interface {
	// findChange returns an error if a node has modified the value.
	findChange() error
	// isDone reports whether the chain is past the value.
	isDone(*reference) bool
}

func changedInPlace(value string) error {
	return fmt.Errorf("a node has modified the %s in place, but the simulated nodes share it: let your rule change a copy instead", value)
}

type sharedRecord struct {
	decoded *types.Record
	id      types.Hash // a rule can finalize the record again
}

func (r sharedRecord) findChange() error {
	if encodedAgain := new(*r.decoded).Finalize(); encodedAgain.ID() != r.id { // Raw would not do, because Data points into it
		return changedInPlace("record " + r.id.Short())
	}
	return nil
}

func (r sharedRecord) isDone(chain *reference) bool {
	_, isCommitted := chain.records[r.id]
	return isCommitted
}

// sharedMessage is a proposal, vote, candidate or pass.
type sharedMessage struct {
	decoded  types.SignedMessage
	original any // the sender's copy
}

func (m sharedMessage) findChange() error {
	if _, got := engine.EncodeMessage(m.decoded); !bytes.Equal(got, newRawMessage(m.original).bytes) {
		return changedInPlace(describe(m.original))
	}
	return nil
}

func (m sharedMessage) isDone(chain *reference) bool {
	height, _, _ := m.decoded.Signed()
	return height <= chain.height()
}

// add takes the value that the first receiver has decoded from a message.
func (s *sharedValues) add(decoded, original any) {
	switch decoded := decoded.(type) {
	case types.SignedMessage:
		s.values = append(s.values, sharedMessage{decoded, original})
	case []*types.Record:
		for _, r := range decoded {
			s.values = append(s.values, sharedRecord{r, r.ID()})
		}
	}
}

// findChange checks all values that are left.
func (s *sharedValues) findChange() error {
	for _, v := range s.values {
		if err := v.findChange(); err != nil {
			return err
		}
	}
	return nil
}

// forgetShared checks and removes the values that are done, if it is time for that. A changed one stays, and ends the run.
func (w *Simulation) forgetShared() {
	s := &w.shared
	if w.now-s.checkedAt < sharedCheckInterval {
		return
	}
	s.checkedAt = w.now

	s.values = slices.DeleteFunc(s.values, func(v sharedValue) bool {
		if !v.isDone(w.reference) {
			return false
		}

		err := v.findChange()
		w.failure = cmp.Or(w.failure, err)
		return err == nil
	})
}
