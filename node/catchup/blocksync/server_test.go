package blocksync

import (
	"bytes"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// blockList is the blocks from a height on, each with as many bytes as it says.
type blockList struct {
	earliest uint64
	sizes    []int
}

func (l blockList) Blocks(from uint64, yield func(height uint64, block, certificate []byte) bool) error {
	for i, size := range l.sizes {
		if height := l.earliest + uint64(i); height >= from && !yield(height, make([]byte, size), nil) {
			break
		}
	}
	return nil
}

// countingLinks keeps the number of blocks in the last response.
type countingLinks struct{ blocks uint32 }

func (l *countingLinks) Send(_ types.PublicKey, _ p2p.Kind, payload []byte) bool {
	l.blocks = types.NewDecoder(payload).Uint32()
	return true
}

func TestServe(t *testing.T) {
	for name, c := range map[string]struct {
		blocks blockList
		from   uint64
		want   uint32
	}{
		"all":              {blockList{1, make([]int, 5)}, 1, 5},
		"from genesis":     {blockList{1, make([]int, 5)}, 0, 5},
		"the newest":       {blockList{1, make([]int, 5)}, 5, 1},
		"not there yet":    {blockList{1, make([]int, 5)}, 6, 0},
		"pruned":           {blockList{4, make([]int, 5)}, 3, 0},
		"too many":         {blockList{1, make([]int, 2*MaxResponseBlocks)}, 1, MaxResponseBlocks},
		"too large":        {blockList{1, []int{MaxResponseBytes - 1, 1, 1}}, 1, 2},
		"one large block":  {blockList{1, []int{MaxResponseBytes + 1, 1}}, 1, 1},
		"a large one next": {blockList{1, []int{1, MaxResponseBytes}}, 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			links := countingLinks{blocks: 1 << 31}
			if err := Serve(c.blocks, &links, peer(1), EncodeRequest(c.from)); err != nil || links.blocks != c.want {
				t.Errorf("%d blocks, want %d: %v", links.blocks, c.want, err)
			}
		})
	}
	if err := Serve(blockList{}, nil, peer(1), []byte("x")); err == nil {
		t.Error("an invalid request is accepted")
	}
}

func FuzzResponse(f *testing.F) {
	var blocks []EncodedBlock
	for _, b := range testchain.TransferChain(2, 2).Blocks {
		blocks = append(blocks, EncodedBlock{Block: b.Encode(), Certificate: b.Certificate.Encode()})
	}
	valid := EncodeResponse(blocks)
	empty := EncodeResponse(nil)
	for _, raw := range [][]byte{valid, valid[:len(valid)/2], append(bytes.Clone(valid), 0), bytes.Repeat([]byte{0xff}, 64), empty} {
		f.Add(raw)
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		var list []Block
		var err error
		fuzzcheck.CheckMemory(t, len(raw), func() { list, err = decodeResponse(raw) })
		fuzzcheck.CheckError(t, err)
		if err != nil {
			return
		}
		var again []EncodedBlock
		for _, b := range list {
			again = append(again, EncodedBlock{Block: b.Block.Encode(), Certificate: b.Certificate.Encode()})
		}
		if !bytes.Equal(EncodeResponse(again), raw) {
			t.Errorf("%x has a second encoding", raw)
		}
	})
}
