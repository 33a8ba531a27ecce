package engine

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

// newClusterWithLaggingNode creates a network in which node 3 has one block and the others have
// more. Node 3 is stopped, and a script replaces node 2.
func newClusterWithLaggingNode(t *testing.T, blocks int, s *scriptedPeer) *testCluster {
	t.Helper()
	w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
	w.commitBlocks(1, 0, 1, 2, 3)
	w.stop(3)
	w.commitBlocks(blocks-1, 0, 1, 2)
	w.stop(2)
	w.runScript(2, s)
	return w
}

// announce reports a status to each new peer.
func announce(status peers.Status) func(*scriptedPeer, types.PublicKey) {
	return func(s *scriptedPeer, peer types.PublicKey) { s.send(peer, p2p.KindStatus, status.Encode()) }
}

// encodeBlocks encodes blocks and their certificates as a response to a block sync request.
func encodeBlocks(blocks ...[2][]byte) []byte {
	e := types.NewEncoder("", 0)
	e.Uint32(uint32(len(blocks)))
	for _, b := range blocks {
		e.Bytes(b[0])
		e.Bytes(b[1])
	}
	return e.Data()
}

// A peer that announces blocks but does not deliver valid ones delays a node only briefly, and
// gets few requests.
func TestBlockSyncFromFaultyPeers(t *testing.T) {
	suitetest.Long(t)

	for name, respond := range map[string]func(*scriptedPeer) []byte{
		"no response": nil,
		"a block of another chain": func(s *scriptedPeer) []byte {
			p, _ := testProposal(2, 0, "fork")
			b := &types.Block{Header: p.Header}
			b.Header.Records, b.Header.RecordsRoot = 0, types.MerkleRoot(nil)
			certificate, key := types.Certificate{Height: 2, Block: b.Header.Hash()}, s.node.keys.Sign
			message := types.VoteSignBytes(s.node.cluster.genesis.Network(), types.Precommit, 2, 0, certificate.Block)
			certificate.Signatures = []types.CertificateSignature{{Validator: key.Public(), Signature: key.Sign(message)}}
			return encodeBlocks([2][]byte{b.Encode(), certificate.Encode()})
		},
		"the certificate of another block": func(s *scriptedPeer) []byte {
			block, _, _ := s.node.data.Store.Block(2)
			_, certificate, _ := s.node.data.Store.Block(3)
			return encodeBlocks([2][]byte{block, certificate})
		},
		"a changed block": func(s *scriptedPeer) []byte {
			raw, certificate, _ := s.node.data.Store.Block(2)
			b, _ := types.DecodeBlock(raw)
			b.Header.Time++
			return encodeBlocks([2][]byte{b.Encode(), certificate})
		},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				var requests atomic.Int64
				faulty := &scriptedPeer{onLinkUp: announce(peers.Status{Height: types.MaxHeight}), onMessage: func(s *scriptedPeer, from types.PublicKey, kind p2p.Kind, _ []byte) {
					if kind != p2p.KindBlocksRequest {
						return
					}
					if requests.Add(1); respond != nil {
						s.send(from, p2p.KindBlocksResponse, respond(s))
					}
				}}
				blocks := suitetest.ByTier(t, 30, 300)
				w := newClusterWithLaggingNode(t, blocks, faulty)
				w.setPartitioned([]int{3}, []int{0, 1}, true)
				w.start(3)
				advanceTime(time.Second)
				if head := w.nodes[3].Head(); head != 1 {
					t.Errorf("it has block %d of the faulty peer", head)
				}
				w.setPartitioned([]int{3}, []int{0, 1}, false)
				start := time.Now()
				w.waitHeight(uint64(blocks), 3)
				if took := time.Since(start); took > blockRequestTimeout+2*time.Second {
					t.Errorf("block sync took %v", took)
				}
				w.commitBlocks(1, 0, 1, 3)
				requests.Store(0)
				advanceTime(time.Minute)
				if s := w.status(3); !s.Ready {
					t.Errorf("the node is not ready: %s", s.NotReady)
				}
				if limit := 3 * (int(time.Minute/blockRetryDelay) + 1); int(requests.Load()) > limit {
					t.Errorf("three nodes sent %d requests to the faulty peer in a minute", requests.Load())
				}
				w.commitBlocks(1, 3, 0, 1)
			})
		})
	}
}

// A node that gets votes but no proposals fetches the decided blocks, although no peer has
// announced them yet.
func TestDecidedBlockIsFetched(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		for _, n := range w.nodes[:3] {
			n.links.setDropMessage(func(to *testNode, kind p2p.Kind, _ []byte) bool {
				return to.index == 3 && kind != p2p.KindVote && kind != p2p.KindBlocksResponse
			})
		}
		for range 5 {
			start := time.Now()
			w.mint(0, openAccount(t, 1), 1)
			w.waitHeight(w.nodes[3].Head()+1, 0, 1, 2, 3)
			if took := time.Since(start); took > time.Second {
				t.Errorf("a block took %v", took)
			}
		}
		if n := w.nodes[3].links.count(p2p.KindBlocksRequest); n > 50 {
			t.Errorf("%d requests for five blocks", n)
		}
	})
}

// A node that got no message of a height learns about it from the messages of the next height. It
// fetches the block before its peers send the missed messages again.
func TestMissedHeightIsFetchedQuickly(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(5, 0, 1, 2, 3)
		for range 20 {
			for _, n := range w.nodes[:3] {
				n.links.setDropMessage(func(to *testNode, _ p2p.Kind, _ []byte) bool { return to.index == 3 })
			}
			missed := w.nodes[0].Head() + 1
			w.commitBlocks(1, 0, 1, 2)
			for _, n := range w.nodes[:3] {
				n.links.setDropMessage(nil)
			}
			start := time.Now()
			w.mint(0, openAccount(t, 1), 1)
			w.waitHeight(missed, 3)
			if took := time.Since(start); took > 2*smallGapDelay {
				t.Fatalf("height %d: it took %v", missed, took)
			}
			w.waitHeight(missed+1, 0, 1, 2, 3)
		}
	})
}

// A node stops if a certified block is invalid on its chain, because its state differs from that of
// the quorum.
func TestDivergedNodeFails(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(2, 0, 1, 2, 3)
		w.stop(3)
		w.commitBlocks(5, 0, 1, 2)
		n := w.nodes[3]
		if err := n.newEngine(); err != nil {
			t.Fatal(err)
		}
		trial := n.chain.State().NewExecution(3, n.chain.Head().Time, n.key(), n.key())
		delta, err := trial.Finalize([64]byte{})
		if err == nil {
			n.chain.State().Commit(delta)
		}
		n.Run()
		w.connect(n, n.Engine)
		<-n.Failed()
		if err := n.Err().Error(); !strings.Contains(err, "is invalid on the chain of this node") {
			t.Errorf("the node stopped because %v", err)
		}
	})
}

// A node catches up with thousands of blocks while others are committed.
func TestBlockSyncDuringCommits(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, func(_ *genesis.Genesis, configs []*config.Config) {
			for _, c := range configs {
				c.Builder.When = "idle >= duration('1ms')"
			}
		})
		w.waitHeight(1, 3)
		w.stop(3)
		missed := suitetest.ByTier[uint64](t, 300, 1500)
		w.waitHeight(missed, 0)
		w.start(3)
		w.waitFor("the node has caught up", func() bool {
			s := w.status(3)
			return s.Height > missed && s.Height+2 >= w.nodes[0].Head() && s.Ready
		})
		w.stop(2) // no quorum without node 3
		w.waitHeight(w.nodes[0].Head()+50, 0, 1, 3)
	})
}
