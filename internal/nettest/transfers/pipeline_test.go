package transfers

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

// pipelineStart is when each pipeline starts.
var pipelineStart = time.Unix(1, 0)

func at(d time.Duration) time.Time { return pipelineStart.Add(d) }

// openPipeline completes the options with one sender, a node for each sender, and a commit timeout of a minute.
func openPipeline(accounts int, o PipelineOptions) *Pipeline {
	for i := range accounts {
		o.Keys = append(o.Keys, types.NewPrivateKey([32]byte{byte(i)}))
	}
	o.Senders = cmp.Or(o.Senders, 1)
	o.Nodes = cmp.Or(o.Nodes, o.Senders)
	o.CommitTimeout = time.Minute
	if o.Receiver == nil {
		o.Receiver = func(int) types.Account { return types.KeyedAccount(o.Keys[0].Public()) }
	}

	p := NewPipeline(o)
	for i := range accounts {
		p.Open(i, 0, 0, pipelineStart)
	}
	p.Start(pipelineStart)

	return p
}

// send returns the next request of a sender, which must have one, and its records.
func send(t *testing.T, p *Pipeline, sender int, now time.Time) (*Request, []*types.Record) {
	t.Helper()

	request, _ := p.Next(sender, now)
	if request == nil {
		t.Fatalf("sender %d has no request after %v", sender, now.Sub(pipelineStart))
	}
	p.SignAhead(request, now)

	return request, decodeRecords(t, request)
}

// sendAll returns the records that a sender sends before the next block.
func sendAll(t *testing.T, p *Pipeline, sender int, now time.Time) (records []*types.Record) {
	t.Helper()

	for range maxRequests {
		request, _ := p.Next(sender, now)
		if request == nil {
			return records
		}

		p.SignAhead(request, now)
		records = append(records, decodeRecords(t, request)...)
	}

	t.Fatalf("sender %d sends requests without end after %v", sender, now.Sub(pipelineStart))
	return nil
}

func decodeRecords(t *testing.T, request *Request) (records []*types.Record) {
	t.Helper()

	for _, encoded := range request.Encoded {
		r := &types.Record{}
		if err := r.UnmarshalJSON(encoded); err != nil {
			t.Fatal(err)
		}
		records = append(records, r)
	}
	return records
}

func wantNonces(t *testing.T, records []*types.Record, want ...uint64) {
	t.Helper()

	var got []uint64
	for _, r := range records {
		got = append(got, r.Nonce)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the nonces are %v, want %v", got, want)
	}
}

func ignoreCommit(_, _ time.Time) {}

func TestAccountsTakeTurnsWithinTheTotal(t *testing.T) {
	const accounts, senders, total = 60, 2, 10

	p := openPipeline(accounts, PipelineOptions{Senders: senders, InFlight: 1, TotalInFlight: total, BatchSize: 3})

	payers := map[types.Account]bool{}
	for height := range uint64(accounts / total) {
		var block []*types.Record
		for sender := range senders {
			block = append(block, sendAll(t, p, sender, pipelineStart)...)
		}
		if len(block) != total {
			t.Fatalf("%d records are in flight, want %d", len(block), total)
		}

		for _, r := range block {
			payers[r.Sender] = true
		}
		p.OnBlock(height+1, block, time.Time{}, ignoreCommit)
	}

	if _, inFlight, err := p.Progress(); len(payers) != accounts || inFlight != 0 || err != nil {
		t.Errorf("%d of %d accounts have paid, %d records are in flight, error %v", len(payers), accounts, inFlight, err)
	}
}

func TestEachSenderGetsAShareOfTheTotal(t *testing.T) {
	p := openPipeline(6, PipelineOptions{Senders: 3, InFlight: 1, TotalInFlight: 2, BatchSize: 5})

	for sender := range 3 {
		wantNonces(t, sendAll(t, p, sender, at(0)), 0)
	}
}

func TestCommitMakesRoomForTheNextTransfer(t *testing.T) {
	p := openPipeline(1, PipelineOptions{InFlight: 3, BatchSize: 2})
	_, first := send(t, p, 0, at(0))
	wantNonces(t, first, 0, 1)
	wantNonces(t, sendAll(t, p, 0, at(0)), 2)

	// The sender must wake up in time for the commit timeout.
	if r, wake := p.Next(0, at(0)); r != nil || !wake.After(at(0)) || !wake.Before(at(time.Minute)) {
		t.Errorf("with 3 in flight, got %+v, and a call after %v", r, wake.Sub(pipelineStart))
	}

	p.OnBlock(1, first[:1], time.Time{}, ignoreCommit)
	wantNonces(t, sendAll(t, p, 0, at(0)), 3)
	if sent, inFlight, err := p.Progress(); sent != 4 || inFlight != 3 || err != nil {
		t.Errorf("%d were sent and %d are in flight, want 4 and 3: %v", sent, inFlight, err)
	}
}

func TestOpenSignsAheadFromTheNonce(t *testing.T) {
	receiver := types.KeyedAccount(types.NewPrivateKey([32]byte{9}).Public())
	keys := []types.PrivateKey{types.NewPrivateKey([32]byte{1}), types.NewPrivateKey([32]byte{2})}

	var numbers []int
	p := NewPipeline(PipelineOptions{
		Network: types.Hash{7}, Keys: keys, Senders: 2, Nodes: 2, InFlight: 5, BatchSize: 2, CommitTimeout: time.Minute,
		Receiver: func(n int) types.Account {
			numbers = append(numbers, n)
			return receiver
		},
	})
	p.Open(0, 0, 0, at(0))
	p.Open(1, 40, 3, at(0))
	p.Start(at(0))

	// The first account signs what fits in a request. The numbers of the transfers alternate between the accounts.
	if want := []int{0, 2, 1, 3, 5}; !slices.Equal(numbers, want) {
		t.Errorf("the transfers %v were signed, want %v", numbers, want)
	}

	_, records := send(t, p, 1, at(0))
	want := &types.Record{
		Type: types.Transfer, Time: types.TimeOf(at(0)), Sender: types.KeyedAccount(keys[1].Public()), Receiver: receiver,
		Amount: 1, Nonce: 40,
	}
	if got := records[0]; got.Signature != want.Sign(types.Hash{7}, keys[1]).Signature {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestSendersShareTheRate(t *testing.T) {
	p := openPipeline(2, PipelineOptions{Senders: 2, Rate: 3, BatchSize: 3, InFlight: 100})

	for i := range 6 {
		due := at(time.Duration(i) * time.Second)
		if r, wake := p.Next(i%2, due.Add(-time.Millisecond)); r != nil || !wake.Equal(due) {
			t.Fatalf("request %d: got %+v too early, and a call after %v", i, r, wake.Sub(pipelineStart))
		}

		r, records := send(t, p, i%2, due)
		if len(records) != 3 || r.Node != i%2 {
			t.Errorf("request %d has %d records for node %d", i, len(records), r.Node)
		}
		p.Finish(r, Accepted, due)
	}
}

func TestCommitReportsWhenATransferWasDueAndLastSent(t *testing.T) {
	for rate, wantDue := range map[int]time.Time{0: at(time.Second), 1: at(0)} {
		p := openPipeline(1, PipelineOptions{Rate: rate, BatchSize: 1, InFlight: 1})
		r, records := send(t, p, 0, at(time.Second))
		p.Finish(r, Overloaded, at(time.Second))
		send(t, p, 0, at(3*time.Second))

		var got []time.Time
		p.OnBlock(1, records, time.Time{}, func(due, lastSent time.Time) { got = append(got, due, lastSent) })
		if want := []time.Time{wantDue, at(3 * time.Second)}; !slices.Equal(got, want) {
			t.Errorf("rate %d: got %v, want %v", rate, got, want)
		}
	}
}

func TestPauseAfterAResponse(t *testing.T) {
	for name, tt := range map[string]struct {
		rate   int
		result Result
		pause  time.Duration
		nonce  uint64
	}{
		"a closed loop continues at once":           {0, Accepted, 0, 1},
		"a closed loop waits for about a block":     {0, Overloaded, 10 * time.Millisecond, 0},
		"a closed loop waits before it reconnects":  {0, Unreachable, 20 * time.Millisecond, 0},
		"the rate counts an accepted request":       {1, Accepted, time.Second, 1},
		"the rate counts a rejected request":        {1, Overloaded, time.Second, 0},
		"a rejection does not lower a high rate":    {1000, Overloaded, time.Millisecond, 0},
		"the rate does not count an unanswered one": {1, Unreachable, 20 * time.Millisecond, 0},
	} {
		t.Run(name, func(t *testing.T) {
			p := openPipeline(1, PipelineOptions{Rate: tt.rate, BatchSize: 1, InFlight: 2})
			r, _ := send(t, p, 0, at(0))
			p.Finish(r, tt.result, at(0))

			if tt.pause > 0 {
				if r, wake := p.Next(0, at(0)); r != nil || !wake.Equal(at(tt.pause)) {
					t.Fatalf("got %+v, and a call after %v, want none until %v", r, wake.Sub(pipelineStart), tt.pause)
				}
			}
			_, records := send(t, p, 0, at(tt.pause))
			wantNonces(t, records, tt.nonce)
		})
	}
}

func TestStopEndsOnlyNewTransfers(t *testing.T) {
	p := openPipeline(1, PipelineOptions{BatchSize: 1, InFlight: 5})
	r, _ := send(t, p, 0, at(0))
	if p.IsStopped() {
		t.Error("the pipeline is stopped from the start")
	}

	p.Stop()
	p.Finish(r, Overloaded, at(0))
	wantNonces(t, sendAll(t, p, 0, at(time.Second)), 0)
	if !p.IsStopped() {
		t.Error("the pipeline is not stopped")
	}
}

func TestPendingCountsFromTheFirstRequest(t *testing.T) {
	p := openPipeline(2, PipelineOptions{Senders: 2, BatchSize: 2, InFlight: 2})
	_, records := send(t, p, 0, at(0))
	p.OnBlock(1, records[:1], time.Time{}, ignoreCommit)

	r, _ := send(t, p, 1, at(time.Second))
	p.Finish(r, Overloaded, at(time.Second))
	send(t, p, 1, at(5*time.Second))

	for before, want := range map[time.Duration]int{0: 0, time.Second: 1, time.Second + 1: 3} {
		if got := p.Pending(at(before)); got != want {
			t.Errorf("%d pending transfers were sent in the first %v, want %d", got, before, want)
		}
	}
}
