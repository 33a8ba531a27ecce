package poll

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/protocol/operations"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// A new operation or argument needs a request with a valid value, which the generated variants do not provide.
func TestSweepCoversTheAPI(t *testing.T) {
	record := (&types.Record{Type: types.Transfer, Amount: 1}).Finalize()
	s := sweepSubject{network: &message.Status{}, record: record, event: &message.ChainEvent{Name: "a"}, isFast: true}
	written := slices.Concat(
		s.blockRequests(), s.accountRequests(), s.networkRequests(), s.eventRequests(), s.orderRequests(), poolRequests(record, record))

	for _, op := range operations.All {
		if !slices.ContainsFunc(written, func(r request) bool { return r.op == op.Name }) {
			t.Errorf("no request has the operation %s", op.Name)
		}

		for _, arg := range op.ArgNames() {
			list := written
			sends := func(r request) bool {
				return r.op == op.Name && (r.args[arg] != nil || r.isOrder && arg == "challenge")
			}
			if arg == "minHeight" {
				list = s.requests()
				sends = func(r request) bool { return r.op == op.Name && r.checksWait }
			}

			if !slices.ContainsFunc(list, sends) {
				t.Errorf("no request of %s has the argument %s", op.Name, arg)
			}
		}
	}
}
