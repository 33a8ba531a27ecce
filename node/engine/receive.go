package engine

import (
	"github.com/posnet/posnet/node/blocksync"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/misbehavior"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// Message implements p2p.Handler. It decodes and verifies messages on the goroutine of the connection, so
// that the main loop gets only valid ones. Invalid messages are logged and have no other consequence.
func (e *Engine) Message(from types.PublicKey, kind p2p.Kind, payload []byte) {
	if err := e.receive(from, kind, payload); err != nil {
		e.rejectMessage(from, kind, err)
	}
}

func (e *Engine) rejectMessage(from types.PublicKey, kind p2p.Kind, reason error) {
	e.metrics.invalidMessages.Inc()
	e.log.Warn("invalid message", "peer", from.Short(), "kind", kind.String(), "error", reason)
}

func (e *Engine) receive(from types.PublicKey, kind p2p.Kind, payload []byte) error {
	switch kind {
	case p2p.KindProposal, p2p.KindVote, p2p.KindCandidate, p2p.KindPass:
		return e.receiveSigned(from, kind, payload)
	case p2p.KindRoundStatus:
		return e.receiveRoundStatus(from, payload)
	case p2p.KindRecords:
		return e.admission.ReceiveGossip(from, payload)
	case p2p.KindRecordsRequest:
		return e.proposals.Server.HandleRequest(from, payload)
	case p2p.KindRecordsResponse:
		return e.proposals.Client.HandleResponse(from, payload)
	case p2p.KindBlocksRequest:
		return blocksync.Serve(e.options.Data.Store, e.options.Links, from, payload)
	case p2p.KindBlocksResponse:
		if e.backfill.fetcher != nil && e.backfill.fetcher.HandleBlocks(from, payload) {
			return nil
		}
		return e.blockSync.HandleResponse(from, payload)
	case p2p.KindSnapshotRequest:
		return e.snapshotServer.HandleRequest(from, payload)
	case p2p.KindSnapshotResponse:
		if e.backfill.fetcher != nil && e.backfill.fetcher.HandlePiece(from, payload) {
			return nil
		}
		return e.stateSync.HandleResponse(from, payload)
	case p2p.KindNodeInfo:
		return e.peering.ReceiveInfo(from, payload)
	case p2p.KindStatus:
		return e.peering.ReceiveStatus(from, payload)
	case p2p.KindSystemRecords, p2p.KindEvidence, p2p.KindBlockNeeded:
		return e.duties.Receive(from, kind, payload)
	}
	return nil
}

// receiveSigned verifies a message of a validator and passes it to the core. It drops messages that belong
// neither to the current height nor to the next one.
func (e *Engine) receiveSigned(from types.PublicKey, kind p2p.Kind, payload []byte) error {
	m, err := DecodeSigned(kind, payload)
	if err != nil {
		return err
	}
	earlier, isConflict := e.evidence.Observe(m)
	e.duties.Observe(from, m)

	height, signer, _ := m.Signed()
	view := e.chain.View()
	validators := view.State().Validators(height)
	isDecided := height <= view.State().Height()
	view.Close()

	e.rounds.Arrived(from, m, validators)
	if isConflict {
		e.rounds.Equivocated(from, earlier, m, validators)
	}

	vote, isVote := m.(*types.Vote)
	if isVote && signer == from {
		e.voteAudit.Observe(vote, validators)
	}
	if isDecided {
		return nil
	}
	if validators == nil {
		if signer == from { // the connection authenticates only the peer
			e.peering.OnDropped(from, height)
		}
		return nil
	}

	if isVote && (misbehavior.IsFalseLock(vote, e.self) || e.voteBatcher.add(from, vote, validators)) {
		return nil
	}

	verified, err := types.VerifyMessage(m, e.network, validators)
	if err != nil {
		e.rounds.Refuted(from, m)
		return err
	}
	e.rounds.Verified(from, m, validators)

	if kind == p2p.KindVote && signer == e.self {
		e.voting.ObserveOwnVote(height)
	}

	e.postMessages([]types.Verified{verified})
	return nil
}

// postMessages passes verified messages to the core, with one call on the main loop.
func (e *Engine) postMessages(messages []types.Verified) {
	for _, m := range messages {
		height, signer, _ := m.Value().Signed()
		e.peering.OnSignedHeight(signer, height)
	}

	e.enqueueCall(func() {
		for _, m := range messages {
			e.voting.ObserveSigned(m.Value())
			e.step(consensus.MessageReceived{Message: m})
		}
	})
}

func (e *Engine) newVoteBatcher() *voteBatcher {
	return &voteBatcher{
		self:    e.self,
		network: e.network,
		clock:   e.clock,
		head: func() uint64 {
			height, _ := e.chain.Height()
			return height
		},
		deliver: e.postMessages,
		accept:  func(r *receivedVote) { e.rounds.Verified(r.peer, r.vote, r.validators) },
		reject: func(r *receivedVote) {
			e.rounds.Refuted(r.peer, r.vote)
			e.rejectMessage(r.peer, p2p.KindVote, types.ErrBadSignature)
		},
	}
}

func (e *Engine) receiveRoundStatus(from types.PublicKey, payload []byte) error {
	s, err := consensus.DecodeRoundStatus(payload)
	if err != nil {
		return err
	}
	if err := types.CheckHeight(s.Height); err != nil {
		return err
	}

	e.voting.ObserveRound(from, s)

	// A validator that has lost its disk looks for its own votes in the response.
	e.voteBatcher.flushVotesOf(from, &s)
	e.postEvent(consensus.RoundStatusReceived{From: from, Status: s})
	return nil
}
