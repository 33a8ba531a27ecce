package backfill

import (
	"log/slog"
	"math"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/chaintest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/catchup/blocksync"
	"github.com/posnet/posnet/node/catchup/statesync"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/pruning"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

const head, firstExecuted = 20, 18

// source has protocol version 3. Its validators change several times.
var source = sync.OnceValue(func() *testchain.Chain {
	g := testchain.StakingGenesisOf(3)
	g.Params.Staking.EpochBlocks = 4

	c := testchain.New(g)
	for range head {
		c.Add(c.Delegate("anna", "alice", 10))
	}
	return c
})

var onlyPeer, otherPeer = types.PublicKey{1}, types.PublicKey{2}

// fixture is a node that lacks the blocks below firstExecuted. It is also the clock and the links of its fetcher.
type fixture struct {
	clock.System
	*Fetcher
	t       testing.TB
	source  *testchain.Chain
	served  *chain.Chain // of all peers
	db      store.Store
	chain   *chain.Chain
	pruner  *pruning.Pruner
	now     time.Time
	pending []sentRequest

	requests, pieces, invalid int // the first two count the requests for blocks, and for all else
	drawsFrom                 uint64
	isBehind, isConnecting    bool

	// These change the responses of onlyPeer. A nil piece gets no response.
	tamper      func([]blocksync.EncodedBlock) []blocksync.EncodedBlock
	tamperPiece func(p statesync.Piece, content []byte) []byte
}

type sentRequest struct {
	peer    types.PublicKey
	kind    p2p.Kind
	payload []byte
}

func newFixture(t testing.TB, storage config.Storage) *fixture {
	return newFixtureOf(t, source(), storage)
}

func newFixtureOf(t testing.TB, c *testchain.Chain, storage config.Storage) *fixture {
	f := &fixture{t: t, source: c, db: store.NewMemory().Store, now: testchain.GenesisTime.Std()}
	f.restart(storage)
	chaintest.Commit(t, f.chain, c.Blocks...)

	f.served = chaintest.Open(t, c.Genesis)
	chaintest.Commit(t, f.served, c.Blocks...)

	for range len(c.Blocks) - (head - firstExecuted) - 1 {
		_, err := f.chain.Prune(1)
		f.must(err)
	}
	return f
}

func (f *fixture) restart(storage config.Storage) {
	g, log := f.source.Genesis, slog.New(slog.DiscardHandler)
	f.pruner = pruning.New(pruning.Config{Genesis: g, Store: f.db, Storage: storage, Logger: log})

	var err error
	f.chain, err = chain.Open(g, f.pruner.Store())
	f.must(err)

	f.Fetcher, err = New(Config{
		Genesis: g, Network: g.Network(), Store: f.db, Retention: f.pruner, Links: f, Peers: peers.NewTracker(f), Clock: f, Logger: log,
		IsCatchingUp: func() bool { return f.isBehind }, IsDeciding: func() bool { return false },
		IsConnecting: func() bool { return f.isConnecting }, OnDraws: func(first uint64) { f.drawsFrom = first },
		Wake: func() {}, OnStored: func(int) {}, OnInvalid: func() { f.invalid++ },
	})
	f.must(err)
	f.pending = nil
	f.connect(onlyPeer, 1)
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) Now() time.Time { return f.now }

func (f *fixture) Send(to types.PublicKey, kind p2p.Kind, payload []byte) bool {
	f.pending = append(f.pending, sentRequest{to, kind, payload})
	if kind == p2p.KindBlocksRequest {
		f.requests++
	} else {
		f.pieces++
	}

	return true
}

func (f *fixture) connect(peer types.PublicKey, earliest uint64) {
	f.Peers.Connect(peer)
	f.Peers.Report(peer, &peers.Status{Height: uint64(len(f.source.Blocks)), Earliest: earliest})
}

func encode(b testchain.Block) blocksync.EncodedBlock {
	return blocksync.EncodedBlock{Block: b.Encode(), Certificate: b.Certificate.Encode()}
}

func blocksFrom(height uint64) []blocksync.EncodedBlock { return blocksOf(source(), height) }

func blocksOf(c *testchain.Chain, from uint64) (blocks []blocksync.EncodedBlock) {
	for _, b := range c.Blocks[from-1:] {
		blocks = append(blocks, encode(b))
	}
	return blocks[:min(len(blocks), blocksync.MaxResponseBlocks)]
}

// work lets a time pass, and then prunes and backfills as the engine does. No peer responds.
func (f *fixture) work(after time.Duration) {
	f.now = f.now.Add(after)

	for busy := true; busy; {
		pruned, err := f.pruner.Step(math.MaxUint64, math.MaxUint64)
		f.must(err)
		stored, err := f.Step()
		f.must(err)
		busy = pruned || stored
	}
}

// run works, and responds to all requests.
func (f *fixture) run() {
	for f.work(0); len(f.pending) > 0; f.work(0) {
		f.respond()
	}
}

// respond handles the oldest request.
func (f *fixture) respond() {
	if f.requests+f.pieces > 100 {
		f.t.Fatal("the requests do not end")
	}

	r := f.pending[0]
	f.pending = f.pending[1:]
	if r.kind == p2p.KindSnapshotRequest {
		f.sendPiece(r)
		return
	}

	from, err := blocksync.DecodeRequest(r.payload)
	f.must(err)
	blocks := blocksOf(f.source, from)
	if f.tamper != nil && r.peer == onlyPeer {
		blocks = f.tamper(blocks)
	}
	f.HandleBlocks(r.peer, blocksync.EncodeResponse(blocks))
}

// lastMessage is the links of a server.
type lastMessage struct{ payload []byte }

func (m *lastMessage) Send(_ types.PublicKey, _ p2p.Kind, payload []byte) bool {
	m.payload = payload
	return true
}

func (f *fixture) sendPiece(r sentRequest) {
	var sent lastMessage
	server := statesync.NewServer(statesync.ServerConfig{History: f.served, Links: &sent, Clock: f, Logger: f.Logger, Wake: func() {}})
	f.must(server.HandleRequest(types.PublicKey{}, r.payload))
	server.Work()

	piece, content, err := statesync.DecodePiece(sent.payload)
	f.must(err)
	if f.tamperPiece != nil && r.peer == onlyPeer {
		content = f.tamperPiece(piece, content)
	}

	if content != nil && !f.HandlePiece(r.peer, piece.Encode(content)) {
		f.t.Fatalf("backfill leaves %v to state sync", piece)
	}
}

// expect checks that the node has exactly the genuine blocks from a height on, with their validators.
func (f *fixture) expect(earliest uint64) {
	f.t.Helper()
	if got := f.db.EarliestHeight(); got != earliest {
		f.t.Fatalf("the earliest block is %d, want %d", got, earliest)
	}

	for _, want := range f.source.Blocks[earliest-1:] {
		block, certificate, err := f.db.Block(want.Header.Height)
		if string(block) != string(want.Encode()) || string(certificate) != string(want.Certificate.Encode()) {
			f.t.Errorf("block %d differs: %v", want.Header.Height, err)
		}

		_, err = f.chain.ValidatorSet(want.Header.Validators)
		f.must(err)
	}
	f.expectProofs()
}

// expectProofs checks that a verifier gets from the genesis to the validators of each proven block.
func (f *fixture) expectProofs() {
	f.t.Helper()

	g := f.source.Genesis
	tracker := validation.NewValidatorTracker(g.Network(), f.source.Blocks[0].Set, 1)
	tracker.SetProtocolVersion(g.Version())
	changes, err := f.chain.ValidatorSetChanges(1, len(f.source.Blocks))
	f.must(err)

	for _, b := range f.source.Blocks[f.FirstProvenHeight()-1:] {
		for ; len(changes) > 0 && changes[0].Header.Height < b.Header.Height; changes = changes[1:] {
			f.must(tracker.Advance(changes[0].Header, changes[0].Certificate, changes[0].Validators))
		}
		if tracker.Validators().Hash() != b.Header.Validators {
			f.t.Fatalf("block %d has no proof", b.Header.Height)
		}
	}
}

// expectDraws checks that the node has exactly the genuine draws from a height on.
func (f *fixture) expectDraws(first uint64) {
	f.t.Helper()

	for _, want := range f.source.Blocks[f.db.EarliestHeight()-1 : f.db.FirstExecutedHeight()-1] {
		height := want.Header.Height
		meta, participants, err := f.chain.BackfilledDraw(height)
		isGenuine := err == nil && meta.Seed == want.Seed && slices.Equal(participants, want.Participants)
		if isPruned := errdefs.KindOf(err) == errdefs.Pruned; (height < first && !isPruned) || (height >= first && !isGenuine) {
			f.t.Fatalf("the draw of block %d is %+v, and they should begin at %d: %v", height, meta, first, err)
		}
	}

	if s := f.status(); s.DrawsFrom != first || f.drawsFrom != first {
		f.t.Errorf("the status is %+v, and the audit begins at %d, want %d", s, f.drawsFrom, first)
	}
}

func (f *fixture) status() message.Backfill {
	status, _ := f.Status()

	return status
}

func (f *fixture) expectObstacle() {
	f.t.Helper()
	if s := f.status(); s.Active || s.Obstacle == "" || s.Remaining != f.db.EarliestHeight()-1 {
		f.t.Errorf("the status is %+v, want an obstacle", s)
	}
}
