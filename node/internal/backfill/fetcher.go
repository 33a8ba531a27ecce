package backfill

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"

	"github.com/posnet/posnet/node/blockmeta"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/clock"
	"github.com/posnet/posnet/node/errdefs"
	"github.com/posnet/posnet/node/internal/blockwire"
	"github.com/posnet/posnet/node/internal/eventlog"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/peers"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Retention decides which blocks the node keeps. See pruning.Pruner.
type Retention interface {
	Floor() uint64
	IsCounting() bool
	HasSpareSpace(size int) (bool, error)
	Admit(store.Commit) bool
}

// Config is the configuration of a Fetcher. All fields are required.
type Config struct {
	Founders  *types.ValidatorSet // of the genesis
	Store     store.Backfiller
	Retention Retention
	Links     p2p.Sender
	Peers     *peers.Tracker
	Clock     clock.Clock
	Logger    *slog.Logger

	IsCatchingUp func() bool // new blocks come first
	IsDeciding   func() bool // consensus needs the processor
	Wake         func()      // there is work for Step
	OnStored     func(blocks int)
	OnInvalid    func() // a peer has sent a wrong block or certificate
}

// Fetcher fetches old blocks from one peer at a time. Step is for the goroutine that prunes. The other methods are safe
// for concurrent use.
type Fetcher struct {
	Config
	sources *sources
	recent  recentWrites

	unproven   atomic.Uint64 // the validators up to this height are unknown
	lacksSpace atomic.Bool

	// Of Step alone:
	span     uint64 // for the next request
	progress progressLog
	wasBusy  bool
	oldest   *types.Header // of the block that was verified last; it saves decoding that block again
}

// New returns a fetcher that has sent no request.
func New(c Config) (*Fetcher, error) {
	unproven, err := chain.NewHistory(c.Store).LastUnprovenHeight()
	if err != nil {
		return nil, err
	}

	f := &Fetcher{Config: c, sources: newSources(), span: blockwire.MaxResponseBlocks, progress: progressLog{log: c.Logger}}
	f.unproven.Store(unproven)
	return f, nil
}

var (
	errTimeout     = fmt.Errorf("the peer did not respond within %v", requestTimeout)
	errUndelivered = errors.New("the peer did not send a block that it announces")
)

// HandleResponse reports whether a p2p.KindBlocksResponse is for backfill. Otherwise it is for block sync.
func (f *Fetcher) HandleResponse(from types.PublicKey, payload []byte) bool {
	isClaimed := f.sources.claim(from, payload)
	if isClaimed {
		f.Wake()
	}
	return isClaimed
}

// OnDisconnect cancels the request to a peer that disconnected.
func (f *Fetcher) OnDisconnect(peer types.PublicKey) { f.sources.cancel(peer) }

// Poll calls Wake while blocks are missing, because offers and timeouts change without notice. Call it once per second.
func (f *Fetcher) Poll() {
	if !f.gap().isEmpty() {
		f.Wake()
	}
}

// gap returns the missing blocks that the node could verify.
func (f *Fetcher) gap() gap {
	return gap{floor: max(f.Retention.Floor(), f.unproven.Load()+1), earliest: f.Store.EarliestHeight()}
}

// Step stores a batch of received blocks, and requests more if none are left. It reports whether there was any work.
// An error is one of the store.
func (f *Fetcher) Step() (busy bool, err error) {
	if r, _ := f.sources.current(); r != nil {
		if busy, err = f.process(r); err != nil {
			return false, fmt.Errorf("cannot backfill blocks: %w", err)
		}
	}

	f.requestNext()
	f.wasBusy = busy
	return busy, nil
}

// WasBusy returns the result of the last Step. It is for the same goroutine.
func (f *Fetcher) WasBusy() bool { return f.wasBusy }

// requestNext asks the next peer, unless the node waits for a response or still has one.
func (f *Fetcher) requestNext() {
	g := f.gap()
	if g.isEmpty() {
		f.progress.finish(g)
		return
	}

	now := f.Clock.Now()
	received, awaited := f.sources.current()
	isWaiting := awaited != nil && now.Sub(awaited.sentAt) < requestTimeout
	if received != nil || isWaiting {
		return
	}
	if awaited != nil {
		f.giveUp(awaited.peer, errTimeout)
	}

	connected := f.Peers.Connected()
	remaining, _ := f.sources.offer(g, connected)
	if remaining == 0 {
		f.progress.finish(g)
		return
	}
	if hasBlock := g.earliest <= f.Store.Head(); !hasBlock || f.IsCatchingUp() {
		return
	}

	if p, ok := f.sources.choose(g, connected, now); ok {
		f.progress.advance(g, remaining, now)
		f.request(p.Key, g.earliest-min(f.span, g.offeredBy(p)))
	}
}

func (f *Fetcher) request(peer types.PublicKey, from uint64) {
	f.sources.expect(request{peer: peer, from: from, sentAt: f.Clock.Now()})
	if !f.Links.Send(peer, p2p.KindBlocksRequest, blockwire.EncodeRequest(from)) {
		f.sources.cancel(peer)
	}
}

func (f *Fetcher) giveUp(peer types.PublicKey, reason error) {
	f.sources.recordFailure(peer, f.Clock.Now())
	f.Logger.Warn("backfill from peer failed, trying another", "peer", peer.Short(), "error", reason)
}

// process stores the next batch of a response, and releases the response after its last one. It reports false if the
// batch must wait.
func (f *Fetcher) process(r *response) (bool, error) {
	g := f.gap()
	first := max(g.floor, r.from)
	if isOutdated := g.earliest <= first; isOutdated {
		f.sources.release()
		return true, nil
	}

	if span, received := g.earliest-r.from, uint64(len(r.blocks)); received < span {
		f.sources.release()
		if shorter, ok := shorterSpan(span, received); ok {
			f.request(r.peer, g.earliest-shorter)
		} else {
			f.giveUp(r.peer, errUndelivered)
		}
		return true, nil
	}

	batch, size := nextBatch(r.blocks[first-r.from : g.earliest-r.from])
	hasSpace, err := f.Retention.HasSpareSpace(size)
	f.lacksSpace.Store(!hasSpace)
	if err != nil || !hasSpace || f.Retention.IsCounting() {
		return false, err
	}

	isValid, err := f.extend(g.earliest, r.peer, batch)
	if isValid {
		f.sources.recordDelivery(r.peer)
		f.span = spanAfter(len(batch), size)
	}
	if isLast := g.earliest-uint64(len(batch)) == first; isLast || !isValid {
		f.sources.release()
	}

	if isOvertaken := errors.Is(err, store.ErrNotAdjacent); isOvertaken {
		return true, nil // by another state sync
	}
	return true, err
}

// extend verifies the blocks below the earliest one and stores them. An error is not the fault of the peer.
func (f *Fetcher) extend(earliest uint64, peer types.PublicKey, batch []blockwire.Block) (isValid bool, err error) {
	child, err := f.header(earliest)
	if err != nil {
		return false, err
	}
	epochs, err := loadEpochs(f.Store, f.Founders, earliest-uint64(len(batch)), earliest-1)
	if err != nil {
		return false, err
	}

	verified, oldest, fault := verify(child, decode(batch, !f.IsDeciding()), epochs)
	if fault != nil {
		f.OnInvalid()
		f.giveUp(peer, fault)
		return false, nil
	}

	f.oldest = oldest
	if len(verified) < len(batch) {
		f.unproven.Store(earliest - uint64(len(verified)) - 1)
		f.Logger.Warn("backfill cannot verify older blocks, because their validator set is pruned", "height", f.unproven.Load())
	}

	if unfit := slices.IndexFunc(verified, func(b store.Commit) bool { return !f.Retention.Admit(b) }); unfit >= 0 {
		verified = verified[:unfit]
	}
	return true, f.write(earliest, verified)
}

// header returns that of the earliest block, or store.ErrNotAdjacent after another state sync.
func (f *Fetcher) header(earliest uint64) (*types.Header, error) {
	if f.oldest != nil && f.oldest.Height == earliest {
		return f.oldest, nil
	}

	block, _, err := chain.NewHistory(f.Store).Block(earliest)
	if kind := errdefs.KindOf(err); kind == errdefs.NotFound || kind == errdefs.Pruned {
		return nil, store.ErrNotAdjacent
	}
	if err != nil {
		return nil, err
	}
	return &block.Header, nil
}

func (f *Fetcher) write(earliest uint64, blocks []store.Commit) error {
	if len(blocks) == 0 {
		return nil
	}

	noEvents, err := eventlog.MarkMissing(f.Store, earliest)
	if err != nil {
		return err
	}
	// Proofs need the validators of their block, and state sync stores only those after each change.
	founders := store.Change{Key: blockmeta.ValidatorSetKey(f.Founders.Hash()), Value: f.Founders.Encode()}
	blocks[0].Meta = append(blocks[0].Meta, noEvents, founders)

	f.recent.begin(earliest)
	err = f.Store.Prepend(blocks...)
	f.recent.end(f.Clock.Now())

	if err == nil {
		f.OnStored(len(blocks))
	}
	return err
}
