package blocksync

import (
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// BlockReader reads encoded blocks and certificates.
type BlockReader interface {
	// Blocks calls yield for the blocks from a height on, until yield returns false.
	Blocks(from uint64, yield func(height uint64, block, certificate []byte) bool) error
}

// Serve responds to the request of a peer. The response is empty if the first block is pruned
// or does not exist yet.
func Serve(blocks BlockReader, links p2p.Sender, peer types.PublicKey, request []byte) error {
	from, err := DecodeRequest(request)
	if err != nil {
		return err
	}
	from = max(from, 1)
	var response []EncodedBlock
	size := 0
	err = blocks.Blocks(from, func(height uint64, block, certificate []byte) bool {
		size += len(block) + len(certificate)
		full := len(response) == MaxResponseBlocks || len(response) > 0 && size > MaxResponseBytes
		if full || height != from+uint64(len(response)) {
			return false
		}
		response = append(response, EncodedBlock{Block: block, Certificate: certificate})
		return true
	})
	if err != nil {
		return err
	}
	links.Send(peer, p2p.KindBlocksResponse, EncodeResponse(response))
	return nil
}

// decodeResponse returns blocks without their verified records.
func decodeResponse(raw []byte) ([]Block, error) {
	encoded, err := DecodeResponse(raw)
	if err != nil {
		return nil, err
	}

	out := make([]Block, len(encoded))
	for i, b := range encoded {
		out[i].Raw = b.Block
		if out[i].Block, out[i].Certificate, err = b.Decode(); err != nil {
			return nil, err
		}
	}
	return out, nil
}
