package inspect_test

import (
	"context"
	"io"
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/polltest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// recordNode gives the same responses about all records.
type recordNode struct {
	*polltest.Node
	known   message.Record
	err     error
	refusal string
}

func (n recordNode) Record(context.Context, types.Hash) (message.Record, error) {
	return n.known, n.err
}

func (n recordNode) SubmitRecord(context.Context, *types.Record) string { return n.refusal }

func TestRecordIsSubmittedUntilItsStateIsFinal(t *testing.T) {
	record := (&types.Record{Type: types.Transfer, Amount: 1}).Finalize()
	committed := message.Record{State: message.Committed}

	for name, tt := range map[string]struct {
		head   recordNode
		state  message.RecordState // empty: it is not final
		reason string
	}{
		"unknown":         {head: recordNode{err: message.Errorf(message.StatusNotFound, "unknown")}},
		"in the pool":     {head: recordNode{known: message.Record{State: message.Pooled}}},
		"broken response": {head: recordNode{known: committed, err: io.ErrUnexpectedEOF}},
		"committed":       {recordNode{known: committed, refusal: "its nonce is used"}, message.Committed, ""},
		"dropped":         {recordNode{known: message.Record{State: message.Dropped, Reason: "overdraft"}}, message.Dropped, "overdraft"},
		"refused":         {recordNode{refusal: "forged"}, message.Dropped, "forged"},
	} {
		s := withHead(func(base *polltest.Node) poll.Client {
			tt.head.Node = base
			return tt.head
		})
		s.Nodes["v3"].Err = io.EOF

		var want message.RecordStatus
		receivers := []string{"v0", "v2"} // the other nodes that respond
		if tt.state != "" {
			want = message.RecordStatus{ID: record.ID(), State: tt.state, Reason: tt.reason}
			receivers = nil
		}

		if got := s.ledger(nettest.LedgerOrders{Record: record}).Record; got != want || !slices.Equal(s.broadcastTo, receivers) {
			t.Errorf("%s: got %+v and a broadcast to %v, want %+v and %v", name, got, s.broadcastTo, want, receivers)
		}
	}
}

func TestLedgerIsEmptyIfNoNodeResponds(t *testing.T) {
	s := newScript(5)
	s.ChangeAll(func(n *polltest.Node) { n.Err = io.EOF })

	if l := s.ledger(nettest.LedgerOrders{Blocks: 1, Staking: true}); !reflect.DeepEqual(l, nettest.Ledger{}) {
		t.Errorf("got %+v", l)
	}
}
