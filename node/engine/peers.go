package engine

import (
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// Allowed reports whether a node may connect: the validators of the next two heights may, and jailed and banned
// ones. The mesh itself accepts the configured peers.
func (e *Engine) Allowed(key types.PublicKey) bool {
	view := e.chain.View()
	defer view.Close()
	state := view.State()

	if e.duties.HasPool(state, key) {
		return true
	}

	for above := uint64(1); above <= 2; above++ {
		if _, ok := state.Validators(state.Height() + above).Find(key); ok {
			return true
		}
	}
	return false
}

// LinkUp implements p2p.Handler. It sends the peer what it may have missed.
func (e *Engine) LinkUp(peer types.PublicKey) {
	if isNewBulkLink := e.peers.Get(peer).Connected; isNewBulkLink { // the old one has lost its responses
		e.enqueueCall(func() { e.blockSync.OnDisconnect(peer) })
	}

	e.peers.Connect(peer)
	e.postEvent(consensus.PeerConnectionChanged{Validator: peer, Connected: true})
	e.peering.Greet(peer)
	e.enqueueCall(func() { e.duties.OnConnect(peer) })
	e.admission.Announce(func(records []byte) { e.sendRecords(peer, records) })
}

// LinkDown implements p2p.Handler.
func (e *Engine) LinkDown(peer types.PublicKey) {
	e.peers.Disconnect(peer)
	e.voters.OnDisconnect(peer)
	e.peering.Dropped.OnDisconnect(peer)
	e.backfill.fetcher.OnDisconnect(peer)
	e.postEvent(consensus.PeerConnectionChanged{Validator: peer})
	e.enqueueCall(func() {
		e.stateSync.OnDisconnect(peer)
		e.blockSync.OnDisconnect(peer)
		e.duties.OnDisconnect()
	})
}

// onPeerHeight fetches blocks or a snapshot if a peer has a higher block.
func (e *Engine) onPeerHeight(height uint64) {
	if height > e.chain.Head().Height {
		e.blockSync.OnPeerHeight(height)
		e.stateSync.Poll()
	}
	e.recoverDropped()
}

// recoverDropped requests the blocks or messages that this node lacks because it was too far behind to verify votes.
// Block sync and the core would first wait for those votes, and with them the chain if this validator is drawn.
func (e *Engine) recoverDropped() {
	fetch, ask := e.peering.Dropped.Recover(e.chain.Head().Height, e.peers)
	if fetch {
		e.blockSync.Poll()
	}
	for _, peer := range ask {
		e.sendMessage(peer, e.core.RoundStatus())
	}
}

// SetPeers replaces the configured peers, which double-sign protection and state sync wait for. They also share the
// times of unsigned records.
func (e *Engine) SetPeers(list []config.Peer) {
	keys := peerKeys(list)
	e.admission.UnsignedTimes.SetPeers(keys)
	e.enqueueCall(func() {
		e.voting.SetPeers(keys)
		e.stateSync.Configured = keys
	})
}

func peerKeys(list []config.Peer) []types.PublicKey {
	keys := make([]types.PublicKey, len(list))
	for i, p := range list {
		keys[i] = p.Key
	}
	return keys
}

// SetFirstStart replaces Config.FirstStart. It has no effect on a validator that votes.
func (e *Engine) SetFirstStart(firstStart bool) {
	e.enqueueCall(func() { e.voting.SetFirstStart(firstStart) })
}

// SetHasStarted replaces Config.HasStarted. It has no effect on a validator that votes.
func (e *Engine) SetHasStarted(hasStarted bool) {
	e.enqueueCall(func() { e.voting.SetHasStarted(hasStarted) })
}

// gossip sends encoded records to all peers.
func (e *Engine) gossip(records []byte) { e.options.Links.Broadcast(p2p.KindRecords, records) }

// gossipLead is how long before a proposal the gossip must leave to be in it, within one data center.
const gossipLead = 25 * time.Millisecond

// gossipSlack returns for how long new records can wait for others without missing a block.
func (e *Engine) gossipSlack(step consensus.Step) time.Duration {
	// An order to mine starts blocks at any time. A test that mines often has a rule that gives no candidate.
	if e.requests.IsMined() || !e.builder.HasCandidate() {
		return 0
	}

	switch timing := e.options.Config.Consensus; step {
	case consensus.StepBlockInterval:
		return time.Duration(timing.MinBlockInterval) - e.idle() - gossipLead
	case consensus.StepPrevote: // the records leave with the precommit, which the next proposer usually awaits
		return time.Duration(timing.ProposeTimeout)
	case consensus.StepPrecommit, consensus.StepDecided:
		return time.Duration(timing.MinBlockInterval) - gossipLead
	default:
		return 0
	}
}

// sendRecords sends encoded records to one peer.
func (e *Engine) sendRecords(to types.PublicKey, records []byte) {
	e.options.Links.Send(to, p2p.KindRecords, records)
}
