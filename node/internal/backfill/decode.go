package backfill

import (
	"sync"
	"sync/atomic"

	"github.com/posnet/posnet/node/internal/blockwire"
	"github.com/posnet/posnet/node/types"
)

// decodedBlock is a block of a peer that is not verified yet, or the reason why it cannot be decoded.
type decodedBlock struct {
	raw         []byte
	block       *types.Block
	certificate *types.Certificate
	err         error
}

// decode decodes a batch on one or two cores. For full blocks, hashing their records is most of the work of backfill.
func decode(batch []blockwire.Block, hasSpareCore bool) []decodedBlock {
	decoded := make([]decodedBlock, len(batch))

	var taken atomic.Int32
	work := func() {
		for i := taken.Add(1) - 1; int(i) < len(batch); i = taken.Add(1) - 1 {
			block, certificate, err := batch[i].Decode()
			decoded[i] = decodedBlock{raw: batch[i].Block, block: block, certificate: certificate, err: err}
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
