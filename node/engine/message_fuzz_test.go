package engine

import (
	"bytes"
	"testing"
	"time"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// No message of a peer stops the node.
func FuzzMessage(f *testing.F) {
	f.Add(uint8(1), []byte("garbage"))
	p, records := testProposal(1, 0, "p")
	f.Add(uint8(1), p.Encode())
	f.Add(uint8(2), (&types.Vote{Kind: types.Prevote, Height: 1}).Encode())
	f.Add(uint8(p2p.KindBlocksResponse), encodeBlocks([2][]byte{(&types.Block{Header: p.Header, Records: records}).Encode(), (&types.Certificate{}).Encode()}))
	f.Add(uint8(p2p.KindRecordsRequest), append(make([]byte, 35), append([]byte{3}, make([]byte, 3*32)...)...))
	f.Add(uint8(p2p.KindSnapshotRequest), append([]byte{1}, make([]byte, 16)...))
	f.Add(uint8(p2p.KindSnapshotRequest), append([]byte{3}, bytes.Repeat([]byte{1}, 16)...))
	f.Add(uint8(p2p.KindSnapshotResponse), append([]byte{1}, make([]byte, 200)...))
	f.Fuzz(func(t *testing.T, kind uint8, raw []byte) {
		runSynctest(t, func(t *testing.T) {
			w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
			w.nodes[0].Message(w.nodes[1].key(), p2p.Kind(kind%uint8(p2p.KindBlockNeeded+2)), raw)
			advanceTime(time.Second)
			w.commitBlocks(1, 0, 1, 2, 3)
		})
	})
}

// No message of a peer stops a network with staking or burns a token.
func FuzzStakingMessage(f *testing.F) {
	signers := &types.Record{Type: types.Signers, Height: 1}
	stranger := doubleSign(testKey("stranger"), testNetworkID, 1)

	for _, kind := range []p2p.Kind{p2p.KindSystemRecords, p2p.KindEvidence} {
		for _, r := range []*types.Record{signers.Finalize(), stranger, testRecord("r")} {
			f.Add(uint8(kind), types.EncodeRecords([]*types.Record{r}))
		}
	}
	f.Add(uint8(p2p.KindBlockNeeded), []byte{0, 0, 0, 0, 0, 0, 0, 1})

	f.Fuzz(func(t *testing.T, kind uint8, raw []byte) {
		runSynctest(t, func(t *testing.T) {
			w := newStakingCluster(t, fourEqual, onDemand)
			w.nodes[0].Message(w.nodes[1].key(), p2p.Kind(kind%uint8(p2p.KindBlockNeeded+2)), raw)
			advanceTime(time.Second)

			w.commitBlocks(1, 0, 1, 2, 3)
			w.expectNoPenalty(0)
		})
	})
}
