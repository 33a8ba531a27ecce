package engine

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// enterGuest submits a guest's first or next reading.
func (w *testCluster) enterGuest(i int, guest string, balance, bpm uint64) {
	w.t.Helper()
	if err := w.nodes[i].Enter(w.t.Context(), testKey(guest), balance, bpm); err != nil {
		w.t.Fatal(err)
	}
}

// storedSessions returns the number of session keys on a node's disk.
func (n *testNode) storedSessions(t *testing.T) int {
	t.Helper()
	kept, err := n.data.Store.MetaRange([]byte{blockmeta.KeyGuestSession}, nil, 1000)
	if err != nil {
		t.Fatal(err)
	}
	return len(kept)
}

func TestGuestsWinInProportion(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{4, 3, 3}, func(g *genesis.Genesis, configs []*config.Config) {
			withRule(neverRule)(g, configs)
			for _, c := range configs { // faster than people type
				c.Consensus.MinBlockInterval = config.Duration(30 * time.Millisecond)
			}
		})
		guests := map[types.PublicKey]string{}
		balances := map[string]uint64{"g100": 100, "g50": 50, "g10": 10}
		for guest, balance := range balances {
			guests[testKey(guest).Public()] = guest
			w.enterGuest(0, guest, balance, 70)
		}
		const heights = 400
		won := map[string]int{}
		for height := uint64(1); height <= heights; height++ {
			w.waitHeight(height, 0)
			b, _, err := w.nodes[0].Block(t.Context(), height)
			if err != nil {
				t.Fatal(err)
			}
			guest := guests[b.Header.Winner]
			won[guest]++
			if guest == "" {
				continue
			}
			if b.BPM() == 0 {
				t.Fatalf("block %d of a guest holds no reading", height)
			}
			w.enterGuest(0, guest, balances[guest], 60+height%40) // types its next BPM at once
		}
		f, err := w.nodes[0].Fairness(t.Context())
		if err != nil || !f.Fair {
			t.Errorf("the lottery is not fair: %+v, %v", f, err)
		}
		for guest, low := range map[string]int{"g100": 180, "g50": 80, "g10": 8} { // expected 235, 117 and 23
			if won[guest] < low {
				t.Errorf("%s won %d of %d blocks, expected at least %d", guest, won[guest], heights, low)
			}
		}
	})
}

// Each reading is in at most one block, and the newest is in one.
func TestReadingsAreIncludedOnce(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{4, 3, 3}, withRule(neverRule))
		w.enterGuest(0, "guest", 1000, 61)
		w.enterGuest(0, "guest", 1000, 62) // takes the place of 61, which waits
		w.waitFor("the reading was in a block", func() bool {
			height := w.nodes[0].Head()
			if height == 0 {
				return false
			}
			b, _, err := w.nodes[0].Block(t.Context(), height)
			return err == nil && b.BPM() == 62
		})
		advanceTime(time.Minute)
		head := w.nodes[0].Head()
		advanceTime(10 * time.Minute) // nothing waits any more
		if now := w.nodes[0].Head(); now != head {
			t.Errorf("%d blocks were made for no reason", now-head)
		}
		w.enterGuest(0, "guest", 1000, 63)
		w.waitFor("the next reading was in a block", func() bool {
			b, _, err := w.nodes[0].Block(t.Context(), w.nodes[0].Head())
			return err == nil && b.BPM() == 63
		})
		seen := map[uint64]int{}
		for height := uint64(1); height <= w.nodes[0].Head(); height++ {
			b, _, err := w.nodes[0].Block(t.Context(), height)
			if err != nil {
				t.Fatal(err)
			}
			seen[b.BPM()]++
		}
		if seen[61] != 0 || seen[62] != 1 || seen[63] != 1 {
			t.Errorf("readings in blocks: %v", seen)
		}
	})
}

func TestGuestLeaves(t *testing.T) {
	suitetest.Long(t)

	for name, leave := range map[string]func(w *testCluster){
		"by itself":              func(w *testCluster) { w.nodes[1].Leave(testKey("guest").Public()) },
		"as its host restarts":   func(w *testCluster) { w.stop(1); w.start(1) },
		"twice, and once unseen": func(w *testCluster) { w.nodes[1].Leave(testKey("x").Public()); leaveGuestTwice(w) },
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newTestCluster(t, []uint64{4, 3, 3}, withSlowRule("pool.size >= 1"))
				w.enterGuest(1, "guest", 5, 70)
				w.waitFor("the guest is in the draw", func() bool { return w.status(0).Guests == 1 })
				leave(w)
				w.waitFor("the guest is out of the draw", func() bool {
					w.mint(0, openAccount(t, 1), 1)
					return w.status(0).Guests == 0 && w.nodes[1].storedSessions(t) == 0
				})
				advanceTime(time.Minute)
				head := w.nodes[0].Head()
				advanceTime(10 * time.Minute)
				if now := w.nodes[0].Head(); now != head {
					t.Errorf("%d blocks were made for a guest that left", now-head)
				}
				if err := w.nodes[1].Enter(t.Context(), testKey("other"), 5, 70); err != nil {
					t.Errorf("the next guest: %v", err)
				}
			})
		})
	}
}

func leaveGuestTwice(w *testCluster) {
	w.nodes[1].Leave(testKey("guest").Public())
	w.nodes[1].Leave(testKey("guest").Public())
}

func TestGuestLeavesImmediately(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{4, 3, 3}, nil)
		w.enterGuest(1, "guest", 5, 70)
		w.nodes[1].Leave(testKey("guest").Public())
		if err := w.nodes[1].Enter(t.Context(), testKey("guest"), 5, 71); err == nil || !strings.Contains(err.Error(), "start another") {
			t.Errorf("a session that left enters again: %v", err)
		}
		w.waitFor("its key is forgotten", func() bool {
			w.mint(0, openAccount(t, 1), 1)
			return w.nodes[1].storedSessions(t) == 0 && w.status(0).Guests == 0
		})
	})
}

// An entry that was sent just before its host crashed is in the draw later. The host still has the
// key and removes the entry.
func TestEntryCommittedAfterHostRestart(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{3, 3, 4}, withRule(neverRule))
		w.commitGuestBlocks(t)
		w.setPartitioned([]int{0, 1}, []int{2}, true) // the entry goes nowhere but to node 0, which makes no blocks
		w.enterGuest(1, "guest", 5, 70)
		advanceTime(10 * time.Millisecond)
		w.stop(1)
		entry := w.nodes[0].pool.Oldest(1)
		if len(entry) != 1 || entry[0].Type != types.Entry {
			t.Fatalf("the pool holds %v", entry)
		}
		w.stop(0) // and with it the pool
		w.start(0)
		w.setPartitioned([]int{0, 1}, []int{2}, false)
		w.start(1)
		for range 3 { // blocks come, and the entry is in none of them
			w.commitGuestBlocks(t)
		}
		if n := w.nodes[1].storedSessions(t); n != 1 {
			t.Fatalf("the host keeps %d keys", n)
		}
		w.nodes[0].Message(w.nodes[1].key(), p2p.KindRecords, types.EncodeRecords(entry)) // a peer still had it
		w.nodes[2].Message(w.nodes[1].key(), p2p.KindRecords, types.EncodeRecords(entry))
		for range 6 {
			w.commitGuestBlocks(t)
		}
		if n := w.nodes[1].storedSessions(t); n != 0 {
			t.Errorf("the host keeps %d keys", n)
		}
		if account, _ := w.nodes[0].Balance(t.Context(), types.KeyedAccount(testKey("guest").Public())); account.Nonce < 2 {
			t.Errorf("the guest never left: nonce %d", account.Nonce)
		}
	})
}

// commitGuestBlocks commits blocks although no rule is true: a guest enters and leaves.
func (w *testCluster) commitGuestBlocks(t *testing.T) {
	t.Helper()
	head := w.nodes[2].Head()
	guest := testKey("passer" + time.Now().String())
	if err := w.nodes[2].Enter(t.Context(), guest, 1, 70); err != nil {
		t.Fatal(err)
	}
	w.nodes[2].Leave(guest.Public())
	w.waitFor("both are in blocks", func() bool { return w.nodes[2].Head() > head && w.nodes[2].PoolSize().Records == 0 })
	advanceTime(10 * latency)
}

// The key of an entry that was never committed is deleted eventually.
func TestOrphanedGuestsExpire(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{4, 3, 3}, withRule(neverRule))
		key := testKey("ghost")
		secret := key.Seed()
		w.stop(1)
		if err := w.nodes[1].data.Store.PutMeta(store.Change{Key: blockmeta.GuestSessionKey(key.Public()), Value: secret[:]}); err != nil {
			t.Fatal(err)
		}
		w.start(1)
		w.enterGuest(0, "guest", 5, 70)
		w.waitHeight(1, 1)
		if n := w.nodes[1].storedSessions(t); n != 1 {
			t.Errorf("%d keys are kept", n)
		}
		advanceTime(10 * time.Minute)
		w.enterGuest(0, "guest", 5, 71)
		w.waitFor("it is forgotten", func() bool { return w.nodes[1].storedSessions(t) == 0 })
	})
}

// A host that lost its disk cannot sign its guest's reading. This must not cause blocks forever.
func TestReadingOfHostWithLostDisk(t *testing.T) {
	suitetest.FullOnly(t, "a thousand blocks")

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{40, 30, 30}, withRule(neverRule))
		w.enterGuest(2, "guest", 1, 70)
		w.waitHeight(1, 0, 1, 2)
		w.stop(2)
		w.loseDisk(2)
		w.start(2)
		w.waitFor("blocks come to an end", func() bool {
			head := w.nodes[0].Head()
			advanceTime(time.Minute)
			return w.nodes[0].Head() == head
		})
		if head := w.nodes[0].Head(); head > 1_010 {
			t.Errorf("%d blocks were made for it", head)
		}
	})
}

// A reading whose session key this node has lost does not cause blocks.
func TestReadingOfLostSession(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1_000_000_000}, withRule(neverRule))
		w.enterGuest(0, "guest", 1, 70) // who is hardly ever drawn
		w.waitHeight(5, 0)
		w.stop(0)
		if err := w.nodes[0].data.Store.PutMeta(store.Change{Key: blockmeta.GuestSessionKey(testKey("guest").Public())}); err != nil {
			t.Fatal(err)
		}
		head := w.nodes[0].Head()
		w.start(0)
		advanceTime(time.Minute)
		if now := w.nodes[0].Head(); now > head+1 {
			t.Errorf("%d blocks were made for it", now-head)
		}
	})
}

// A block that a guest has won has room for the guest's reading.
func TestGuestReadingFitsBlockLimits(t *testing.T) {
	for name, limit := range map[string]func(*config.Builder){
		"records": func(b *config.Builder) { b.MaxRecords = 2 },
		"bytes":   func(b *config.Builder) { b.MaxBytes = 700 },
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				var builder config.Builder
				w := newTestCluster(t, []uint64{1}, func(g *genesis.Genesis, c []*config.Config) {
					withRule(neverRule)(g, c)
					limit(&c[0].Builder)
					c[0].Consensus.MinBlockInterval = config.Duration(time.Second)
					builder = c[0].Builder
				})
				w.enterGuest(0, "guest", 1000, 70)
				for range 100 { // so that all blocks are full
					w.mint(0, openAccount(t, 1), 1)
				}
				w.waitHeight(3, 0)
				readings := 0
				for height := uint64(1); height <= w.nodes[0].Head(); height++ {
					b, _, err := w.nodes[0].Block(t.Context(), height)
					if err != nil {
						t.Fatal(err)
					}
					bytes := 0
					for _, r := range b.Records {
						bytes += len(r.Raw())
						if r.Type == types.Reading {
							readings++
						}
					}
					if len(b.Records) > builder.MaxRecords || bytes > builder.MaxBytes {
						t.Errorf("block %d has %d records of %d bytes", height, len(b.Records), bytes)
					}
				}
				if readings == 0 {
					t.Error("the guest never won")
				}
			})
		})
	}
}

// When a host is removed, so are its guests.
func TestGuestsOfRemovedHostLeave(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{40, 30, 30, 1}, nil)
		w.enterGuest(3, "guest", 5, 70)
		w.waitFor("the guest is in the draw", func() bool { return w.status(0).Guests == 1 })
		w.changeStake(0, 3, 0)
		w.waitFor("the guest is out of the draw", func() bool {
			w.mint(0, openAccount(t, 1), 1)
			return w.status(0).Guests == 0
		})
		if err := w.nodes[3].Enter(t.Context(), testKey("late"), 5, 70); err == nil || !strings.Contains(err.Error(), "not a validator") {
			t.Errorf("a guest enters with a host that is no validator: %v", err)
		}
		if n := w.nodes[3].storedSessions(t); n > 1 {
			t.Errorf("%d keys are kept", n)
		}
	})
}

func TestEnterErrors(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1}, func(g *genesis.Genesis, c []*config.Config) {
			withRule(neverRule)(g, c)
			g.Params.MaxGuests = 2
		})
		if err := w.nodes[0].Enter(t.Context(), testKey("rich"), 1001, 70); err == nil {
			t.Error("a guest brought more than the network allows")
		}
		w.enterGuest(0, "a", 10, 70)
		w.waitHeight(3, 0)
		r := &types.Record{Type: types.Reading, Sender: types.KeyedAccount(testKey("twice").Public()), BPM: 70}
		if err := w.nodes[0].Merge(t.Context(), []*types.Record{r.Sign(w.genesis.Network(), testKey("twice"))}); err != nil {
			t.Fatal(err)
		}
		if err := w.nodes[0].Enter(t.Context(), testKey("twice"), 10, 70); err == nil {
			t.Error("a guest entered with a key that is in use")
		}
		w.enterGuest(0, "b", 10, 70)
		w.waitFor("it is in a block", func() bool { return w.nodes[0].PoolSize().Records == 0 })
		if err := w.nodes[0].Enter(t.Context(), testKey("c"), 10, 70); err == nil || !strings.Contains(err.Error(), "the draw is full") {
			t.Errorf("a third guest where two are allowed: %v", err)
		}
		if n := w.nodes[0].storedSessions(t); n != 2 {
			t.Errorf("%d keys are kept: those refused were never in", n)
		}
		r = &types.Record{Type: types.Entry, Validator: w.nodes[0].key(), Amount: 1, BPM: 1, Session: testKey("x").Public(), Time: 1}
		r.Sign(w.genesis.Network(), testKey("x"))
		if err := w.nodes[0].Merge(t.Context(), []*types.Record{r}); err == nil || !strings.Contains(err.Error(), "console") {
			t.Errorf("an entry came in by the API: %v", err)
		}
	})
}
