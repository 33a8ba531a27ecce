package statesync

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func TestStateSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 0, 5)
		n.addPeer()
		n.addPeer()
		n.wait(1)
		c := n.clients[0]
		c.expectHeight(snapshotHeight)
		changes, err := c.chain.ValidatorSetChanges(1, 100)
		if want := n.source.ValidatorSetChanges(snapshotHeight + 1); err != nil || len(changes) != len(want) || len(want) < 2 {
			t.Errorf("%d changes of the validators are stored, want %d: %v", len(changes), len(want), err)
		}
		if n.wait(100); len(n.peers[0].requests)*len(n.peers[1].requests) != 0 {
			t.Error("both peers got requests")
		}
	})
}

// The next peer continues where the last one stopped.
func TestContinueDownload(t *testing.T) {
	suitetest.Long(t)

	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 30_000, 5)
		first, c := n.addPeer(), n.clients[0]
		first.respond = func(p Piece, content []byte) []byte {
			if p.Kind == KindChunk && p.Index > 0 {
				return nil
			}
			return content
		}
		n.wait(int(blocksTimeout/time.Second) + 2)
		if c.expectHeight(0); c.db.staged == 0 {
			t.Fatal("no chunk is staged")
		}
		second := n.addPeer()
		c.disconnect(first)
		n.wait(1)
		c.expectHeight(snapshotHeight)
		for _, p := range second.requests {
			if p.Kind == KindChunk && p.Index == 0 {
				t.Error("the first chunk is requested again")
			}
		}
	})
}

// A peer that responds just in time, but sends little each time, is replaced.
func TestSlowPeer(t *testing.T) {
	suitetest.Long(t)

	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 30_000, 5)
		slow, c := n.addPeer(), n.clients[0]
		slow.respond = func(p Piece, content []byte) []byte {
			time.AfterFunc(responseTimeout-time.Second, func() {
				n.enqueue(func() { _ = c.HandleResponse(slow.key, p.Encode(content)) })
			})
			return nil
		}
		n.wait(10)
		n.addPeer()
		start := time.Now()
		for c.chain.Head().Height == 0 {
			n.wait(1)
		}
		if took := time.Since(start); took > 3*responseTimeout {
			t.Errorf("it took %v to replace a slow peer", took)
		}
		c.expectHeight(snapshotHeight)
		time.Sleep(responseTimeout) // for the last response
	})
}

// If block sync reaches the height of the snapshot first, the staged chunks are deleted.
func TestBlockSyncIsFaster(t *testing.T) {
	suitetest.Long(t)

	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 30_000, 5)
		p, c := n.addPeer(), n.clients[0]
		p.respond = func(p Piece, content []byte) []byte {
			if p.Kind == KindChunk && p.Index > 0 {
				return nil
			}
			return content
		}
		n.wait(10)
		if c.db.staged == 0 {
			t.Fatal("no chunk is staged")
		}
		n.extend(c.chain, chainHeight-1)
		n.wait(1)
		if c.expectHeight(chainHeight - 1); c.db.staged != 0 {
			t.Errorf("%d entries are still staged", c.db.staged)
		}
	})
}

// An empty archive can get its first blocks while it downloads a snapshot.
func TestArchiveGetsBlocksDuringDownload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 0, 0)
		p, c := n.addPeer(), n.clients[0]
		p.respond = func(p Piece, content []byte) []byte {
			if p.Kind == KindChunk && c.chain.Head().Height == 0 {
				n.extend(c.chain, 3)
			}
			return content
		}

		n.wait(int(archiveBlocksTimeout/time.Second) + 10)
		if c.expectHeight(3); c.db.staged != 0 {
			t.Errorf("%d entries are still staged", c.db.staged)
		}
	})
}

func TestUnsolicitedResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 0, 5)
		c, p := n.clients[0], n.addPeer()
		response := Piece{Kind: KindOffer}.Encode([]byte("x"))
		if err := c.HandleResponse(p.key, response); !errors.Is(err, p2p.ErrUnsolicited) {
			t.Errorf("without a request: %v", err)
		}
		c.Poll()
		if err := c.HandleResponse(types.PublicKey{9}, response); !errors.Is(err, p2p.ErrUnsolicited) {
			t.Errorf("of another peer: %v", err)
		}
	})
}

// failingStore cannot write.
type failingStore struct{ store.Store }

var errDiskFull = errors.New("no space left on device")

func (failingStore) StageSnapshot(...store.Change) error { return errDiskFull }

// An error of the own store is no fault of the peer.
func TestStoreError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 0, 5)
		c, p := n.clients[0], n.addPeer()
		c.Store = failingStore{c.Store}
		n.wait(10)
		if !errors.Is(c.failed, errDiskFull) || !c.Peers.Get(p.key).SnapshotRetryAt.IsZero() {
			t.Errorf("the node failed with %v, the peer is %+v", c.failed, c.Peers.Get(p.key))
		}
	})
}

// When the client requests a snapshot depends on who has the missing blocks.
func TestSnapshotIsNeeded(t *testing.T) {
	pruned := peers.Status{Height: chainHeight, Earliest: snapshotHeight, Snapshot: snapshotHeight}
	archive := peers.Status{Height: chainHeight, Earliest: 1, Snapshot: snapshotHeight}
	const never = time.Hour
	for name, c := range map[string]struct {
		keepBlocks uint64
		head       int
		peers      []peers.Status // of peers with equal stake
		failed     bool           // peer 0 did not deliver blocks
		configured bool           // a configured peer is not connected
		want       time.Duration
	}{
		"it would prune the blocks":                {keepBlocks: 5, peers: []peers.Status{archive, archive}, want: 0},
		"a single peer announces the snapshot":     {keepBlocks: 5, peers: []peers.Status{archive}, want: announcedBlocksTimeout},
		"it would keep the blocks":                 {keepBlocks: 50, peers: []peers.Status{archive, archive}, want: announcedBlocksTimeout},
		"no peer has the blocks":                   {keepBlocks: 50, peers: []peers.Status{pruned, pruned}, want: blocksTimeout},
		"a peer failed to deliver":                 {keepBlocks: 50, peers: []peers.Status{archive, pruned}, failed: true, want: blocksTimeout},
		"a peer failed, and pruned the blocks":     {keepBlocks: 50, peers: []peers.Status{pruned}, failed: true, want: blocksTimeout},
		"it is level":                              {keepBlocks: 5, head: chainHeight - 1, peers: []peers.Status{{Height: chainHeight - 1, Snapshot: 19}}, want: never},
		"an archive, a peer has the blocks":        {peers: []peers.Status{archive, pruned}, want: archiveBlocksTimeout},
		"an archive, a peer failed to deliver":     {peers: []peers.Status{archive, pruned}, failed: true, want: archiveBlocksTimeout},
		"an archive, no peer has the blocks":       {peers: []peers.Status{pruned, pruned}, want: blocksTimeout},
		"an empty archive, a peer is not up":       {peers: []peers.Status{pruned, pruned}, configured: true, want: blocksTimeout},
		"an archive with blocks, a peer is not up": {head: 8, peers: []peers.Status{pruned, pruned}, configured: true, want: never},
		"an archive with blocks, all have pruned":  {head: 8, peers: []peers.Status{pruned, pruned}, want: never},
		"an archive with blocks, a peer is slow":   {head: 8, peers: []peers.Status{archive, pruned}, want: never},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newTestNetwork(t, 0, c.keepBlocks)
				client := n.clients[0]
				n.extend(client.chain, c.head)
				if c.configured {
					client.Configured = []types.PublicKey{{9}}
				}
				validators := client.chain.Next().Validators
				for i, status := range c.peers {
					client.Peers.Connect(validators.At(i).Key)
					client.Peers.Report(validators.At(i).Key, &status)
				}
				if c.failed {
					client.Peers.BlocksFailed(validators.At(0).Key)
				}
				start := time.Now()
				choose := func() bool {
					_, ok := client.choosePeer(uint64(c.head), validators)
					return ok
				}
				for !choose() && time.Since(start) < never {
					time.Sleep(time.Second)
				}
				if took := time.Since(start); took < c.want || took > c.want+time.Second {
					t.Errorf("it took %v, want %v", took, c.want)
				}
			})
		})
	}
}
