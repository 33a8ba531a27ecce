package blocksync

import (
	"bytes"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/congestion"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

// fixture is a client that extends an empty chain. It runs what the client enqueues only
// when the test commits them.
type fixture struct {
	*Client
	t            *testing.T
	source       *testchain.Chain
	height       uint64
	blockMissing bool
	requests     []request
	disconnected map[types.PublicKey]bool

	mu    sync.Mutex
	queue []func()
}

type request struct {
	peer types.PublicKey
	from uint64
}

func peer(i int) types.PublicKey { return types.PublicKey{byte(i)} }

// run runs a test with a client whose peers, 1 to count, announce a height.
func run(t *testing.T, count int, height uint64, test func(f *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		source := testchain.TransferChain(12, 1)
		f := &fixture{t: t, source: source, disconnected: map[types.PublicKey]bool{}}
		verifier := types.RecordVerifier{Network: source.Genesis.Network(), Authority: source.Genesis.Authority}
		f.Client = NewClient(Config{
			Network: source.Genesis.Network(), Chain: f, Links: f, Peers: peers.NewTracker(clock.System{}), Clock: clock.System{},
			Line: congestion.New(p2p.NoTraffic, clock.System{}, time.Second), Verify: verifier.Verify, Enqueue: f.enqueue,
		})
		for i := 1; i <= count; i++ {
			f.Peers.Connect(peer(i))
			f.Peers.Report(peer(i), &peers.Status{Height: height})
		}
		test(f)
	})
}

func (f *fixture) Height() uint64 { return f.height }

func (f *fixture) BlockMissing() bool { return f.blockMissing }

func (f *fixture) Apply(_ types.PublicKey, blocks []Block) {
	for _, b := range blocks {
		if len(b.Records) != len(b.Block.Records) || !bytes.Equal(b.Raw, b.Block.Encode()) || b.Certificate.Block != b.Block.Header.Hash() {
			f.t.Errorf("block %d is incomplete", b.Block.Header.Height)
		}
		if b.Block.Header.Height == f.height+1 {
			f.height++
		}
	}
}

func (f *fixture) Send(to types.PublicKey, kind p2p.Kind, payload []byte) bool {
	from, err := DecodeRequest(payload)
	if kind != p2p.KindBlocksRequest || err != nil {
		f.t.Errorf("a request of kind %v: %v", kind, err)
	}
	f.requests = append(f.requests, request{to, from})
	return !f.disconnected[to]
}

func (f *fixture) enqueue(call func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.queue = append(f.queue, call)
}

// runQueued runs what the client has enqueued, at most limit calls.
func (f *fixture) runQueued(limit int) {
	for range limit {
		f.mu.Lock()
		if len(f.queue) == 0 {
			f.mu.Unlock()
			return
		}
		next := f.queue[0]
		f.queue = f.queue[1:]
		f.mu.Unlock()
		next()
	}
}

// wait lets time pass and runs what the client has enqueued.
func (f *fixture) wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	f.runQueued(100)
}

// response is a response with the blocks of some heights.
func (f *fixture) response(heights ...int) []byte {
	var blocks []EncodedBlock
	for _, height := range heights {
		b := f.source.Blocks[height-1]
		blocks = append(blocks, EncodedBlock{Block: b.Encode(), Certificate: b.Certificate.Encode()})
	}
	return EncodeResponse(blocks)
}

func (f *fixture) respond(from int, payload []byte) {
	f.t.Helper()
	if err := f.HandleResponse(peer(from), payload); err != nil {
		f.t.Error(err)
	}
}

// expectRequests checks what the client has requested since the last call.
func (f *fixture) expectRequests(want ...request) {
	f.t.Helper()
	if len(f.requests) != len(want) {
		f.t.Fatalf("the requests are %v, want %v", f.requests, want)
	}
	for i, r := range f.requests {
		if r != want[i] {
			f.t.Errorf("request %d is %v, want %v", i, r, want[i])
		}
	}
	f.requests = nil
}

func TestFetchBlocks(t *testing.T) {
	run(t, 1, 6, func(f *fixture) {
		f.OnPeerHeight(6)
		f.expectRequests(request{peer(1), 1})
		f.respond(1, f.response(1, 2, 3))
		f.runQueued(1)
		f.expectRequests(request{peer(1), 4}) // before the blocks are applied
		f.runQueued(1)
		f.Poll()
		f.expectRequests()
		f.respond(1, f.response(4, 5, 6))
		f.runQueued(2)
		if f.height != 6 {
			t.Errorf("the chain has height %d", f.height)
		}
		f.Poll()
		f.expectRequests()
	})
}

// The client does not request more than it can apply.
func TestPrefetchLimit(t *testing.T) {
	run(t, 1, 12, func(f *fixture) {
		f.Poll()
		var waiting []func() // to apply the responses
		for _, height := range []int{1, 2, 3} {
			f.respond(1, f.response(height))
			f.queue[0]()
			waiting, f.queue = append(waiting, f.queue[1]), nil
		}
		f.expectRequests(request{peer(1), 1}, request{peer(1), 2}, request{peer(1), 3})
		f.Poll()
		f.expectRequests()
		for _, apply := range waiting {
			apply()
		}
		f.expectRequests(request{peer(1), 4})
	})
}

// Near the head, a peer that does not respond costs only hedgeDelay.
func TestHedgedRequest(t *testing.T) {
	run(t, 2, 2, func(f *fixture) {
		f.Poll()
		f.expectRequests(request{peer(2), 1})
		f.wait(hedgeDelay)
		f.expectRequests(request{peer(1), 1})
		f.wait(hedgeDelay)
		f.expectRequests() // both owe a response

		f.respond(1, f.response(1, 2))
		f.runQueued(2)
		if f.height != 2 || !f.Peers.Get(peer(2)).BlocksFailedAt.IsZero() {
			t.Errorf("the chain has height %d, and the slow peer is %+v", f.height, f.Peers.Get(peer(2)))
		}
	})
}

// The node gets the requested block by votes, and misses the next one while the slow peer still owes its response.
func TestObsoleteRequestDoesNotDelayTheNext(t *testing.T) {
	run(t, 2, 1, func(f *fixture) {
		f.Poll()
		f.height = 1
		f.wait(hedgeDelay)
		f.expectRequests(request{peer(2), 1})

		f.blockMissing = true
		f.Poll()
		f.expectRequests(request{peer(1), 2})
	})
}

// A peer that announces few blocks, to get the hedged request, cannot hold up a long sync.
func TestHedgeDoesNotStallTheFirstPeer(t *testing.T) {
	run(t, 2, 1, func(f *fixture) {
		f.Peers.Report(peer(2), &peers.Status{Height: 10 * nearGap})
		f.Poll()
		f.wait(hedgeDelay)
		f.expectRequests(request{peer(2), 1}, request{peer(1), 1})

		f.respond(2, f.response(1, 2))
		f.runQueued(2)
		f.expectRequests(request{peer(2), 3})
	})
}

func TestFailedPeerIsRetriedBeforeOneWithoutBlocks(t *testing.T) {
	run(t, 2, 0, func(f *fixture) {
		f.blockMissing = true
		f.Peers.Report(peer(1), &peers.Status{Height: 6})
		f.Peers.BlocksFailed(peer(1))

		f.wait(peerRetryDelay)
		f.Poll()
		f.expectRequests(request{peer(1), 1})
	})
}

func TestRequestTimeout(t *testing.T) {
	run(t, 2, nearGap+1, func(f *fixture) {
		f.Poll()
		first := f.requests[0].peer
		f.wait(requestTimeout - 1)
		f.Poll()
		f.expectRequests(request{first, 1})
		f.wait(1)
		f.Poll()
		second := f.requests[0].peer
		if second == first {
			t.Error("the same peer gets the next request")
		}
		f.requests = nil
		f.wait(requestTimeout)
		f.Poll()
		f.expectRequests() // both failed
		f.wait(peerRetryDelay - requestTimeout)
		f.Poll()
		f.expectRequests(request{first, 1})
		if err := f.HandleResponse(second, f.response(1, 2)); err != nil { // late
			t.Error(err)
		}
		f.runQueued(2)
		if f.height != 2 {
			t.Errorf("the late response is not used, the chain has height %d", f.height)
		}
	})
}

// A peer that responds without useful blocks receives the next request only after peerRetryDelay.
func TestUselessResponses(t *testing.T) {
	for name, response := range map[string]func(f *fixture) []byte{
		"empty":      func(f *fixture) []byte { return f.response() },
		"other ones": func(f *fixture) []byte { return f.response(7) },
		"garbage":    func(*fixture) []byte { return []byte("garbage") },
		"truncated":  func(f *fixture) []byte { return f.response(1)[:100] },
		"a forged certificate": func(f *fixture) []byte {
			b := f.source.Blocks[0].Clone()
			b.Certificate.Signatures[0].Signature[0]++
			return EncodeResponse([]EncodedBlock{{Block: b.Encode(), Certificate: b.Certificate.Encode()}})
		},
		"a forged record": func(f *fixture) []byte {
			b := f.source.Blocks[0].Clone()
			b.Records[0] = &types.Record{Type: types.Reading, Sender: testchain.Account("alice"), BPM: 70}
			b.Records[0].Sign(types.Hash{1}, testchain.Key("alice")) // of another network
			b.Recertify()
			return EncodeResponse([]EncodedBlock{{Block: b.Encode(), Certificate: b.Certificate.Encode()}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, 1, 6, func(f *fixture) {
				f.Poll()
				_ = f.HandleResponse(peer(1), response(f))
				f.wait(0)
				if f.height != 0 || f.Peers.Get(peer(1)).BlocksFailedAt.IsZero() {
					t.Errorf("the chain has height %d, the peer is %+v", f.height, f.Peers.Get(peer(1)))
				}
				f.requests = nil
				f.wait(peerRetryDelay - 1)
				f.Poll()
				f.expectRequests()
				f.wait(1)
				f.Poll()
				f.expectRequests(request{peer(1), 1})
				f.respond(1, f.response(1))
				f.wait(0)
				if f.height != 1 || !f.Peers.Get(peer(1)).BlocksFailedAt.IsZero() {
					t.Errorf("the chain has height %d, the peer is %+v", f.height, f.Peers.Get(peer(1)))
				}
			})
		})
	}
}

// The client uses the valid blocks at the beginning of a response.
func TestValidPrefix(t *testing.T) {
	run(t, 1, 6, func(f *fixture) {
		f.Poll()
		blocks := f.source.Blocks
		wrong := blocks[2].Clone()
		wrong.Certificate.Signatures[0].Signature[0]++
		err := f.HandleResponse(peer(1), EncodeResponse([]EncodedBlock{
			{Block: blocks[0].Encode(), Certificate: blocks[0].Certificate.Encode()},
			{Block: blocks[1].Encode(), Certificate: blocks[1].Certificate.Encode()},
			{Block: wrong.Encode(), Certificate: wrong.Certificate.Encode()},
			{Block: blocks[3].Encode(), Certificate: blocks[3].Certificate.Encode()},
		}))
		if f.wait(0); err == nil || f.height != 2 {
			t.Errorf("the chain has height %d: %v", f.height, err)
		}
	})
}

func TestUnsolicitedResponse(t *testing.T) {
	run(t, 2, 6, func(f *fixture) {
		f.Poll()
		chosen := f.requests[0].peer
		other := peer(3 - int(chosen[0]))
		if err := f.HandleResponse(other, f.response(1)); !errors.Is(err, p2p.ErrUnsolicited) {
			t.Errorf("got %v", err)
		}
		if err := f.HandleResponse(chosen, f.response(1)); err != nil {
			t.Error(err)
		}
		if err := f.HandleResponse(chosen, f.response(2)); !errors.Is(err, p2p.ErrUnsolicited) {
			t.Errorf("a second response: %v", err)
		}
	})
}

func TestDisconnect(t *testing.T) {
	run(t, 2, 6, func(f *fixture) {
		f.Poll()
		first := f.requests[0].peer
		f.Peers.Disconnect(first)
		f.OnDisconnect(first)
		f.expectRequests(request{first, 1}, request{peer(3 - int(first[0])), 1})
	})
}

// If a request cannot be sent, the next Poll chooses another peer.
func TestLostConnection(t *testing.T) {
	run(t, 2, 6, func(f *fixture) {
		f.disconnected[peer(1)] = true
		f.Poll()
		f.Poll()
		if last := f.requests[len(f.requests)-1].peer; last != peer(2) {
			t.Errorf("the last request went to %v", last)
		}
	})
}

func TestPrunedBlocks(t *testing.T) {
	run(t, 3, 6, func(f *fixture) {
		f.Peers.Report(peer(1), &peers.Status{Height: 9, Earliest: 2})
		f.Peers.Report(peer(3), &peers.Status{Height: 9, Earliest: 2})
		f.Poll()
		f.expectRequests(request{peer(2), 1})
	})
}

// If only one or two blocks are missing, the votes for them are probably on their way.
func TestSmallGap(t *testing.T) {
	run(t, 1, 1, func(f *fixture) {
		f.OnPeerHeight(1)
		f.OnPeerHeight(1)
		f.height = 1 // without block sync
		f.wait(smallGapWait)
		f.expectRequests()
		f.Peers.Report(peer(1), &peers.Status{Height: 2})
		f.OnPeerHeight(2)
		f.wait(smallGapWait - 1)
		f.expectRequests()
		f.wait(1)
		f.expectRequests(request{peer(1), 2})
	})
}

// If the next block is decided, any peer may have it.
func TestMissingDecidedBlock(t *testing.T) {
	run(t, 1, 0, func(f *fixture) {
		f.blockMissing = true
		f.PollSoon()
		f.wait(smallGapWait)
		f.expectRequests(request{peer(1), 1})
		f.respond(1, f.response())
		f.wait(0)
		f.expectRequests()
		f.wait(smallGapWait) // the peer had not announced the block: no reason to back off
		f.expectRequests(request{peer(1), 1})
	})
}

// In a large network the votes take longer, and a request would only add to the load.
func TestSmallGapOfLargeNetwork(t *testing.T) {
	run(t, types.MaxValidators-1, 1, func(f *fixture) {
		f.OnPeerHeight(1)
		f.wait(4*smallGapWait - 1)
		f.expectRequests()

		f.wait(1)
		if len(f.requests) != 1 {
			t.Errorf("the requests are %v, want one", f.requests)
		}
	})
}
