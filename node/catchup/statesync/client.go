// Package statesync lets a node continue from a peer's snapshot of the state, if it cannot get
// the missing blocks or would prune them. It also serves snapshots to peers.
//
// The client verifies everything it receives. It starts with the validators of its own chain
// and follows their certified changes up to the header after the snapshot. That header
// contains the digest of the state, which covers the manifest, which covers each chunk. The
// chunks are staged in the store. They replace the state when all of them are there.
package statesync

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

const (
	// responseTimeout is how long a peer has to respond. Before the first chunk of a state
	// with ten million accounts, it reads the whole state.
	responseTimeout = 20 * time.Second
	// minBytesPerSecond is the slowest peer that is accepted. The offer and the chunks may each
	// take responseTimeout, and in addition the time for their bytes at this rate.
	minBytesPerSecond = 50_000
)

// Chain is the chain that a snapshot replaces.
type Chain interface {
	// Next returns the context of the height above the chain.
	Next() *validation.HeightContext
	// InstallSnapshot replaces the chain by the staged state. That is the state after a
	// block with this header, and has this digest.
	InstallSnapshot(header *types.Header, state types.Hash)
}

// Config is the configuration of a Client. All fields are required.
type Config struct {
	Network    types.Hash
	Self       types.PublicKey
	Configured []types.PublicKey // the configured peers; the owner of the chain may replace them
	KeepBlocks uint64            // how many blocks the node keeps, 0 for all
	Version    uint32            // the protocol version of the genesis
	Chain      Chain
	Store      store.Store
	Links      p2p.Sender
	Peers      *peers.Tracker
	Clock      clock.Clock
	Logger     *slog.Logger
	Enqueue    func(func()) // calls a function later on the goroutine that owns the chain
	Fail       func(error)  // stops the node because the store failed
}

// Client fetches a snapshot from one peer at a time. Meanwhile the node continues to fetch
// blocks, so that a peer cannot stop it with an invalid offer.
type Client struct {
	Config

	mu       sync.Mutex
	session  *session  // nil if no request is pending
	download *download // nil without a verified offer
	stall    stall

	strandedAt atomic.Uint64 // the last head at which an archive found its next block pruned; 0: none
}

// session is the exchange with one peer.
type session struct {
	peer        types.PublicKey
	deadline    time.Time // for the offer, or for all chunks; see minBytesPerSecond
	request     Piece     // whose response is expected; zero: none
	requestedAt time.Time // time of the last request
	offer       *offer
	validators  validation.ValidatorTracker // as far as the set changes of the peer lead
}

// download is a verified snapshot that is being staged. Another peer can continue it.
type download struct {
	*offer
	nextChunk int
}

func (d *download) complete() bool { return d.nextChunk == d.manifest.Chunks() }

// NewClient returns a client that has sent no request.
func NewClient(c Config) *Client { return &Client{Config: c} }

var (
	// errNoOffer means that the peer has no snapshot now, or serves too many other peers.
	errNoOffer = errors.New("the peer offers no snapshot")
	// errDisconnected means that a request cannot be sent.
	errDisconnected = errors.New("the peer is not connected")
	// errStore means that the node's own store has failed, and the node stops.
	errStore = errors.New("the store failed")
)

// checkStore stops the node if err, of its own store, is not nil.
func (c *Client) checkStore(err error) error {
	if err == nil {
		return nil
	}
	c.Fail(err)
	return errStore
}

// Poll starts a state sync if the node needs one, and replaces a peer that does not respond.
// Call it about once per second on the goroutine that owns the chain.
func (c *Client) Poll() {
	if !c.mu.TryLock() {
		return // a response is being verified
	}
	defer c.mu.Unlock()
	next := c.Chain.Next()
	head := next.Height - 1
	if c.download != nil && !c.localChain(head).mayInstall(c.download.height()) {
		c.discard() // block sync was faster
	}
	if c.session != nil {
		err := c.checkTimeout()
		if err == nil {
			return
		}
		c.endSession(err)
	}
	peer, ok := c.choosePeer(head, next.Validators)
	if !ok {
		return
	}
	if _, err := c.deleteUnprovenChanges(); err != nil {
		return
	}
	c.session = &session{
		peer: peer, deadline: c.Clock.Now().Add(responseTimeout), validators: c.newTracker(next.Validators, next.Height),
	}
	if err := c.request(Piece{Kind: KindOffer}); err != nil {
		c.endSession(err)
	}
}

func (c *Client) newTracker(set *types.ValidatorSet, height uint64) validation.ValidatorTracker {
	tracker := validation.NewValidatorTracker(c.Network, set, height)
	tracker.SetProtocolVersion(c.Version)
	return *tracker
}

// deleteUnprovenChanges deletes the stored changes of the validators that do not follow from the head, and reports
// whether there were any. It is for the owner of the chain.
func (c *Client) deleteUnprovenChanges() (bool, error) {
	next := c.Chain.Next()
	deletions, err := unprovenChanges(c.Store, c.newTracker(next.Validators, next.Height))
	if err == nil && len(deletions) > 0 {
		err = c.Store.PutMeta(deletions...)
	}
	return len(deletions) > 0, c.checkStore(err)
}

// discard deletes what is staged. The caller holds c.mu.
func (c *Client) discard() {
	c.session, c.download = nil, nil
	_ = c.checkStore(c.Store.DiscardStaged())
}

// checkTimeout returns an error if the peer takes too long.
func (c *Client) checkTimeout() error {
	switch now := c.Clock.Now(); {
	case now.Sub(c.session.requestedAt) >= responseTimeout:
		return fmt.Errorf("the peer did not respond within %v", responseTimeout)
	case !now.Before(c.session.deadline):
		return fmt.Errorf("the peer is too slow: it sends less than %d bytes per second", minBytesPerSecond)
	}
	return nil
}

func (c *Client) request(p Piece) error {
	s := c.session
	s.request, s.requestedAt = p, c.Clock.Now()
	if !c.Links.Send(s.peer, p2p.KindSnapshotRequest, p.Encode(nil)) {
		return errDisconnected
	}
	return nil
}

// endSession gives up the peer. What was verified stays for the next one.
func (c *Client) endSession(reason error) {
	peer := c.session.peer
	c.session = nil
	if errors.Is(reason, errNoOffer) {
		c.Peers.NoSnapshot(peer)
		c.Logger.Debug("peer offers no snapshot, trying another", "peer", peer.Short())
		return
	}
	c.Peers.SnapshotFailed(peer)
	c.Logger.Warn("state sync from peer failed, trying another", "peer", peer.Short(), "error", reason)
}

// OnDisconnect cancels the requests to a peer that disconnected.
func (c *Client) OnDisconnect(peer types.PublicKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.session != nil && c.session.peer == peer {
		c.endSession(errDisconnected)
	}
}

// HandleResponse verifies a piece and requests the next one. It is safe for concurrent use. Its
// error is a fault of the peer.
func (c *Client) HandleResponse(from types.PublicKey, payload []byte) error {
	next, err := c.handle(from, payload)
	if next != nil {
		c.Enqueue(next) // without c.mu, because it may wait for the owner of the chain
	}
	return err
}

// handle verifies a piece. It returns what the owner of the chain has to do next, or nil.
func (c *Client) handle(from types.PublicKey, payload []byte) (next func(), err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.session
	if s == nil || s.peer != from || s.request == (Piece{}) {
		return nil, p2p.ErrUnsolicited
	}
	request := s.request
	s.request = Piece{}
	s.deadline = s.deadline.Add(time.Duration(len(payload)) * time.Second / minBytesPerSecond)
	p, content, err := DecodePiece(payload)
	if err == nil && p != request {
		err = fmt.Errorf("the peer sent %v, expected %v", p, request)
	}
	if err == nil {
		err = c.handleContent(p, content)
	}
	switch {
	case errors.Is(err, errStore):
		return nil, nil
	case err != nil:
		c.endSession(err)
		if errors.Is(err, errDisconnected) || errors.Is(err, errNoOffer) {
			err = nil
		}
		return c.Poll, err
	case c.download != nil && c.download.complete():
		return c.install, nil
	}
	return nil, nil
}

// install replaces the chain by the snapshot, unless block sync was faster.
func (c *Client) install() {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.download
	if d == nil || !d.complete() {
		return
	}
	if head := c.Chain.Next().Height - 1; !c.localChain(head).mayInstall(d.height()) {
		c.discard()
		return
	}
	if deleted, err := c.deleteUnprovenChanges(); deleted || err != nil {
		c.discard() // the next session fetches the missing changes
		return
	}
	c.session, c.download = nil, nil
	c.Peers.ResetSnapshotBackoff()
	c.Chain.InstallSnapshot(d.header, d.next.State)
}

// handleContent verifies the content of a piece and requests the next one.
func (c *Client) handleContent(p Piece, content []byte) error {
	switch {
	case len(content) == 0 && p.Kind == KindOffer:
		return errNoOffer
	case len(content) == 0:
		return fmt.Errorf("the peer does not have %v", p)
	case p.Kind == KindOffer:
		return c.handleOffer(content)
	case p.Kind == KindSetChanges:
		return c.handleSetChanges(content)
	}
	return c.handleChunk(content)
}

func (c *Client) handleOffer(content []byte) error {
	o, err := decodeOffer(content)
	if err != nil {
		return err
	}
	if err := validation.CheckNetwork(o.next, c.Network); err != nil {
		return err
	}
	s := c.session
	next := s.validators.NextHeight()
	if o.height() < next {
		return fmt.Errorf("the snapshot has height %d, this node already has block %d", o.height(), next-1)
	}
	s.offer = o

	verified, err := blockmeta.LastValidatorSetChange(c.Store, next, o.height())
	if err != nil {
		return c.checkStore(err)
	}
	if verified != nil {
		s.validators = c.newTracker(verified.Validators, verified.Header.Height+1)
	}
	return c.requestSetChanges()
}

// requestSetChanges requests the changes of the validators up to the snapshot.
func (c *Client) requestSetChanges() error {
	s := c.session
	if s.validators.NextHeight() <= s.offer.height() {
		return c.request(Piece{Kind: KindSetChanges, Height: s.validators.NextHeight(), Index: s.offer.height()})
	}
	return c.verifyOffer()
}

// handleSetChanges follows the validators. It stores the proofs, because light clients and
// other nodes request them.
func (c *Client) handleSetChanges(content []byte) error {
	changes, err := DecodeSetChanges(content)
	if err != nil {
		return err
	}
	s := c.session
	var proofs []store.Change
	for _, change := range changes {
		if change.Header.Height > s.offer.height() {
			return fmt.Errorf("a change of the validators has height %d, expected at most %d", change.Header.Height, s.offer.height())
		}
		if change.Header.Validators == change.Header.NextValidators {
			return fmt.Errorf("the validators do not change after height %d", change.Header.Height)
		}

		hadSkipped := s.validators.HasSkipped()
		if err := s.validators.Advance(change.Header, change.Certificate, change.Validators); err != nil {
			return err
		}
		if !hadSkipped && s.validators.HasSkipped() {
			c.Logger.Info("state sync skipped validator sets", "peer", s.peer.Short(), "height", change.Header.Height)
		}

		if change.Header.Height <= c.Store.Head() {
			continue // block sync has stored it, and it may be pruned already
		}
		proofs = append(proofs,
			store.Change{Key: blockmeta.ValidatorSetKey(change.Validators.Hash()), Value: change.Validators.Encode()},
			store.Change{Key: blockmeta.ValidatorSetChangeKey(change.Header.Height), Value: blockmeta.EncodeCertifiedHeader(change.Header, change.Certificate.Encode())})
		for _, v := range change.Validators.List() {
			proofs = append(proofs, store.Change{Key: blockmeta.ValidatorNameKey(v.Key), Value: []byte(v.Name)})
		}
	}
	if len(changes) == 0 {
		return c.verifyOffer()
	}
	if err := c.checkStore(c.storeProofs(proofs)); err != nil {
		return err
	}
	return c.requestSetChanges()
}

// storeProofs stores the newest changes of the session. Later ones, of an earlier session, must follow from them.
func (c *Client) storeProofs(proofs []store.Change) error {
	if len(proofs) == 0 {
		return nil
	}

	deletions, err := unprovenChanges(c.Store, c.session.validators)
	if err != nil {
		return err
	}
	return c.Store.PutMeta(append(proofs, deletions...)...)
}

// verifyOffer checks the certificate of the offer. It then continues the current download, if
// that is the same snapshot, or starts a new one.
func (c *Client) verifyOffer() error {
	s := c.session
	if err := s.validators.Check(s.offer.next, s.offer.certificate); err != nil {
		return err
	}
	s.deadline = c.Clock.Now().Add(responseTimeout)
	if c.download == nil || !c.download.sameSnapshot(s.offer) {
		if err := c.checkStore(c.Store.DiscardStaged()); err != nil {
			return err
		}
		c.download = &download{offer: s.offer}
	}
	d := c.download
	c.Logger.Info("state sync started", "peer", s.peer.Short(), "height", d.height(), "digest", d.next.State.Short(),
		"chunks", d.manifest.Chunks(), "staged", d.nextChunk)
	return c.requestChunk()
}

// requestChunk requests the next chunk, if there is one.
func (c *Client) requestChunk() error {
	if d := c.download; !d.complete() {
		return c.request(Piece{Kind: KindChunk, Height: d.height(), Index: uint64(d.nextChunk)})
	}
	c.session.requestedAt = c.Clock.Now() // the session lasts until the snapshot is installed
	return nil
}

func (c *Client) handleChunk(content []byte) error {
	entries, err := decodeChunk(content)
	if err != nil {
		return err
	}
	if err := c.download.manifest.CheckChunk(c.download.nextChunk, entries); err != nil {
		return err
	}
	if err := c.checkStore(c.Store.StageSnapshot(entries...)); err != nil {
		return err
	}
	c.download.nextChunk++
	return c.requestChunk()
}
