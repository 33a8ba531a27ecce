package transfers

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

func TestAccountsTakeTurnsWithinTheTotal(t *testing.T) {
	const accounts, senders, total = 60, 2, 10

	now := time.Unix(1, 0)
	keys := make([]types.PrivateKey, accounts)
	for i := range keys {
		keys[i] = types.NewPrivateKey([32]byte{byte(i)})
	}
	p := NewPipeline(PipelineOptions{
		Keys: keys, Senders: senders, Nodes: senders, InFlight: 1, TotalInFlight: total, BatchSize: 3,
		Receiver: func(int) types.Account { return types.KeyedAccount(keys[0].Public()) }, CommitTimeout: time.Hour,
	})
	for i := range keys {
		p.Open(i, 0, 2, now)
	}
	p.Start(now)

	payers := map[types.Account]bool{}
	for height := range uint64(accounts / total) {
		var block []*types.Record
		for sender := range senders {
			block = append(block, sendAll(t, p, sender, now)...)
		}
		if len(block) != total {
			t.Fatalf("%d records are in flight, want %d", len(block), total)
		}

		for _, r := range block {
			payers[r.Sender] = true
		}
		p.OnBlock(height+1, block, func(_, _ time.Time) {})
	}

	if _, inFlight, err := p.Progress(); len(payers) != accounts || inFlight != 0 || err != nil {
		t.Errorf("%d of %d accounts have paid, %d records are in flight, error %v", len(payers), accounts, inFlight, err)
	}
}

// sendAll returns the records that a sender sends before the next block.
func sendAll(t *testing.T, p *Pipeline, sender int, now time.Time) (records []*types.Record) {
	t.Helper()

	for {
		request, _ := p.Next(sender, now)
		if request == nil {
			return records
		}

		for _, encoded := range request.Encoded {
			r := &types.Record{}
			if err := r.UnmarshalJSON(encoded); err != nil {
				t.Fatal(err)
			}
			records = append(records, r)
		}
	}
}
