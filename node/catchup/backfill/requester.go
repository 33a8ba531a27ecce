package backfill

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/catchup/statesync"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

var (
	errTimeout     = fmt.Errorf("the peer did not respond within %v", requestTimeout)
	errUndelivered = errors.New("the peer did not send a block that it announces")
)

// requester sends the requests for one kind of data, to one peer at a time. T is the content of a response.
type requester[T any] struct {
	*sources[T]
	config *Config

	subject string // for the log
	kind    p2p.Kind
	encode  func(request) []byte
}

// newPieceRequester returns a requester for a kind of piece. The content of its responses is still encoded.
func newPieceRequester(c *Config, subject string, kind uint8) requester[[]byte] {
	encode := func(r request) []byte { return statesync.Piece{Kind: kind, Height: r.from, Index: r.to}.Encode(nil) }

	return requester[[]byte]{sources: newSources[[]byte](), config: c, subject: subject, kind: p2p.KindSnapshotRequest, encode: encode}
}

func (r requester[T]) send(peer types.PublicKey, from, to uint64) {
	sent := request{peer: peer, from: from, to: to, sentAt: r.config.Clock.Now()}
	r.expect(sent)

	if !r.config.Links.Send(peer, r.kind, r.encode(sent)) {
		r.cancel(peer)
	}
}

// expire gives up a peer that has not responded in time.
func (r requester[T]) expire() {
	if _, awaited := r.current(); awaited != nil && r.config.Clock.Now().Sub(awaited.sentAt) >= requestTimeout {
		r.giveUp(awaited.peer, errTimeout)
	}
}

// isBusy reports whether the node waits for a response, or still has one.
func (r requester[T]) isBusy() bool {
	received, awaited := r.current()
	return received != nil || awaited != nil
}

func (r requester[T]) giveUp(peer types.PublicKey, reason error) {
	r.recordFailure(peer, r.config.Clock.Now())
	r.config.Logger.Warn("backfill from peer failed, trying another", "peer", peer.Short(), "subject", r.subject, "error", reason)
}

// reject gives up a peer that has sent wrong data.
func (r requester[T]) reject(peer types.PublicKey, fault error) {
	r.config.OnInvalid()
	r.giveUp(peer, fault)
}

// skip gives up a peer that lacks a piece, which is no fault. It may have the piece later.
func (r requester[T]) skip(peer types.PublicKey) {
	r.recordLack(peer, r.config.Clock.Now())
	r.config.Logger.Debug("peer lacks data for backfill, trying another", "peer", peer.Short(), "subject", r.subject)
}
