package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

// Block sync does not verify the signatures of records. So nothing less than a quorum may make it accept a forged one.
func TestOnlyAQuorumVouchesForRecords(t *testing.T) {
	for name, c := range map[string]struct {
		change func(forged, genuine testchain.Block)
		head   uint64
	}{
		"a quorum": {func(_, _ testchain.Block) {}, 1},
		"too few signers": {func(forged, _ testchain.Block) {
			forged.Certificate.Signatures = forged.Certificate.Signatures[:2]
		}, 0},
		"one signer four times": {func(forged, _ testchain.Block) {
			forged.Certificate.Signatures = slices.Repeat(forged.Certificate.Signatures[:1], 4)
		}, 0},
		"the genuine signatures": {func(forged, genuine testchain.Block) {
			forged.Certificate.Signatures = genuine.Certificate.Signatures
		}, 0},
		"the genuine certificate": {func(forged, genuine testchain.Block) {
			*forged.Certificate = *genuine.Certificate
		}, 0},
		"the genuine header and certificate": {func(forged, genuine testchain.Block) {
			forged.Header = genuine.Header
			*forged.Certificate = *genuine.Certificate
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareTestCluster(t, []uint64{25, 25, 25, 25}, func(g *genesis.Genesis, _ []*config.Config) {
					g.Accounts = append(g.Accounts, genesis.Account{Account: testchain.Account("anna"), Balance: 10})
				})
				forged, genuine := blockWithTheft(w.genesis)
				c.change(forged, genuine)

				response := encodeBlocks([2][]byte{forged.Encode(), forged.Certificate.Encode()})
				w.runScript(2, &scriptedPeer{
					onLinkUp: announce(peers.Status{Height: 1}),
					onMessage: func(s *scriptedPeer, from types.PublicKey, kind p2p.Kind, _ []byte) {
						if kind == p2p.KindBlocksRequest {
							s.send(from, p2p.KindBlocksResponse, response)
						}
					},
				})
				w.start(3)
				advanceTime(10 * time.Second)

				if head, err := w.nodes[3].Head(), w.nodes[3].Err(); head != c.head || err != nil {
					t.Errorf("the node has block %d, want %d; error %v", head, c.head, err)
				}
			})
		})
	}
}

// blockWithTheft returns the first block of a chain, and a certified copy in which a thief is paid instead.
func blockWithTheft(g *genesis.Genesis) (forged, genuine testchain.Block) {
	source := testchain.New(g)
	genuine = source.Add(source.Transfer("anna", "ben", 1))

	theft := *genuine.Records[0]
	theft.Receiver = testchain.Account("thief")

	forged = genuine.Clone()
	forged.Records[0] = theft.Finalize()
	forged.Recertify()
	return forged, genuine
}
