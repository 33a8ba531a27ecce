package faults_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// signSlot identifies a message that a validator may sign only once.
type signSlot struct {
	validator types.PublicKey
	height    uint64
	round     uint32
	kind      string // "proposal", "prevote", "precommit"
}

// p2pObserver is a silent validator that receives all messages which the others broadcast.
type p2pObserver struct {
	t  *testing.T
	mu sync.Mutex
	// messages contains the hash of each signed message. Two different messages in a slot are
	// equivocation.
	messages     map[signSlot]types.Hash
	messageCount int
}

func startObserver(t *testing.T, n *processes.Network, planned *processes.Process) *p2pObserver {
	t.Helper()
	e := &p2pObserver{t: t, messages: map[signSlot]types.Hash{}}
	c := planned.Config
	peers := make([]p2p.Peer, len(c.Peers))
	for i, p := range c.Peers {
		peers[i] = p2p.Peer(p)
	}
	mesh, err := p2p.New(p2p.Config{
		Key: n.Design.Keys[c.Name].Sign, Network: n.Genesis.Network(), Name: c.Name, Listen: c.Listen.P2P, Peers: peers, Handler: e,
	})
	if err != nil {
		t.Fatal(err)
	}
	mesh.Start()
	t.Cleanup(mesh.Close)
	return e
}

func (e *p2pObserver) Message(_ types.PublicKey, kind p2p.Kind, payload []byte) {
	switch kind {
	case p2p.KindVote:
		v, err := types.DecodeVote(payload)
		e.record(signSlot{v.Validator, v.Height, v.Round, v.Kind.String()}, payload, err)
	case p2p.KindProposal:
		p, err := types.DecodeProposal(payload)
		if err == nil {
			e.record(signSlot{p.Validator, p.Height, p.Round, "proposal"}, payload, nil)
		}
	}
}

// record stores a message. Peers also forward messages of others.
func (e *p2pObserver) record(at signSlot, payload []byte, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err != nil {
		e.t.Errorf("a node sent an invalid message: %v", err)
		return
	}
	digest := types.SumHash(payload)
	if before, again := e.messages[at]; again && before != digest {
		e.t.Errorf("%s equivocated: it sent two different messages as %s", at.validator.Short(), at)
	}
	e.messages[at] = digest
	e.messageCount++
}

func (e *p2pObserver) LinkUp(types.PublicKey) {}

func (e *p2pObserver) LinkDown(types.PublicKey) {}

func (e *p2pObserver) count() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.messageCount
}

// messagesOf returns the messages of a validator from a height on.
func (e *p2pObserver) messagesOf(validator types.PublicKey, from uint64) map[signSlot]types.Hash {
	e.mu.Lock()
	defer e.mu.Unlock()
	out := map[signSlot]types.Hash{}
	for at, digest := range e.messages {
		if at.validator == validator && at.height >= from {
			out[at] = digest
		}
	}
	return out
}

func (p signSlot) String() string {
	return fmt.Sprintf("%s of height %d, round %d", p.kind, p.height, p.round)
}
