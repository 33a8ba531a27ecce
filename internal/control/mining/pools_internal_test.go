package mining

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/limitstest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func transfers(count int) (records []*types.Record) {
	payer := client.NewAccount(types.NewPrivateKey(types.Hash{3}), types.Hash{1}, 0)
	for range count {
		records = append(records, payer.Transfer(client.AccountOf("shop"), 1))
	}

	return records
}

// observe returns what a poll of the network would see.
func (n *fakeNetwork) observe() (seen observation) {
	for i, node := range n.nodes {
		seen = append(seen, observedNode{Node: n.view.Nodes[i], status: &node.status})
	}

	return seen
}

func (f *fakeNode) wantMerged(t *testing.T, records ...*types.Record) {
	t.Helper()

	if !slices.EqualFunc(f.merged, records, func(id types.Hash, r *types.Record) bool { return id == r.ID() }) {
		t.Errorf("%s has received the records %v, want %d others", namesOf([]types.PublicKey{f.status.Key}), f.merged, len(records))
	}
}

func TestEachNodeGetsTheRecordsThatItLacks(t *testing.T) {
	withNetwork(t, []uint64{0, 0, 0, 0}, func(t *testing.T, n *fakeNetwork) {
		r := transfers(3)
		n.nodes[0].setPool(r[0], r[1])
		n.nodes[1].setPool(r[1], r[2])
		n.nodes[1].status.PoolSize = 1
		n.nodes[1].status.PoolQueued = 1
		n.nodes[2].setPool(r[0])
		n.nodes[2].isDown = true // since the poll

		sharePools(t.Context(), n.observe())

		n.nodes[0].wantMerged(t, r[2])
		n.nodes[1].wantMerged(t, r[0])
		n.nodes[3].wantMerged(t, r...)
		if len(n.writes) != 5 {
			t.Errorf("there were %d requests, want one for each record", len(n.writes))
		}
	})
}

// In each case, a has a record that b lacks.
func TestRecordsDoNotBypassFaults(t *testing.T) {
	type status = message.Status
	cutOff := &message.Halt{Reason: message.HaltCutOff}

	for name, tt := range map[string]struct {
		a, b     status
		isShared bool
	}{
		"no fault": {isShared: true},
		"a delay":  {a: status{Faults: linkFaults(delayed("b"))}, isShared: true},
		"faults of other links": {
			a: status{Faults: linkFaults(cut("c"))}, b: status{Faults: linkFaults(disconnected("c"))}, isShared: true,
		},
		"b sends nothing to a":    {b: status{Faults: linkFaults(cut("a"))}, isShared: true},
		"a sends nothing to b":    {a: status{Faults: linkFaults(delayed("c"), cut("b"))}},
		"a has disconnected b":    {a: status{Faults: linkFaults(disconnected("b"))}},
		"b has disconnected a":    {b: status{Faults: linkFaults(disconnected("a"))}},
		"the sender is cut off":   {a: status{Halt: cutOff}},
		"the receiver is cut off": {b: status{Halt: cutOff}},

		"the sender stores no blocks":     {a: status{VolumeFull: true}},
		"the receiver stores no blocks":   {b: status{VolumeFull: true}},
		"the sender is stranded":          {a: status{Archive: &message.ArchiveStatus{MissingTo: 1}}},
		"the sender only rejects records": {a: status{Warning: "the node rejects records"}, isShared: true},
	} {
		t.Run(name, func(t *testing.T) {
			withNetwork(t, []uint64{0, 0}, func(t *testing.T, n *fakeNetwork) {
				n.nodes[0].status = tt.a
				n.nodes[1].status = tt.b
				n.nodes[0].setPool(transfers(1)...)

				sharePools(t.Context(), n.observe())
				if got := len(n.nodes[1].merged) > 0; got != tt.isShared {
					t.Errorf("b has the record: %t, want %t", got, tt.isShared)
				}
			})
		})
	}
}

func TestOnlyTheOldestRecordsAreShared(t *testing.T) {
	withNetwork(t, []uint64{0, 0}, func(t *testing.T, n *fakeNetwork) {
		r := transfers(maxSharedRecords + 1)
		n.nodes[0].setPool(r[:maxSharedRecords]...)
		n.nodes[1].setPool(r[maxSharedRecords], r[0])

		shared := readPools(t.Context(), n.observe())
		if len(shared) != maxSharedRecords || shared[0].record.ID() != r[0].ID() || len(shared[0].holders) != 2 {
			t.Errorf("%d records are shared, want the %d of a, of which b has the first", len(shared), maxSharedRecords)
		}
	})
}

func TestManualStatesTheLimitOfAnAdvance(t *testing.T) {
	if stated := limitstest.Figures(t, "[`mine --advance`]")[2]; stated != maxSharedRecords {
		t.Errorf("the manual states %d records, but the limit is %d", stated, maxSharedRecords)
	}
}
