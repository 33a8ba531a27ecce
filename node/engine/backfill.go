package engine

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/catchup/backfill"
	"github.com/posnet/posnet/node/catchup/statesync"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/fairness"
	"github.com/posnet/posnet/node/health"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool/admission"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// maxBackfillLag is the number of blocks by which a node can be behind, and still request old ones. On a fast chain,
	// the peers are a block or two ahead most of the time.
	maxBackfillLag = 4
	// connectingTime is how long after its start a node expects that an absent peer has its missing blocks.
	connectingTime = 5 * time.Second
)

// backfiller fits the fetching of old blocks into the other work of the node. It tells the fetcher when new blocks
// come first, and passes the fetched draws to the audit.
//
// Only maintenance may call step and mayContinueWithoutPause. The other methods are safe for concurrent use.
type backfiller struct {
	fetcher *backfill.Fetcher

	auditor   *fairness.Auditor
	hasGuests bool // then the participants of a backfilled draw are unknown

	// These are only read.
	chain     *chain.Chain
	peers     *peers.Tracker
	links     Links
	admission *admission.Controller
	stateSync *statesync.Client
	health    *health.Monitor
}

func (e *Engine) newBackfiller() (*backfiller, error) {
	o := &e.options
	b := &backfiller{
		auditor: e.auditor, hasGuests: o.Genesis.Params.Guests,
		chain: e.chain, peers: e.peers, links: o.Links, admission: e.admission, stateSync: e.stateSync, health: e.health,
	}

	firstExecuted, err := e.chain.FirstDrawHeight()
	if err != nil {
		return nil, err
	}
	b.auditor.Reset(firstExecuted)

	b.fetcher, err = backfill.New(backfill.Config{
		Genesis: o.Genesis, Network: e.network, Store: o.Data.Store, Retention: e.pruner,
		Links: o.Links, Peers: e.peers, Clock: e.clock, Logger: e.log,
		IsCatchingUp: b.isCatchingUp, IsDeciding: b.isDeciding, IsConnecting: b.isConnecting, OnDraws: b.auditDraws,
		Wake: func() { e.maintenance.wake() }, OnInvalid: e.metrics.invalidMessages.Inc,
		OnStored: func(blocks int) {
			e.metrics.backfilled.Add(float64(blocks))
			e.chain.AnnounceOlderBlocks()
		},
	})
	return b, err
}

// auditDraws adds the draws from a height on to the audit, unless their participants are unknown.
func (b *backfiller) auditDraws(first uint64) {
	if !b.hasGuests {
		b.auditor.Extend(first)
	}
}

// isCatchingUp reports whether block sync has work. A single peer cannot pretend that.
func (b *backfiller) isCatchingUp() bool {
	view := b.chain.View()
	head := view.Head()
	view.Close()

	isBehind := b.peers.Heights(head.Height, head.Next.Validators).Confirmed > head.Height+maxBackfillLag
	isStranded := checkArchive(b.stateSync) != nil
	return isBehind && !isStranded
}

// isConnecting reports whether the node has just started, and some peer has not reported its blocks yet.
func (b *backfiller) isConnecting() bool {
	// The status of a peer can arrive on its first link, before the second is up. A lost link resets Earliest.
	isSilent := func(p p2p.PeerInfo) bool {
		peer := b.peers.Get(p.Key)
		return !peer.Connected || peer.Earliest == 0
	}

	return b.health.Uptime() < connectingTime && slices.ContainsFunc(b.links.Peers(), isSilent)
}

func (b *backfiller) isDeciding() bool { return !b.admission.DecidingSince().IsZero() }

// step reports whether there was any work. An error is fatal.
func (b *backfiller) step() (bool, error) { return b.fetcher.Step() }

// mayContinueWithoutPause reports whether old blocks are being stored while the validators decide on no new one. A
// replacement of nodes waits for those blocks.
func (b *backfiller) mayContinueWithoutPause() bool {
	return b.fetcher.WasBusy() && !b.isDeciding()
}

func (b *backfiller) firstProvenHeight() uint64 { return b.fetcher.FirstProvenHeight() }

// addProgress adds the progress of backfill to a status.
func (b *backfiller) addProgress(s *message.Status) {
	progress, earliest := b.fetcher.Status()
	s.Backfill = &progress
	s.EarliestHeight = min(earliest, s.Height+1) // a snapshot can have been installed meanwhile
}

func (b *backfiller) remainingBlocks() uint64 {
	progress, _ := b.fetcher.Status()
	return progress.Remaining
}

// WillHave reports whether the node is fetching a block or its draw, or has just got it.
func (b *Backend) WillHave(height uint64, isDraw bool) bool {
	return b.engine.backfill.fetcher.WillHave(errdefs.Missing{Height: height, IsDraw: isDraw})
}
