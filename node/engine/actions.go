package engine

import (
	"errors"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/failpoint"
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
		if !e.deferBuild(a) {
			return []consensus.Event{e.buildBlock(a)}
		}
	case consensus.CheckBlock:
		return e.checkProposal(a.Proposal, a.HasQuorum)
	case consensus.Decide:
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
		e.addEvidence(a.Evidence)
	}
	return nil
}

// sign signs an own message, and sends it to the peers and to the core. The signer may refuse to
// equivocate. Any other error is that of the disk, and fatal.
func (e *Engine) sign(a consensus.Sign) []consensus.Event {
	var records []byte
	if a.Lock != nil {
		x := e.reexecute(a.Lock.Proposal)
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
		e.proposedBlocks.locked = a.Lock.Proposal.Block()
	}

	e.sendMessage(a.To, message)
	if v := e.ownPrecommit(e.self, message); v != nil {
		e.staking.attendance.Observe(v)
	}

	failpoint.Hit(failpoint.Sent)
	return []consensus.Event{consensus.MessageReceived{Message: types.AssumeVerified(message)}}
}

// addEvidence stores two conflicting votes and sends both to the peers, which may have
// received only one of them.
func (e *Engine) addEvidence(evidence types.Evidence) {
	added, err := e.evidencePool.Add(evidence)
	if err != nil {
		e.fail(err)
		return
	}
	if !added {
		return
	}
	first := &evidence.First
	e.log.Warn("validator equivocated", "validator", e.chain.Name(first.Validator), "key", first.Validator.Short(),
		"height", first.Height, "round", first.Round, "kind", first.Kind.String())
	e.options.Links.Broadcast(EncodeMessage(first))
	e.options.Links.Broadcast(EncodeMessage(&evidence.Second))
	e.onNewEvidence(first.Validator)
}
