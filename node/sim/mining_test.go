package sim

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// miningNetwork has equal validators with the builder rule "false", and gives them orders as posnet mine does.
type miningNetwork struct {
	*Network
	t       *testing.T
	stopped []types.PublicKey
	jailed  map[int]bool // at any time
	rounds  uint32       // that did not end with a block
}

// newMiningNetwork starts a network. Protocol version 0 has no staking.
func newMiningNetwork(t *testing.T, n uint64, validators int, protocol uint32, window uint64) *miningNetwork {
	t.Helper()

	s := faultFree(n, 0, validators, &Engines{rule: "false"})
	s.ProposeTimeout = time.Second
	s.Interval = time.Hour
	nodes := s.newEngineNodes()

	g := &genesis.Genesis{Name: "test", Time: StartTime, Authority: s.privateKey("authority", 0).Public()}
	g.Params = genesis.Params{OpenAccounts: true, Faucet: true, FaucetMax: initialBalance, MaxUnsignedPerSecond: 100}
	if g.ProtocolVersion = protocol; protocol > 0 {
		g.Params.Staking = genesis.DefaultStaking()
		g.Params.Staking.Downtime.WindowBlocks = window
	}
	for _, node := range nodes {
		g.Validators = append(g.Validators, genesis.Validator{
			Name: node.Config.Name, Key: node.Keys.Sign.Public(), VRFKey: node.Keys.VRF.Public(), Stake: 100,
		})
	}

	network, err := NewNetwork(n, g, nodes, traceOutput())
	if err != nil {
		t.Fatal(err)
	}

	m := &miningNetwork{Network: network, t: t, jailed: map[int]bool{}}
	m.SetTiming(Timing{})
	m.OnCommit(m.observe)
	for i := range nodes {
		m.Start(i)
	}
	m.advance(t, 3*time.Second)
	return m
}

func (m *miningNetwork) observe(b *types.Block) {
	m.rounds += b.Header.Round
	if m.w.pools() == nil {
		return
	}

	for i, key := range m.w.Keys {
		if v, _ := m.w.pools().Validator(key); v.Status == staking.Jailed {
			m.jailed[i] = true
		}
	}
}

func (m *miningNetwork) height() uint64 { return m.w.reference.height() }

func (m *miningNetwork) stopOnPurpose(node int) {
	m.Stop(node)
	m.stopped = append(m.stopped, m.w.Keys[node])
}

// order reaches one node after the other, which takes longer than a block.
func (m *miningNetwork) order(height uint64, duration time.Duration) {
	for _, i := range m.w.rng.Perm(len(m.w.nodes)) {
		if p := m.engine(i); p != nil {
			p.do(func() { p.engine.Mine(message.Mining{Height: height, Duration: duration, Absent: m.stopped}) })
		}
		m.advance(m.t, Range{0, 20 * time.Millisecond}.pick(m.w.rng))
	}
}

// mine returns the time until all nodes that run have the blocks.
func (m *miningNetwork) mine(blocks uint64) time.Duration {
	m.t.Helper()

	target := m.height() + blocks
	m.order(target, 0)

	start := m.Now()
	for slices.ContainsFunc(m.w.nodes, func(n *node) bool { return n.up() && n.head < target }) {
		if m.Now()-start > 20*time.Minute {
			m.t.Fatalf("the nodes do not reach height %d:%s", target, m.w.nodeStates())
		}
		m.order(target, 5*time.Second)
	}
	return m.Now() - start
}

// checkRest checks that no height is in progress after all orders have expired.
func (m *miningNetwork) checkRest() {
	m.t.Helper()

	m.advance(m.t, 12*time.Second)
	signed := m.w.counts.Signed
	if m.advance(m.t, 12*time.Second); m.w.counts.Signed != signed {
		m.t.Errorf("the validators still vote:%s", m.w.nodeStates())
	}
}

func forMiningSeeds(t *testing.T, count uint64, run func(t *testing.T, seed uint64, rng *rand.Rand)) {
	t.Parallel()

	for _, seed := range suitetest.Seeds(t, count, 4*count) {
		suitetest.RunSeed(t, seed, func(t *testing.T) { run(t, seed, seeded(seed, 11)) })
	}
}

var miningProtocols = []uint32{0, 2, 3}

func TestMiningIsExactAndKeepsTheDraw(t *testing.T) {
	forMiningSeeds(t, 6, func(t *testing.T, seed uint64, rng *rand.Rand) {
		m := newMiningNetwork(t, seed, 1+rng.IntN(5), miningProtocols[seed%3], 10)

		var want uint64
		for range 6 {
			blocks := 1 + rng.Uint64N(3)
			want += blocks
			m.mine(blocks)
			m.advance(t, Range{0, 7 * time.Second}.pick(rng))
		}

		m.checkRest()
		if m.height() != want || m.rounds > 0 {
			t.Errorf("got %d blocks and %d failed rounds, want %d and none", m.height(), m.rounds, want)
		}
	})
}

// An interrupted posnet mine sends an order without a duration.
func TestOrderWithoutDurationEndsMining(t *testing.T) {
	const target = 10_000

	m := newMiningNetwork(t, 1, 3, 0, 0)
	m.order(target, 5*time.Second)
	m.advance(t, 100*time.Millisecond)

	m.order(target, 0)
	atInterrupt := m.height()
	m.advance(t, time.Second)

	// Some nodes may be one block ahead, and have begun the next.
	if atInterrupt == 0 || m.height() > atInterrupt+2 {
		t.Errorf("the chain has %d blocks at the interrupt, and %d a second later", atInterrupt, m.height())
	}
}

// A round takes three messages of at most 2 ms. The shortest timer that could delay it has 100 ms.
func TestMiningWaitsForNoTimer(t *testing.T) {
	forMiningSeeds(t, 3, func(t *testing.T, seed uint64, _ *rand.Rand) {
		const blocks, limit = 200, 1600 * time.Millisecond
		protocol := miningProtocols[seed%3]
		m := newMiningNetwork(t, seed, 4, protocol, genesis.DefaultStaking().Downtime.WindowBlocks)

		// Node 3 has never voted, and the process of node 0 has never seen it.
		m.stopOnPurpose(3)
		m.Stop(0)
		m.advance(t, time.Second)
		m.Start(0)
		m.advance(t, time.Second)

		if took := m.mine(blocks); took > limit {
			t.Errorf("%d blocks took %v, want at most %v", blocks, took, limit)
		}
		if protocol > 0 && !m.jailed[3] {
			t.Error("the stopped validator is not jailed")
		}
	})
}

func TestMiningEndsWithoutRenewal(t *testing.T) {
	forMiningSeeds(t, 6, func(t *testing.T, seed uint64, rng *rand.Rand) {
		const target = 1000
		m := newMiningNetwork(t, seed, 4, miningProtocols[seed%3], 100)
		m.order(target, 0)
		m.order(target, Range{time.Millisecond, 100 * time.Millisecond}.pick(rng))

		// The orders may expire in the middle of a height, or without a quorum.
		down := rng.Perm(4)[:rng.IntN(5)]
		for _, i := range down {
			m.Stop(i)
		}
		m.advance(t, Range{0, 20 * time.Second}.pick(rng))
		for _, i := range down {
			m.Start(i)
		}

		m.checkRest()
		if m.height() == 0 || m.height() > 50 {
			t.Errorf("orders for at most 100 ms made %d blocks", m.height())
		}
	})
}

func TestMiningJailsNoValidatorThatRuns(t *testing.T) {
	forMiningSeeds(t, 8, func(t *testing.T, seed uint64, rng *rand.Rand) {
		validators := 4 + rng.IntN(4)
		m := newMiningNetwork(t, seed, validators, uint32(2+seed%2), 10)
		if rng.IntN(4) > 0 { // this ends the grace period of the start
			m.mine(3)
		}
		if rng.IntN(3) == 0 {
			m.stopOnPurpose(validators - 1)
		}

		for victim := range 1 + rng.IntN(2) {
			m.After(Range{0, 200 * time.Millisecond}.pick(rng), func() { m.hinder(victim, rng) })
		}
		for range 3 {
			m.mine(10 + rng.Uint64N(20))
		}

		for i := range m.jailed {
			if !slices.Contains(m.stopped, m.w.Keys[i]) {
				t.Errorf("node %d was jailed", i)
			}
		}
	})
}

// hinder delays the messages of a node, or restarts it with or without its disk.
func (m *miningNetwork) hinder(node int, rng *rand.Rand) {
	duration := Range{10 * time.Millisecond, 2 * time.Second}.pick(rng)

	switch kind := rng.IntN(5); {
	case kind < 2:
		m.w.nodes[node].slowDown(duration)
	case kind == 2 && node == 0 && m.stopped == nil:
		m.Wipe(node)
	default:
		m.Stop(node)
	}
	m.After(duration, func() { m.Start(node) })
}
