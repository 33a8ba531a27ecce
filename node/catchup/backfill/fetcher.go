package backfill

import (
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/catchup/statesync"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Retention decides which blocks the node keeps. See pruning.Pruner.
type Retention interface {
	Floor() uint64
	IsCounting() bool
	HasSpareSpace(size int) (bool, error)
	Admit(store.Commit) bool
	KeepChangesAfter(height uint64) ([]store.Change, error)
	Store() store.Store
}

// Config is the configuration of a Fetcher. All fields are required.
type Config struct {
	Genesis   *genesis.Genesis
	Network   types.Hash // the id of Genesis, which takes long to compute
	Store     store.Store
	Retention Retention
	Links     p2p.Sender
	Peers     *peers.Tracker
	Clock     clock.Clock
	Logger    *slog.Logger

	IsCatchingUp func() bool // new blocks come first
	IsDeciding   func() bool // consensus needs the processor
	IsConnecting func() bool // the node has just started, and some peer has not reported its blocks yet
	Wake         func()      // there is work for Step
	OnStored     func(blocks int)
	OnDraws      func(first uint64) // backfill rests, and the node has the draws from this height on
	OnInvalid    func()             // a peer has sent wrong data
}

// Fetcher fetches old blocks with their validator sets and seeds. Step is for the goroutine that prunes. The other methods
// are safe for concurrent use.
type Fetcher struct {
	Config
	blocks  *blockFetcher
	changes *changeFetcher
	seeds   *seedFetcher

	lacksSpace atomic.Bool
	isIdle     atomic.Bool // the last Step has left nothing to do for the stored blocks

	// Of Step alone:
	progress    progressLog
	wasBusy     bool
	hasNewDraws bool // OnDraws is due
}

// New returns a fetcher that has sent no request.
func New(c Config) (*Fetcher, error) {
	founders, err := c.Genesis.ValidatorSet()
	if err != nil {
		return nil, err
	}

	f := &Fetcher{Config: c, progress: progressLog{log: c.Logger}, hasNewDraws: true}
	f.seeds = newSeedFetcher(&f.Config)
	if f.changes, err = newChangeFetcher(&f.Config, founders); err != nil {
		return nil, err
	}
	f.blocks = newBlockFetcher(&f.Config, f.changes, f.seeds)

	return f, nil
}

// HandleBlocks reports whether a p2p.KindBlocksResponse is for backfill. Otherwise it is for block sync.
func (f *Fetcher) HandleBlocks(from types.PublicKey, payload []byte) bool {
	isClaimed := f.blocks.handleResponse(from, payload)
	if isClaimed {
		f.Wake()
	}
	return isClaimed
}

// HandlePiece reports whether a p2p.KindSnapshotResponse is for backfill. Otherwise it is for state sync, which requests
// only changes above the node's own blocks.
func (f *Fetcher) HandlePiece(from types.PublicKey, payload []byte) bool {
	piece, content, err := statesync.DecodePiece(payload)
	match := func(r request) ([]byte, bool) { return content, r.from == piece.Height && r.to == piece.Index }

	switch {
	case err != nil:
		return false
	case piece.Kind == statesync.KindSeeds:
		f.seeds.claim(from, match)
	case piece.Kind == statesync.KindSetChanges && piece.Index < f.Store.FirstExecutedHeight():
		f.changes.claim(from, match)
	default:
		return false
	}

	f.Wake()
	return true
}

// OnDisconnect cancels the requests to a peer that disconnected.
func (f *Fetcher) OnDisconnect(peer types.PublicKey) {
	f.blocks.cancel(peer)
	f.changes.cancel(peer)
	f.seeds.cancel(peer)
}

// Poll calls Wake while anything is missing, because offers and timeouts change without notice. Call it once per second.
func (f *Fetcher) Poll() {
	if !f.isIdle.Load() || !f.blocks.wanted().isEmpty() {
		f.Wake()
	}
}

// FirstProvenHeight returns the height of the oldest block whose validators are known. See changeFetcher.findUnproven for
// why that may not be the earliest one.
func (f *Fetcher) FirstProvenHeight() uint64 {
	return max(f.Store.EarliestHeight(), f.changes.provenFrom())
}

// Step stores a batch of received data, and requests more if none is left. It reports whether there was any work.
// An error is one of the store.
func (f *Fetcher) Step() (bool, error) {
	busy, err := f.step()
	if isOvertaken := errors.Is(err, store.ErrNotAdjacent); isOvertaken {
		busy, err = true, nil // by another state sync
	}
	if err != nil {
		return false, fmt.Errorf("cannot backfill blocks: %w", err)
	}

	f.wasBusy = busy
	return busy, nil
}

// WasBusy returns the result of the last Step. It is for the same goroutine.
func (f *Fetcher) WasBusy() bool { return f.wasBusy }

func (f *Fetcher) step() (bool, error) {
	seedless, err := f.seeds.missing()
	if err != nil {
		return false, err
	}

	hasStoredPieces, err := f.processPieces(seedless)
	if err == nil && !hasStoredPieces { // otherwise seedless is outdated, and the next step follows at once
		err = f.requestPieces(seedless)
	}
	if err != nil {
		return false, err
	}

	hasStoredBlocks, err := f.processBlocks(seedless)
	if err != nil {
		return false, err
	}
	f.requestBlocks()

	busy := hasStoredPieces || hasStoredBlocks
	f.announceDraws(busy, seedless)
	f.isIdle.Store(!f.hasNewDraws && seedless.isEmpty() && f.changes.wanted().isEmpty())

	return busy, nil
}

// processPieces works on received changes or seeds, and reports whether it did.
func (f *Fetcher) processPieces(seedless gap) (bool, error) {
	if r, _ := f.seeds.current(); r != nil {
		f.seeds.receive(r)
	}

	changes, _ := f.changes.current()
	canAddSeeds := !seedless.isEmpty() && f.seeds.window.covers(seedless.earliest-1)
	if changes == nil && !canAddSeeds {
		return false, nil
	}

	if hasSpace, err := f.hasSpace(maxBatchBytes); !hasSpace {
		return false, err
	}
	if changes != nil {
		return true, f.changes.process(changes)
	}
	return true, f.seeds.addToStored(seedless)
}

// requestPieces sends one request at a time, because a peer drops a second one while the first is queued.
func (f *Fetcher) requestPieces(seedless gap) error {
	f.changes.expire()
	f.seeds.expire()

	seeds := seedless
	if blocks := f.blocks.wanted(); !blocks.isEmpty() {
		seeds.floor = blocks.floor
	}

	isNeeded := !seeds.isEmpty() || !f.changes.wanted().isEmpty()
	if f.changes.isBusy() || f.seeds.isBusy() || (isNeeded && !f.mayRequest()) {
		return nil
	}

	if err := f.changes.requestNext(); err != nil || f.changes.isBusy() {
		return err
	}
	f.seeds.requestNext(seeds)
	return nil
}

// processBlocks works on a batch of received blocks, and reports whether it did.
func (f *Fetcher) processBlocks(seedless gap) (bool, error) {
	r, _ := f.blocks.current()
	if r == nil {
		return false, nil
	}

	// Storing the seeds with their blocks saves a second pass.
	if awaitsSeeds := seedless.isEmpty() && f.seeds.expectsResponse(); awaitsSeeds {
		return false, nil
	}
	return f.blocks.process(r, f.hasSpace)
}

// requestBlocks asks the next peer, unless the node waits for a response or still has one.
func (f *Fetcher) requestBlocks() {
	f.blocks.expire()
	if f.blocks.isBusy() {
		return
	}

	earliest := f.FirstProvenHeight()
	var remaining uint64
	if all := (gap{floor: f.Retention.Floor(), earliest: earliest}); !all.isEmpty() {
		remaining, _ = f.blocks.offer(all, f.Peers.Connected())
	}

	if remaining == 0 {
		f.progress.finish(earliest)
	} else if f.mayRequest() && f.blocks.requestNext() {
		f.progress.advance(earliest, remaining, f.Clock.Now())
	}
}

// mayRequest reports whether the node has a block by which to verify older ones, and has no newer ones to fetch.
func (f *Fetcher) mayRequest() bool {
	return f.Store.EarliestHeight() <= f.Store.Head() && !f.IsCatchingUp()
}

func (f *Fetcher) hasSpace(size int) (bool, error) {
	hasSpace, err := f.Retention.HasSpareSpace(size)
	f.lacksSpace.Store(!hasSpace)

	return hasSpace && err == nil, err
}

// announceDraws calls OnDraws once backfill rests, because each call can start the audit of all draws again.
func (f *Fetcher) announceDraws(isBusy bool, seedless gap) {
	f.hasNewDraws = f.hasNewDraws || isBusy
	if isBusy || !f.hasNewDraws {
		return
	}

	proven := f.FirstProvenHeight()
	if f.blockProgress(proven).isActive() || f.seedProgress(seedless).isActive() {
		return
	}

	f.hasNewDraws = false
	f.OnDraws(max(proven, seedless.earliest))
}
