package engine

import (
	"errors"
	"time"

	"github.com/posnet/posnet/internal/basics/failpoint"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

// executeAction executes an action of the core and returns the events that follow from it. If the signer
// refuses to sign, there is no event: for the core the message is lost.
func (e *Engine) executeAction(action consensus.Action) []consensus.Event {
	switch a := action.(type) {
	case consensus.Sign:
		return e.sign(a)
	case consensus.BuildBlock:
		if !e.duties.DeferBuild(a) {
			return []consensus.Event{e.builder.Build(a)}
		}
	case consensus.CheckBlock:
		return e.proposals.Check(a.Proposal, a.HasQuorum)
	case consensus.Decide:
		e.rounds.Decide(&a.Certificate)
		return e.decide(&a.Certificate)
	case consensus.SetTimer:
		e.setTimer(a)
	case consensus.BroadcastRoundStatus:
		e.options.Links.Broadcast(EncodeMessage(a.Status))
	case consensus.SendTo:
		e.sendMessage(a.To, a.Message)
	case consensus.PeerAhead:
		e.peers.RaiseHeight(a.From, a.Height-1)
		e.onPeerHeight(a.Height - 1)
	case consensus.ReportEvidence:
		e.evidence.AddVotes(a.Evidence)
	}
	return nil
}

// sign signs an own message, and sends it to the peers and to the core. The signer may refuse to
// equivocate. Any other error is that of the disk, and fatal.
func (e *Engine) sign(a consensus.Sign) []consensus.Event {
	a, ok := e.voting.KeepAboveFloor(a)
	if !ok || e.holdPrecommit(a) {
		return nil
	}

	var records []byte
	if a.Lock != nil {
		x := e.proposals.Reexecute(a.Lock.Proposal)
		if x == nil {
			e.log.Error("cannot execute the block to precommit", "block", a.Lock.Proposal.Block())
			return nil
		}
		records = types.EncodeRecords(x.Block.Records)
	}
	message, err := e.signer.Sign(a.Message, a.Lock, records)
	if errors.Is(err, signer.ErrRefused) {
		e.log.Warn("refused to sign", "error", err)
		return nil
	}
	if err != nil {
		e.fail(err)
		return nil
	}
	if a.Lock != nil {
		e.proposals.Lock(a.Lock.Proposal.Block())
	}

	e.rounds.Verified(e.self, message, e.chain.Next().Validators)
	e.sendMessage(a.To, message)
	e.duties.OnSigned(message)
	if vote, ok := message.(*types.Vote); ok {
		e.inbox.voteBatcher.addOwn(vote, e.chain.Next().Validators)
		e.auditOwnVote(vote)
	}

	failpoint.Hit(failpoint.Sent)
	return []consensus.Event{consensus.MessageReceived{Message: types.AssumeVerified(message)}}
}

// skipToFloor makes a validator skip rounds although the core asks for no vote. That happens if peers have returned
// its earlier votes of the current round.
func (e *Engine) skipToFloor() {
	a, ok := e.voting.PrevoteAtFloor()
	if step := e.core.CurrentStep(); !ok || step != consensus.StepPrevote && step != consensus.StepPrecommit {
		return
	}

	for _, event := range e.sign(a) {
		e.step(event)
	}
}

// sendMessage sends a message of consensus to a peer, or to all if the key is zero.
func (e *Engine) sendMessage(to types.PublicKey, message any) {
	send := func(kind p2p.Kind, payload []byte) {
		if to.IsZero() {
			e.options.Links.Broadcast(kind, payload)
		} else {
			e.options.Links.Send(to, kind, payload)
		}
	}

	if p, ok := message.(*types.Proposal); ok {
		if !to.IsZero() && e.line.MayCarryProposal(to) { // if not, the peer's next status asks again
			return
		}

		if records := e.duties.SystemRecordsOf(p); len(records) > 0 {
			// The proposal of a faulty validator may list several large records.
			if payload := types.EncodeRecords(records); len(payload) <= p2p.KindSystemRecords.MaxBytes() {
				send(p2p.KindSystemRecords, payload)
			}
		}
	}

	send(EncodeMessage(message))
}

// setTimer starts a timer of the core.
func (e *Engine) setTimer(a consensus.SetTimer) {
	var extra time.Duration
	if a.Timer.Kind == consensus.ProposeTimer {
		extra = e.duties.OnProposeTimer(a.Timer)
		e.rounds.AwaitProposal(a.Timer, a.After+extra)
	}

	e.clock.AfterFunc(a.After+extra, func() { e.postEvent(consensus.TimerFired{Timer: a.Timer}) })
}
