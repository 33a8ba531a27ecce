package engine

import (
	"slices"
	"time"

	"github.com/posnet/posnet/internal/staking"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/peers"
	"github.com/posnet/posnet/node/types"
)

// Allowed reports whether a node may connect: the validators of the next two heights may, and jailed and banned
// ones. The mesh itself accepts the configured peers.
func (e *Engine) Allowed(key types.PublicKey) bool {
	view := e.chain.View()
	defer view.Close()
	state := view.State()

	if pools := state.Staking(); pools != nil {
		if v, ok := pools.Validator(key); ok && v.Status != staking.Removed {
			return true
		}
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
	e.options.Links.Send(peer, p2p.KindStatus, e.ownStatus())
	e.options.Links.Send(peer, p2p.KindNodeInfo, e.ownInfo())
	e.admission.Announce(func(records []byte) { e.sendRecords(peer, records) })
}

// LinkDown implements p2p.Handler.
func (e *Engine) LinkDown(peer types.PublicKey) {
	e.peers.Disconnect(peer)
	e.postEvent(consensus.PeerConnectionChanged{Validator: peer})
	e.enqueueCall(func() {
		e.stateSync.OnDisconnect(peer)
		e.blockSync.OnDisconnect(peer)

		if e.staking != nil {
			e.detectHalt()
			e.resumeBuild()
		}
	})
}

func (e *Engine) receiveStatus(from types.PublicKey, payload []byte) error {
	s, err := peers.DecodeStatus(payload)
	if err != nil {
		return err
	}

	isFirst := !e.peers.Get(from).Reported
	e.peers.Report(from, &s)

	head, _ := e.chain.Height()
	if s.Height <= head && !isFirst && !e.health.isolated.Load() {
		return nil // the next tick is early enough
	}
	e.enqueueCall(func() {
		e.checkDoubleSignGuard()
		e.onPeerHeight(s.Height)
		e.updateReadiness()
	})
	return nil
}

// onPeerHeight fetches blocks or a snapshot if a peer has a higher block.
func (e *Engine) onPeerHeight(height uint64) {
	if height > e.chain.Head().Height {
		e.blockSync.OnPeerHeight(height)
		e.stateSync.Poll()
	}
}

// onSignedHeight records that a validator signed a message of a height: it has the block
// before. If this node does not, it may have dropped the messages that decide that block,
// because it lacked an earlier one. They are not sent again soon, so it fetches the block.
func (e *Engine) onSignedHeight(validator types.PublicKey, height uint64) {
	if committed, _ := e.chain.Height(); height > committed+1 && e.peers.RaiseHeight(validator, height-1) {
		e.enqueueCall(func() { e.onPeerHeight(height - 1) })
	}
}

// linkGracePeriod is how long validators have to connect to a node that starts: the longest backoff
// between two dials. Until then the node waits for their proposals.
const linkGracePeriod = 2 * time.Second

// reportMissingLinks notifies the core of validators without a link. LinkDown covers only those that had
// one. Each round of the others would last until the propose timeout.
func (e *Engine) reportMissingLinks() {
	if e.uptime() < linkGracePeriod {
		return
	}

	next := e.chain.Next()
	for _, v := range slices.Concat(next.Validators.List(), next.NextValidators.List()) {
		if v.Key != e.self && !e.peers.Get(v.Key).Connected {
			e.step(consensus.PeerConnectionChanged{Validator: v.Key})
		}
	}
}

// onlineStake returns the stake of this node and of the connected validators.
func (e *Engine) onlineStake() uint64 {
	validators := e.chain.Next().Validators
	own, _ := validators.ByKey(e.self)

	online := own.Stake
	for _, p := range e.peers.Connected() {
		v, _ := validators.ByKey(p.Key)
		online += v.Stake
	}

	return online
}

// SetPeers replaces the configured peers, which double-sign protection and state sync wait for.
func (e *Engine) SetPeers(list []config.Peer) {
	keys := peerKeys(list)
	e.enqueueCall(func() {
		e.doubleSignGuard.Configured = keys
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

func (e *Engine) ownStatus() []byte {
	view := e.chain.View()
	defer view.Close()
	head := view.Head()
	return (&peers.Status{Height: head.Height, Hash: head.Hash, Earliest: e.chain.EarliestHeight(), Snapshot: e.snapshotServer.Newest()}).Encode()
}

func (e *Engine) ownInfo() []byte {
	info := peers.NodeInfo{Version: e.options.Version}
	for _, p := range e.peers.Connected() {
		info.Connected = append(info.Connected, p.Key)
	}
	return info.Encode()
}

func (e *Engine) receiveInfo(from types.PublicKey, payload []byte) error {
	info, err := peers.DecodeNodeInfo(payload)
	if err == nil {
		e.peers.SetInfo(from, info)
	}
	return err
}

// broadcastStatus reports the height of the chain to all peers.
func (e *Engine) broadcastStatus() { e.options.Links.Broadcast(p2p.KindStatus, e.ownStatus()) }
