// Package parttest gives tests of the parts of the engine a node to work on.
package parttest

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/congestion"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/pool/admission"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Node has the real chain, pool and signer of the validator alice of testchain.StakingGenesis. It has no main loop:
// the test takes its place.
type Node struct {
	Self   types.PublicKey
	Forged *testchain.Chain // has the same blocks as Chain

	Data      *store.Data
	Chain     *chain.Chain
	Pool      *pool.Pool
	Verifier  *admission.Verifier
	Admission *admission.Controller
	Signer    *signer.Signer
	Peers     *peers.Tracker
	Line      *congestion.Line
	Clock     clock.Clock
	Logger    *slog.Logger

	Sent   []Message
	Events []consensus.Event // for the core

	t        *testing.T
	log      bytes.Buffer
	mainLoop sync.Mutex // held by the test, except in Wait
}

// Message is a message that the node has sent.
type Message struct {
	To      types.PublicKey // zero for all peers
	Kind    p2p.Kind
	Payload []byte
}

// Run runs a test in virtual time, an hour after the genesis.
func Run(t *testing.T, test func(t *testing.T, n *Node)) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(testchain.GenesisTime.Std()) + time.Hour)

		n := newNode(t)
		n.mainLoop.Lock()
		defer n.mainLoop.Unlock()

		test(t, n)
	})
}

func newNode(t *testing.T) *Node {
	g := testchain.StakingGenesis()
	n := &Node{Self: Key("alice"), Forged: testchain.New(g), Data: store.NewMemory(), t: t}
	n.Clock = serialClock{mainLoop: &n.mainLoop}
	n.Logger = slog.New(slog.NewTextHandler(&n.log, nil))
	n.Peers = peers.NewTracker(n.Clock)
	n.Line = congestion.New(p2p.NoTraffic, n.Clock, time.Second)

	var err error
	n.Chain, err = chain.Open(g, n.Data.Store)
	n.Must(err)
	network := n.Chain.State().Network()
	n.Signer, err = signer.New(testchain.Key("alice"), network, n.Data.SignState, 1)
	n.Must(err)

	n.Pool = pool.New(g.Authority, n.Chain.AccountNonce)
	n.Verifier = &admission.Verifier{
		Pool: n.Pool, Verifier: types.RecordVerifier{Network: network, Authority: g.Authority},
	}
	n.Admission = admission.New(admission.Config{
		Self: Key("alice"), Chain: n.Chain, Pool: n.Pool, Verifier: n.Verifier, Peers: n.Peers, Clock: n.Clock, Logger: n.Logger,
		Line:            n.Line,
		CheckLag:        func() error { return nil },
		Gossip:          func(records []byte) { n.Broadcast(p2p.KindRecords, records) },
		OnVerified:      func() {},
		OnInvalidGossip: func() {},
	})

	return n
}

// Key returns the public key of a name.
func Key(name string) types.PublicKey { return testchain.Key(name).Public() }

// Wait advances the virtual time, and lets the timers finish.
func (n *Node) Wait(d time.Duration) {
	n.mainLoop.Unlock()
	defer n.mainLoop.Lock()

	time.Sleep(d)
	synctest.Wait()
}

// serialClock runs each timer as a turn of the main loop.
type serialClock struct {
	clock.System
	mainLoop *sync.Mutex
}

func (c serialClock) AfterFunc(d time.Duration, call func()) clock.Timer {
	return c.System.AfterFunc(d, func() {
		c.mainLoop.Lock()
		defer c.mainLoop.Unlock()

		call()
	})
}

// Must ends the test after an error.
func (n *Node) Must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// Commit appends a block to both chains.
func (n *Node) Commit(records ...*types.Record) chain.DecidedBlock {
	n.t.Helper()
	b := n.Forged.Add(records...)

	var verified []types.VerifiedRecord
	for _, r := range b.Records {
		verified = append(verified, types.AssumeRecordVerified(r))
	}
	executed, err := n.Chain.Next().Execute(b.Header, verified)
	n.Must(err)

	decided := chain.DecidedBlock{ExecutedBlock: executed, Raw: b.Encode(), Certificate: b.Certificate}
	n.Must(n.Chain.Advance(decided))
	_, err = n.Chain.Persist(func([]chain.DecidedBlock) { n.Pool.Commit(b.Block, types.TimeOf(n.Clock.Now())) })
	n.Must(err)
	n.Signer.Advance(b.Header.Height + 1)

	return decided
}

// AddToPool adds a record to the pool.
func (n *Node) AddToPool(r *types.Record) {
	n.t.Helper()
	n.Must(n.Pool.Add(types.AssumeRecordVerified(r), types.TimeOf(n.Clock.Now())))
}

// Vote returns a signed vote in round 0.
func (n *Node) Vote(name string, kind types.VoteKind, height uint64, block types.Hash) *types.Vote {
	v := &types.Vote{Kind: kind, Height: height, Block: block, Validator: Key(name)}
	v.Signature = testchain.Key(name).Sign(v.SignBytes(n.Chain.State().Network()))
	return v
}

// Send appends a message to Sent.
func (n *Node) Send(to types.PublicKey, kind p2p.Kind, payload []byte) bool {
	n.Sent = append(n.Sent, Message{to, kind, payload})
	return true
}

// Broadcast appends a message to Sent.
func (n *Node) Broadcast(kind p2p.Kind, payload []byte) { n.Send(types.PublicKey{}, kind, payload) }

// Step appends an event to Events.
func (n *Node) Step(event consensus.Event) { n.Events = append(n.Events, event) }

// Enqueue makes a call at once.
func (n *Node) Enqueue(call func()) { call() }

// Logged returns how often the log contains a text.
func (n *Node) Logged(text string) int { return strings.Count(n.log.String(), text) }
