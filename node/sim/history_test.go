package sim

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/catchup/blocksync"
	"github.com/posnet/posnet/node/catchup/statesync"
	"github.com/posnet/posnet/node/p2p"
)

func TestHistorySurvivesReplacements(t *testing.T) {
	suitetest.Long(t)

	total := testSeeds(t, suitetest.Seeds(t, 2, 30), replacementScenario)

	requireEvents(t, map[string]int{"backfill": total.Backfilled, "power failure": total.PowerFailures, "delegation": total.Delegations})
}

// replacementScenario returns four pruning validators and a lying full node. Even seeds have staking.
func replacementScenario(seed, _ uint64) *Scenario {
	const validators = 4
	rng := seeded(seed, 11)

	s := faultFree(seed, 0, validators, &Engines{Clients: 2, SnapshotInterval: 3, KeepBlocks: 20 + rng.Uint64N(10)})
	s.Heights = ^uint64(0) // the clients continue until all nodes are replaced
	s.Interval = time.Second
	s.MaxStall = maxEngineStall
	if seed%2 == 0 {
		s.Engines.staking = randomStaking(rng, false)
		s.Epochs[0].Set = s.makeSet([]uint64{2000, 2000, 2000, 2000})
	}
	s.addFullNode()
	s.Adversaries[validators] = historyForger{}

	s.Engines.drive = func(w *Simulation) {
		for w.failure == nil && w.progress < s.Engines.KeepBlocks {
			w.renewSnapshots()
		}
		for _, n := range w.nodes[:validators] {
			w.renewSnapshots()
			w.replace(n)
		}
		w.Heights = w.progress
	}
	return s
}

func (w *Simulation) runUntil(what string, holds func() bool) {
	for deadline := w.now + w.MaxStall; w.failure == nil && !holds(); {
		if !w.runNext(deadline) {
			w.fail("not within %v: %s%s", w.MaxStall, what, w.nodeStates())
		}
	}
}

// renewSnapshots lets the snapshots age, and waits for the next one.
func (w *Simulation) renewSnapshots() {
	suspension(w.now, 2*time.Minute).add(w, 1)

	height := w.progress + w.Engines.SnapshotInterval + 1
	w.runUntil("the chain grows", func() bool { return w.progress >= height })
}

// replace wipes a node, and lets its power fail soon after the state sync. It must get its history back.
func (w *Simulation) replace(n *node) {
	n.crash()
	n.loseDisk()
	n.start()
	w.runUntil(n.name+" installs a snapshot", func() bool { return n.head > 0 })
	n.syncsUntilFailure = 1 + w.rng.IntN(8)

	w.runUntil(n.name+" votes and has its history", func() bool {
		p, isUp := n.process.(*engineProcess)
		if !isUp || p.head+1-p.data.Store.EarliestHeight() < w.Engines.KeepBlocks {
			return false
		}

		s, err := p.engine.Backend().Status(context.Background())
		return err == nil && s.Voting && !s.Backfill.Active && s.FirstSeedHeight() == s.EarliestHeight
	})

	// The chain would also refill the window by itself.
	if p, isUp := n.process.(*engineProcess); isUp && p.firstExecutedHeight() == p.data.Store.EarliestHeight() {
		w.fail("%s has backfilled no block", n.name)
	}
}

// historyForger falsifies each response with blocks or seeds.
type historyForger struct{ honest }

func (historyForger) handleSend(n *node, to int, message any) bool {
	m := newRawMessage(message)
	piece, seeds, _ := statesync.DecodePiece(m.bytes)
	if hasSeeds := m.kind == p2p.KindSnapshotResponse && piece.Kind == statesync.KindSeeds && len(seeds) > 0; hasSeeds {
		seeds = bytes.Clone(seeds)
		seeds[n.w.rng.IntN(len(seeds))] ^= 1
		n.transmit(to, rawMessage{m.kind, piece.Encode(seeds)})
		return true
	}
	if m.kind != p2p.KindBlocksResponse {
		return false
	}
	blocks, _ := blocksync.DecodeResponse(bytes.Clone(m.bytes))
	if len(blocks) == 0 {
		return false
	}

	rng := n.w.rng
	i := rng.IntN(len(blocks))
	switch b := &blocks[i]; rng.IntN(4) {
	case 0:
		b.Block[rng.IntN(len(b.Block))] ^= 1
	case 1:
		b.Certificate[rng.IntN(len(b.Certificate))] ^= 1
	case 2:
		_, certificate, _ := b.Decode()
		certificate.Signatures = certificate.Signatures[:1]
		b.Certificate = certificate.Encode()
	default:
		blocks = blocks[:i]
	}

	n.transmit(to, rawMessage{m.kind, blocksync.EncodeResponse(blocks)})
	return true
}
