package recordfetch

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/congestion"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/types"
)

var network = types.SumHash([]byte("network"))

func record(name string) *types.Record {
	r := &types.Record{Type: types.Reading, Sender: testchain.Account(name), BPM: 70}
	return r.Sign(network, testchain.Key(name))
}

func idsOf(records ...*types.Record) (ids []types.Hash) {
	for _, r := range records {
		ids = append(ids, r.ID())
	}
	return ids
}

func peer(name string) types.PublicKey { return testchain.Key(name).Public() }

// sentMessages records what is sent.
type sentMessages struct {
	to       []types.PublicKey
	payloads [][]byte
}

func (s *sentMessages) Send(to types.PublicKey, _ p2p.Kind, payload []byte) bool {
	s.to, s.payloads = append(s.to, to), append(s.payloads, payload)
	return true
}

// lastResponse returns the block and the records of the last message.
func (s *sentMessages) lastResponse(t *testing.T) (types.Hash, []*types.Record) {
	t.Helper()

	block, raw, err := splitResponse(s.payloads[len(s.payloads)-1])
	if err != nil {
		t.Fatal(err)
	}
	records, err := types.DecodeRecords(raw)
	if err != nil {
		t.Fatal(err)
	}

	return block, records
}

// fixture is a client with three peers. Calls to the goroutine that owns the chain run at once.
type fixture struct {
	*Client
	sent      sentMessages
	verifying map[types.Hash]bool
	retried   int
}

func newFixture() *fixture {
	f := &fixture{verifying: map[types.Hash]bool{}}
	tracker := peers.NewTracker(clock.System{})
	for _, name := range []string{"a", "b", "c"} {
		tracker.Connect(peer(name))
	}
	f.Client = NewClient(Config{
		Links: &f.sent, Peers: tracker, Clock: clock.System{}, Verify: types.RecordVerifier{Network: network}.Verify,
		Line:        congestion.New(p2p.NoTraffic, clock.System{}, time.Second),
		IsVerifying: func(id types.Hash) bool { return f.verifying[id] },
		Enqueue:     func(call func()) { call() },
		Retry:       func(*types.Proposal) { f.retried++ },
	})
	return f
}

// proposal returns a proposal of a validator with records.
func proposal(validator string, records ...*types.Record) *types.Proposal {
	return &types.Proposal{Validator: peer(validator), RecordIDs: idsOf(records...)}
}

// The proposer is polled first, then the other peers in turn, until a limit is reached.
func TestFetchAsksPeersInTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, r := newFixture(), record("r")
		p := proposal("b", record("pooled"), r)
		f.Retry = func(p *types.Proposal) {
			f.retried++
			if err := f.Fetch(p, []types.Hash{r.ID()}); err != nil {
				f.Cancel(p.Block())
			}
		}
		start := time.Now()
		if err := f.Fetch(p, []types.Hash{r.ID()}); err != nil {
			t.Fatal(err)
		}
		if err := f.Fetch(p, []types.Hash{r.ID()}); err != nil || len(f.sent.to) != 1 {
			t.Errorf("%d requests are sent before the timeout: %v", len(f.sent.to), err)
		}
		f.Records(p.Block()) // its lock orders the reads above before the timers

		time.Sleep(time.Minute)
		synctest.Wait()
		if len(f.sent.to) != maxRequests || f.sent.to[0] != peer("b") {
			t.Errorf("%d requests, the first to %s", len(f.sent.to), f.sent.to[0].Short())
		}
		for i := range f.sent.to[3:] {
			if f.sent.to[i] != f.sent.to[i+3] || f.sent.to[i] == f.sent.to[i+1] {
				t.Errorf("request %d is not sent to the peers in turn", i)
			}
		}
		for i, payload := range f.sent.payloads {
			if got, err := decodeRequest(payload); err != nil || got.block != p.Block() || !slices.Equal(got.ids, idsOf(r)) {
				t.Errorf("request %d is for %v, want only the missing record %s: %v", i, got.ids, r.ID(), err)
			}
		}
		if retried := f.retried; retried != maxRequests || time.Since(start) > time.Minute {
			t.Errorf("the proposal was checked %d times", retried)
		}
	})
}

// Records that are about to enter the pool are not requested.
func TestVerifyingRecordsAreNotRequested(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, r := newFixture(), record("r")
		f.OnRecordsVerified()
		f.verifying[r.ID()] = true
		if err := f.Fetch(proposal("b", r), []types.Hash{r.ID()}); err != nil || len(f.sent.to) != 0 {
			t.Errorf("%d requests, %v", len(f.sent.to), err)
		}
		if f.OnRecordsVerified(); f.retried != 1 {
			t.Errorf("the proposal was checked %d times", f.retried)
		}
		f.Reset()
		if f.OnRecordsVerified(); f.retried != 1 {
			t.Error("the proposal is checked after the end of its height")
		}
	})
}

// Only missing records with valid signatures are used, and only from peers with an open request.
func TestHandleResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture()
		first, second, other, invalid := record("first"), record("second"), record("other"), record("invalid")
		invalid.Signature[5]++
		invalid.Finalize()
		p := proposal("b", first, invalid, second)
		if err := f.Fetch(p, slices.Clone(p.RecordIDs)); err != nil {
			t.Fatal(err)
		}
		response := encodeResponse(p.Block(), []*types.Record{other, first, first, invalid, second})
		if err := f.HandleResponse(peer("a"), response); err != p2p.ErrUnsolicited {
			t.Errorf("a response of another peer: %v", err)
		}
		if err := f.HandleResponse(peer("b"), response); err == nil || !strings.Contains(err.Error(), "signature") {
			t.Errorf("an invalid signature: %v", err)
		}
		if err := f.HandleResponse(peer("b"), response); err != p2p.ErrUnsolicited {
			t.Errorf("a second response: %v", err)
		}
		if got := f.Records(p.Block()); len(got) != 2 || got[first.ID()].Record() == nil || got[second.ID()].Record() == nil || f.retried != 1 {
			t.Errorf("got %v, and the proposal was checked %d times", got, f.retried)
		}
		f.Cancel(p.Block())
		if err := f.HandleResponse(peer("b"), response); err != nil || f.Records(p.Block()) != nil {
			t.Errorf("a late response: %v", err)
		}
		if err := f.HandleResponse(peer("b"), []byte("short")); err == nil {
			t.Error("a short response is accepted")
		}
	})
}

func TestServer(t *testing.T) {
	sent, pooled, recent := &sentMessages{}, record("pooled"), record("recent")
	p := pool.New(types.PublicKey{}, func(types.PublicKey) uint64 { return 0 })
	if err := p.Add(types.AssumeRecordVerified(pooled), 1); err != nil {
		t.Fatal(err)
	}
	block := types.Hash{7}
	line := congestion.New(p2p.NoTraffic, clock.System{}, time.Second)
	s := Server{Pool: p, Links: sent, Line: line, Enqueue: func(call func()) { call() }, BlockRecords: func(b types.Hash) []*types.Record {
		if b != block {
			return nil
		}
		return []*types.Record{record("other"), recent}
	}}
	for _, c := range []struct {
		block types.Hash
		ids   []types.Hash
		want  []types.Hash
	}{
		{block, idsOf(pooled), idsOf(pooled)},
		{block, idsOf(pooled, recent), idsOf(pooled, recent)},
		{block, idsOf(record("unknown")), nil},
		{types.Hash{}, idsOf(pooled, recent), idsOf(pooled)},
	} {
		if err := s.HandleRequest(peer("a"), (&request{c.block, c.ids}).encode()); err != nil {
			t.Fatal(err)
		}

		got, records := sent.lastResponse(t)
		if to := sent.to[len(sent.to)-1]; got != c.block || to != peer("a") {
			t.Errorf("a response for block %s to %s", got, to.Short())
		}
		if ids := idsOf(records...); !slices.Equal(ids, c.want) {
			t.Errorf("the response to %v contains %v, want %v", c.ids, ids, c.want)
		}
	}
	if err := s.HandleRequest(peer("a"), []byte("invalid")); err == nil {
		t.Error("an invalid request is accepted")
	}
}

// A response contains at most as many records as a block.
func TestResponseLimit(t *testing.T) {
	large := &types.Record{Type: types.StakeChange, Name: strings.Repeat("x", types.MaxNameBytes), Stake: 1}
	large.Sign(network, testchain.Key("authority"))
	for _, r := range []*types.Record{record("small"), large} {
		sent := &sentMessages{}
		(&Server{Links: sent}).respond(peer("a"), types.Hash{}, slices.Repeat([]*types.Record{r}, 4*types.MaxBlockRecords))
		if len(sent.payloads) != 1 || len(sent.payloads[0]) > types.MaxBlockBytes+10*types.MaxBlockRecords {
			t.Errorf("a response of %d bytes", len(sent.payloads[0]))
		}

		_, records := sent.lastResponse(t)
		fitting := min(types.MaxBlockRecords, types.MaxBlockBytes/len(r.Raw()))
		if !slices.Equal(idsOf(records...), slices.Repeat(idsOf(r), fitting)) {
			t.Errorf("a response with %d records, want the %d that fit into a block", len(records), fitting)
		}
	}
}

// largeRecords returns transfers with the most data. Their signatures are missing.
func largeRecords(count int) []*types.Record {
	sender, receiver := testchain.Account("sender"), testchain.Account("receiver")

	records := make([]*types.Record, count)
	for i := range records {
		r := &types.Record{Type: types.Transfer, Sender: sender, Receiver: receiver, Nonce: uint64(i)}
		r.Data = make([]byte, types.MaxDataBytes)
		records[i] = r.Finalize()
	}

	return records
}

// A proposal can list 200 MB of records. Each response fits a message, the client gives it time to arrive, and
// the fetch ends once the records exceed a block.
func TestProposalLargerThanABlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture()
		f.MaxDataBytes = types.MaxDataBytes
		f.Verify = func(records []*types.Record) (verified []types.VerifiedRecord, errs []error) {
			for _, r := range records {
				verified = append(verified, types.AssumeRecordVerified(r))
			}
			return verified, make([]error, len(records))
		}

		records := largeRecords(5000)
		p := proposal("b", records...)
		received := func() int { return len(f.Records(p.Block())) }
		fetch := func() error { return f.Fetch(p, slices.Clone(p.RecordIDs[received():])) }

		for request := range 2 {
			for range 2 {
				if err := fetch(); err != nil || len(f.sent.to) != request+1 {
					t.Fatalf("%d requests, want %d: %v", len(f.sent.to), request+1, err)
				}
				time.Sleep(500 * time.Millisecond)
				synctest.Wait()
			}

			server := &sentMessages{}
			(&Server{Links: server}).respond(peer("a"), p.Block(), records[received():])
			response := server.payloads[0]
			err := f.HandleResponse(f.sent.to[request], response)
			if err != nil || len(response) > p2p.KindRecordsResponse.MaxBytes() {
				t.Fatalf("a response of %d bytes: %v", len(response), err)
			}
		}

		if err := fetch(); err == nil || !strings.Contains(err.Error(), "bytes") {
			t.Errorf("after %d records the error is %v", received(), err)
		}
	})
}
