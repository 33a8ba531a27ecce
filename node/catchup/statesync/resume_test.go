package statesync

import (
	"log/slog"
	"math"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/validation"
)

// stopAfterChanges makes a peer send only the changes that choose selects from its first page, and nothing afterwards.
func stopAfterChanges(p *testPeer, choose func([]blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange) {
	isSent := false
	p.respond = func(request Piece, content []byte) []byte {
		if isSent {
			return nil
		}

		isSent = request.Kind == KindSetChanges
		return tamperSetChanges(choose)(request, content)
	}
}

// expectProof checks that the stored changes lead from the genesis to the validators of the head.
func (c *testClient) expectProof() {
	t, source := c.network.t, c.network.source
	t.Helper()

	changes, err := c.chain.ValidatorSetChanges(1, math.MaxInt)
	if err != nil {
		t.Fatal(err)
	}

	tracker := validation.NewValidatorTracker(c.Network, source.Blocks[0].Set, 1)
	tracker.SetProtocolVersion(c.Version)
	for _, change := range changes {
		if err := tracker.Advance(change.Header, change.Certificate, change.Validators); err != nil {
			t.Fatal(err)
		}
	}
	if tracker.Validators().Hash() != c.chain.Next().Validators.Hash() {
		t.Error("the stored changes do not lead to the validators of the head")
	}
}

func TestVerifiedChangesAreNotFetchedAgain(t *testing.T) {
	for name, interrupt := range map[string]func(*testClient, *testPeer){
		"a timeout":    func(*testClient, *testPeer) {},
		"a disconnect": (*testClient).disconnect,
		"a restart": func(c *testClient, p *testPeer) {
			c.Peers.Disconnect(p.key)
			c.chain = c.network.openChain(c.db, 0)
			c.Client = NewClient(c.Config)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newTestNetwork(t, 0, 5)
				first, c := n.addPeer(), n.clients[0]
				stopAfterChanges(first, func(all []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange { return all[:2] })
				n.wait(10)
				c.expectHeight(0)

				interrupt(c, first)
				second := n.addPeer()
				n.wait(30)
				c.expectHeight(snapshotHeight)
				c.expectProof()

				verified := n.source.ValidatorSetChanges(snapshotHeight)[1].Header.Height
				for _, p := range second.requests {
					if p.Kind == KindSetChanges && p.Height <= verified {
						t.Errorf("the changes from height %d are requested again", p.Height)
					}
				}
			})
		})
	}
}

func TestPrunedChanges(t *testing.T) {
	onlyLast := tamperSetChanges(func(all []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange {
		return all[len(all)-1:]
	})

	for _, test := range []struct {
		version uint32
		head    int
		want    uint64
	}{{3, 0, snapshotHeight}, {3, 8, snapshotHeight}, {2, 0, 0}} {
		synctest.Test(t, func(t *testing.T) {
			n := newTestNetwork(t, 0, 5)
			c := n.clients[0]
			c.Version = test.version
			n.extend(c.chain, test.head)

			n.addPeer().respond = onlyLast
			n.wait(10)
			c.expectHeight(test.want)
			c.expectProof()
		})
	}
}

func TestSkippedSetsAreLogged(t *testing.T) {
	for _, skips := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			var log strings.Builder
			n := newTestNetwork(t, 0, 5)
			c := n.clients[0]
			c.Version = 3
			c.Logger = slog.New(slog.NewTextHandler(&log, nil))

			if peer := n.addPeer(); skips {
				peer.respond = tamperSetChanges(func(all []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange {
					return all[len(all)-1:]
				})
			}
			n.wait(10)

			c.expectHeight(snapshotHeight)
			if strings.Contains(log.String(), "skipped validator sets") != skips {
				t.Errorf("the peer skips changes: %v, but the log is %s", skips, &log)
			}
		})
	}
}

// A peer omits a change and its reversal. Block sync then stops between the two.
func TestStoredChangeThatDoesNotFollowFromTheHead(t *testing.T) {
	for name, isDuringDownload := range map[string]bool{"between two sessions": false, "during the download": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newTestNetwork(t, 0, 5)
				n.source = testchain.New(n.source.Genesis)
				for _, stake := range []uint64{11, 10, 12} {
					n.source.Add(n.source.Stake("v3", stake))
					n.source.AddUntil(n.source.State.Height() + 4)
				}
				n.source.AddUntil(chainHeight)

				first, c := n.addPeer(), n.clients[0]
				omit := func(all []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange { return all[len(all)-1:] }
				stopAfterChanges(first, omit)
				if isDuringDownload {
					first.respond = func(p Piece, content []byte) []byte {
						if p.Kind == KindChunk {
							n.extend(c.chain, 4)
						}
						return tamperSetChanges(omit)(p, content)
					}
				}
				n.wait(10)
				if !isDuringDownload {
					n.extend(c.chain, 4)
				}

				n.addPeer()
				c.disconnect(first)
				n.wait(30)
				c.expectHeight(snapshotHeight)
				c.expectProof()
			})
		})
	}
}

func TestLastStoredChange(t *testing.T) {
	made := testchain.StakingChain()
	db := store.NewMemory().Store
	if err := made.Commit(db); err != nil {
		t.Fatal(err)
	}

	head := made.State.Height()
	for from := uint64(1); from <= head; from += 3 {
		var want uint64
		for to := from; to <= head; to++ {
			if h := made.Blocks[to-1].Header; h.Validators != h.NextValidators {
				want = to
			}

			got, err := blockmeta.LastValidatorSetChange(db, from, to)
			if err != nil || (got == nil) != (want == 0) || got != nil && got.Header.Height != want {
				t.Fatalf("from %d to %d: got %+v, %v, want height %d", from, to, got, err, want)
			}
		}
	}
}
