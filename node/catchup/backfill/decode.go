package backfill

import (
	"sync"
	"sync/atomic"

	"github.com/posnet/posnet/node/catchup/blocksync"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// decodedBlock is a block of a peer that is not verified yet, or the reason why it cannot be decoded.
type decodedBlock struct {
	raw         []byte
	block       *types.Block
	certificate *types.Certificate
	hash        types.Hash
	output      lottery.Output // of its VRF proof
	err         error
}

// decode decodes a batch on one or two cores. For full blocks, hashing their records is most of the work of backfill.
func decode(batch []blocksync.EncodedBlock, hasSpareCore bool) []decodedBlock {
	decoded := make([]decodedBlock, len(batch))

	var taken atomic.Int32
	work := func() {
		for i := taken.Add(1) - 1; int(i) < len(batch); i = taken.Add(1) - 1 {
			decoded[i] = decodeBlock(batch[i])
		}
	}

	var second sync.WaitGroup
	if hasSpareCore {
		second.Go(work)
	}
	work()
	second.Wait()

	return decoded
}

func decodeBlock(encoded blocksync.EncodedBlock) decodedBlock {
	b := decodedBlock{raw: encoded.Block}
	if b.block, b.certificate, b.err = encoded.Decode(); b.err == nil {
		b.hash = b.block.Header.Hash()
		b.output, b.err = lottery.ProofToOutput(b.block.Header.Proof)
	}

	return b
}
