package statesync

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// countingStore counts how often its snapshots are read.
type countingStore struct {
	store.Store
	reads int
}

type countingSnapshot struct {
	store.StateSnapshot
	store *countingStore
}

func (s *countingStore) StateSnapshot() (store.StateSnapshot, error) {
	view, err := s.Store.StateSnapshot()
	return countingSnapshot{view, s}, err
}

func (s countingSnapshot) State(yield func(key, value []byte) error) error {
	s.store.reads++
	return s.StateSnapshot.State(yield)
}

// newCountingServer returns a peer whose snapshot has many chunks, two per window.
func newCountingServer(t *testing.T) (*testPeer, *countingStore, int) {
	t.Helper()
	n := newTestNetwork(t, 60_000, 5)
	db := &countingStore{Store: store.NewMemory().Store}
	p := n.addPeerWithStore(db)
	if content, err := p.offer(types.PublicKey{}); err != nil || content == nil {
		t.Fatalf("no offer: %v", err)
	}
	index := p.snapshots[0].index
	clear(p.downloads)
	p.windowSize = 2 * (index.TotalBytes / index.Chunks())
	db.reads = 0
	if index.Chunks() < 8 {
		t.Fatalf("the snapshot has only %d chunks", index.Chunks())
	}
	return p, db, index.Chunks()
}

// checkChunk requests a chunk for a client and verifies it.
func (p *testPeer) checkChunk(client types.PublicKey, index int) {
	t := p.network.t
	t.Helper()
	content, err := p.content(request{client, Piece{Kind: KindChunk, Height: snapshotHeight, Index: uint64(index)}})
	if err != nil {
		t.Fatal(err)
	}
	entries, err := decodeChunk(content)
	if err != nil {
		t.Fatalf("chunk %d: %v", index, err)
	}
	manifest, err := ledger.DecodeSnapshotManifest(p.snapshots[0].index.Manifest)
	if err != nil {
		t.Fatal(err)
	}
	if err := manifest.CheckChunk(index, entries); err != nil {
		t.Error(err)
	}
}

// Two clients at the same chunk cost no more than one.
func TestConcurrentClients(t *testing.T) {
	suitetest.Long(t)

	for name, c := range map[string]struct{ lead, reads int }{"same chunk": {0, 1}, "one is ahead": {5, 2}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, db, chunks := newCountingServer(t)
				for i := range chunks + c.lead {
					if i < chunks {
						p.checkChunk(types.PublicKey{1}, i)
					}
					if i >= c.lead {
						p.checkChunk(types.PublicKey{2}, i-c.lead)
					}
				}
				if limit := c.reads * (chunks + 1) / 2; db.reads > limit {
					t.Errorf("the state is read %d times for %d chunks, want at most %d", db.reads, chunks, limit)
				}
				if len(p.downloads) > 0 {
					t.Errorf("%d downloads have not ended", len(p.downloads))
				}
			})
		})
	}
}

// Further clients get no offer until one of the others has finished or stopped its download.
func TestServedPeersLimit(t *testing.T) {
	suitetest.Long(t)

	synctest.Test(t, func(t *testing.T) {
		p, db, chunks := newCountingServer(t)
		client := func(i int) types.PublicKey { return types.PublicKey{byte(i + 1)} }
		offered := func(i int) bool {
			content, err := p.offer(client(i))
			if err != nil {
				t.Fatal(err)
			}
			return content != nil
		}
		for i := range maxDownloads {
			if !offered(i) {
				t.Fatalf("client %d gets no offer", i)
			}
			p.checkChunk(client(i), 2*i%chunks)
		}
		if offered(maxDownloads) {
			t.Error("too many clients get an offer")
		}
		before := db.reads
		chunk := Piece{Kind: KindChunk, Height: snapshotHeight, Index: 3}
		if content, err := p.content(request{client(maxDownloads), chunk}); content != nil || err != nil || db.reads > before {
			t.Errorf("a client without an offer gets %d bytes: %v", len(content), err)
		}
		p.checkChunk(client(0), chunks-1)
		if !offered(maxDownloads) || offered(maxDownloads+1) {
			t.Error("the end of one download must admit one client")
		}
		time.Sleep(downloadTimeout / 2)
		p.checkChunk(client(1), 0)
		time.Sleep(downloadTimeout / 2)
		if !offered(maxDownloads + 1) {
			t.Error("a download that has stopped must admit a client")
		}
		p.checkChunk(client(1), 1)
		p.Close()
		for _, x := range p.downloads {
			if x.window != nil {
				t.Error("chunks of a released snapshot are in memory")
			}
		}
	})
}

// All of many clients get the state from one peer before long.
func TestManyClients(t *testing.T) {
	suitetest.Long(t)

	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 15_000, 5)
		for range maxDownloads + 1 {
			n.addClient(5)
		}
		p := n.addPeer()
		p.windowSize = 1
		n.wait(60)
		for _, c := range n.clients {
			c.expectHeight(snapshotHeight)
		}
	})
}

// syncedHistory is a history whose earliest height changes by state sync.
type syncedHistory struct {
	History
	earliest uint64
}

func (h *syncedHistory) EarliestHeight() uint64 { return h.earliest }

func TestSnapshots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 0, 5)
		c := n.openChain(store.NewMemory().Store, chainHeight)
		history := &syncedHistory{History: c.History, earliest: 1}
		s := NewServer(ServerConfig{History: history, Clock: clock.System{}, Logger: slog.New(slog.DiscardHandler), Interval: 10, Wake: func() {}})
		expect := func(when string, oldest, newest uint64) {
			t.Helper()
			for s.Work() {
			}
			if s.Oldest() != oldest || s.Newest() != newest {
				t.Errorf("%s: snapshots %d to %d, want %d to %d", when, s.Oldest(), s.Newest(), oldest, newest)
			}
		}
		take := func(height uint64) {
			t.Helper()
			if err := s.TakeSnapshot(height); err != nil {
				t.Fatal(err)
			}
		}
		take(0)
		expect("without a state", 0, 0)
		take(7)
		expect("the first", 7, 7)
		time.Sleep(minSnapshotAge)
		take(11)
		expect("between two intervals", 7, 7)
		take(20)
		expect("the second", 7, 20)
		take(30)
		expect("too early", 7, 20)
		time.Sleep(minSnapshotAge)
		take(40)
		expect("the third", 20, 40)
		history.earliest = 51
		expect("after a state sync", 0, 0)
		take(51)
		expect("the first after a state sync", 51, 51)
		history.earliest = 61
		take(61) // before Work has deleted the older one
		expect("the first after another state sync", 61, 61)
		s.Close()
	})
}

// responseRecorder keeps responses.
type responseRecorder struct{ responses [][]byte }

func (r *responseRecorder) Send(_ types.PublicKey, _ p2p.Kind, payload []byte) bool {
	r.responses = append(r.responses, payload)
	return true
}

func TestInvalidRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, links := newTestNetwork(t, 0, 5).addPeer(), &responseRecorder{}
		p.Links = links
		if _, err := p.offer(types.PublicKey{1}); err != nil {
			t.Fatal(err)
		}
		requests := []Piece{
			{}, {Kind: 9}, {Kind: KindChunk, Height: snapshotHeight, Index: 1 << 40},
			{Kind: KindChunk, Height: snapshotHeight + 1},
			{Kind: KindChunk, Height: types.MaxHeight + 5, Index: types.MaxHeight},
		}
		for i, r := range requests {
			if err := p.HandleRequest(types.PublicKey{byte(i)}, r.Encode(nil)); err != nil {
				t.Error(err)
			}
			if err := p.HandleRequest(types.PublicKey{byte(i)}, r.Encode(nil)); err != nil { // ignored
				t.Error(err)
			}
		}
		for p.Work() {
		}
		if len(links.responses) != len(requests) {
			t.Errorf("%d responses to %d requests", len(links.responses), len(requests))
		}
		for _, r := range links.responses {
			if _, content, err := DecodePiece(r); err != nil || len(content) > 0 {
				t.Errorf("a response of %d bytes: %v", len(content), err)
			}
		}
		for _, raw := range [][]byte{[]byte("x"), Piece{Kind: KindOffer}.Encode([]byte("x"))} {
			if err := p.HandleRequest(types.PublicKey{1}, raw); err == nil {
				t.Errorf("the request %x is accepted", raw)
			}
		}
	})
}
