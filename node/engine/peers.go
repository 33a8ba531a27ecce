package engine

import (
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
	e.peers.Connect(peer)
	e.postEvent(consensus.PeerConnectionChanged{Validator: peer, Connected: true})
	e.peering.Greet(peer)
	e.admission.Announce(func(records []byte) { e.sendRecords(peer, records) })
}

// LinkDown implements p2p.Handler.
func (e *Engine) LinkDown(peer types.PublicKey) {
	e.peers.Disconnect(peer)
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
}

// SetPeers replaces the configured peers, which double-sign protection and state sync wait for.
func (e *Engine) SetPeers(list []config.Peer) {
	keys := peerKeys(list)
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

// gossip sends encoded records to all peers.
func (e *Engine) gossip(records []byte) { e.options.Links.Broadcast(p2p.KindRecords, records) }

// sendRecords sends encoded records to one peer.
func (e *Engine) sendRecords(to types.PublicKey, records []byte) {
	e.options.Links.Send(to, p2p.KindRecords, records)
}
