package node

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/chaintest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const (
	rebuiltChainHeight = config.MinKeepBlocks + 400
	portionBytes       = 32 << 10 // far less than a response with blocks
)

// A node that has fetched its blocks responds to each read like one that has executed them, during and after backfill.
// alice is the original, and bob the rebuilt node. They are no quorum, so the chain stays as it is.
func TestRebuiltNodeRespondsLikeTheOriginal(t *testing.T) {
	suitetest.Long(t)
	seed := suitetest.Seed(t)
	withStaking := sync.OnceValue(func() *testchain.Chain { return chainWithStaking(rand.New(rand.NewPCG(seed, 1))) })
	withGuests := func() *testchain.Chain { return chainWithGuests(rand.New(rand.NewPCG(seed, 2))) }

	for name, c := range map[string]struct {
		chain      func() *testchain.Chain
		keepBlocks uint64 // of both nodes
		hadPruned  bool   // bob, with a lower keepBlocks; otherwise he has no data
	}{
		"a new volume with staking":     {withStaking, config.MinKeepBlocks, false},
		"a new volume with guests":      {withGuests, config.MinKeepBlocks, false},
		"a new archive that has pruned": {withStaking, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			made, rng := c.chain(), rand.New(rand.NewPCG(seed, 3))

			alice := newStoredNode(t, made, "alice")
			alice.writeChain()
			alice.prune(c.keepBlocks)
			alice.start(c.keepBlocks)

			bob := newStoredNode(t, made, "bob")
			if c.hadPruned {
				bob.writeChain()
				bob.prune(config.MinKeepBlocks)
			}
			link := newMeteredLink(t, alice.node.Addresses().P2P)
			bob.Config.Peers = []config.Peer{{Name: "alice", Key: alice.Keys.Sign.Public(), Address: link.address}}
			bob.start(c.keepBlocks)

			reads := &comparison{t: t, chain: made, rng: rng, original: alice, rebuilt: bob}
			oldest := alice.status().EarliestHeight
			bob.awaitStatus("bob has the newest block", func(s message.Status) bool {
				link.pass(portionBytes / 8)
				return s.Height == rebuiltChainHeight
			})

			for earliest := bob.node.Backend().EarliestHeight(); earliest > oldest; earliest = bob.node.Backend().EarliestHeight() {
				reads.compareAll(duringBackfill)
				if rng.IntN(2) == 0 {
					bob.start(c.keepBlocks)
					reads.compareAll(duringBackfill)
				}

				bob.awaitStatus("older blocks arrive", func(message.Status) bool {
					link.pass(portionBytes)
					return bob.node.Backend().EarliestHeight() < earliest
				})
			}
			link.open()

			if reads.retries == 0 {
				t.Error("no read was compared during backfill")
			}
			for range 2 {
				bob.awaitRest(oldest)
				reads.compareAll(afterBackfill)
				bob.start(c.keepBlocks)
			}
		})
	}
}

// chainWithStaking has rewards, a validator that joins and leaves, and a ban.
func chainWithStaking(rng *rand.Rand) *testchain.Chain {
	g := testchain.StakingGenesisOf(3)
	g.Validators[0].Stake = 4000
	g.Validators[1].Stake = 1500
	c := testchain.New(g)

	events := map[uint64]func() *types.Record{
		50 + rng.Uint64N(50):  func() *types.Record { return c.Stake("erin", 1500) },
		200 + rng.Uint64N(50): func() *types.Record { return c.Stake("erin", 0) },
		500 + rng.Uint64N(99): func() *types.Record { return c.Stake("frank", 2500) },
		700 + rng.Uint64N(99): func() *types.Record { return c.DoubleSign("dave", c.State.Height()) },
	}
	fillChain(c, rng, events)
	return c
}

func chainWithGuests(rng *rand.Rand) *testchain.Chain {
	g := testchain.Genesis(map[string]uint64{"alice": 400, "bob": 100, "carol": 500}, "anna", "ben")
	g.ProtocolVersion = 3
	c := testchain.New(g)

	events := map[uint64]func() *types.Record{
		500 + rng.Uint64N(99): func() *types.Record { return c.EnterGuest("gina", "carol", 300, 60) },
		700 + rng.Uint64N(99): func() *types.Record { return c.Stake("carol", 600) },
	}
	fillChain(c, rng, events)
	return c
}

// fillChain adds the records of some heights, and payments in between.
func fillChain(c *testchain.Chain, rng *rand.Rand, events map[uint64]func() *types.Record) {
	for c.State.Height() < rebuiltChainHeight {
		var records []*types.Record
		if event := events[c.State.Height()+1]; event != nil {
			records = append(records, event())
		}
		if rng.IntN(4) == 0 {
			records = append(records, c.Transfer("anna", "ben", 1))
		}

		var round uint32
		if rng.IntN(10) == 0 {
			round = 1
		}
		if winner, proposer := c.Next.ProposerAt(round); winner != proposer { // the guest needs her reading, and stays
			records = append(records, c.GuestReading("gina", 60), c.EnterGuest("gina", "carol", 300, 60))
		}

		c.AddWithOptions(testchain.BlockOptions{Round: round}, records...)
	}
}

// storedNode is a node with a data directory.
type storedNode struct {
	Options
	t      *testing.T
	chain  *testchain.Chain
	node   *Node
	client *client.Client
}

func newStoredNode(t *testing.T, c *testchain.Chain, name string) *storedNode {
	n := &storedNode{Options: soleValidator(), t: t, chain: c}
	n.Genesis, n.Keys = c.Genesis, testchain.KeysOf(name)
	n.Config.Name = name
	n.Config.DataDir = filepath.Join(t.TempDir(), "data")

	t.Cleanup(n.stop)
	return n
}

func (n *storedNode) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *storedNode) writeChain() {
	id := store.Identity{Network: n.Genesis.Network(), Validator: n.Keys.Sign.Public(), Name: n.Config.Name}
	data, err := store.Open(n.Config.DataDir, id, nil)
	n.must(err)
	defer data.Close()

	c, err := chain.Open(n.Genesis, data.Store)
	n.must(err)
	chaintest.Commit(n.t, c, n.chain.Blocks...)
}

func (n *storedNode) stop() {
	if n.node != nil {
		n.client.Close()
		n.must(n.node.Close())
		n.node = nil
	}
}

// start also restarts a running node.
func (n *storedNode) start(keepBlocks uint64) {
	n.stop()
	n.Config.Storage.KeepBlocks = keepBlocks

	started, err := Start(n.t.Context(), n.Options)
	n.must(err)
	n.client, err = client.Dial(n.t.Context(), started.Addresses().API, client.Options{})
	n.node = started
	n.must(err)

	n.awaitStatus("the index has the newest block", func(s message.Status) bool { return s.Index.Head == s.Height })
}

// prune runs a node until it has deleted its old blocks, and then the changes of their validators.
func (n *storedNode) prune(keepBlocks uint64) {
	if keepBlocks == 0 {
		return
	}

	oldest := rebuiltChainHeight - keepBlocks + 1
	n.start(keepBlocks)
	n.awaitStatus("the blocks are pruned", func(s message.Status) bool { return s.EarliestHeight == oldest })

	n.start(keepBlocks)
	await.NoError(n.t, "the changes are pruned", func() error {
		changes, err := n.client.ValidatorSetChanges(n.t.Context(), 1, 10)
		if err == nil && len(changes) == 10 && changes[9].Header.Height < oldest {
			err = fmt.Errorf("the tenth has height %d", changes[9].Header.Height)
		}
		return err
	})
}

func (n *storedNode) status() message.Status {
	s, err := n.client.Status(n.t.Context())
	n.must(err)

	return s
}

func (n *storedNode) awaitStatus(what string, holds func(message.Status) bool) {
	n.t.Helper()

	await.NoError(n.t, what, func() error {
		if s := n.status(); !holds(s) {
			return fmt.Errorf("the blocks are %d to %d, with %+v and the index %+v", s.EarliestHeight, s.Height, s.Backfill, s.Index)
		}
		return nil
	})
}

// awaitRest waits until the node has its blocks, and has indexed and audited them.
func (n *storedNode) awaitRest(oldest uint64) {
	n.awaitStatus("backfill rests", func(s message.Status) bool {
		audit, err := n.client.Fairness(n.t.Context())
		isAudited := err == nil && audit.FromHeight+audit.Draws == s.Height+1 && (audit.FromHeight == oldest || s.Params.Guests)

		return s.EarliestHeight == oldest && !s.Backfill.Active && !s.Index.Building && s.Peers > 0 && isAudited
	})
}

// meteredLink is a TCP proxy that passes the responses of its target only in portions, so that backfill takes many steps.
type meteredLink struct {
	address string

	mu     sync.Mutex
	change *sync.Cond
	budget int
}

func newMeteredLink(t *testing.T, target string) *meteredLink {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	l := &meteredLink{address: listener.Addr().String()}
	l.change = sync.NewCond(&l.mu)
	t.Cleanup(func() {
		listener.Close()
		l.open()
	})

	go func() {
		for {
			from, err := listener.Accept()
			if err != nil {
				return
			}
			go l.serve(from, target)
		}
	}()
	return l
}

func (l *meteredLink) serve(from net.Conn, target string) {
	defer from.Close()
	to, err := net.Dial("tcp", target)
	if err != nil {
		return
	}

	go func() {
		io.Copy(to, from)
		to.Close()
	}()

	buffer := make([]byte, 16<<10)
	for {
		count, err := to.Read(buffer)
		if err != nil {
			return
		}

		l.spend(count)
		from.Write(buffer[:count])
	}
}

// spend waits for the budget. Small messages need none, so that the link stays up.
func (l *meteredLink) spend(bytes int) {
	const maxSmallBytes = 1 << 10

	// On a busy host, a comparison can outlast the timeouts of the link. The node would then lose its only peer, and
	// rightly call its missing blocks pruned. So a long stall lets a whole response pass.
	const maxStall, responseBytes = 1500 * time.Millisecond, 8 * portionBytes
	relief := time.AfterFunc(maxStall, func() { l.pass(responseBytes) })
	defer relief.Stop()

	l.mu.Lock()
	defer l.mu.Unlock()

	for bytes > maxSmallBytes && l.budget <= 0 {
		l.change.Wait()
	}
	l.budget -= bytes
}

// pass renews the budget.
func (l *meteredLink) pass(bytes int) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.budget = bytes
	l.change.Broadcast()
}

func (l *meteredLink) open() { l.pass(math.MaxInt) }
