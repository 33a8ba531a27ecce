package blocksync

import (
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/types"
)

// This file encodes the messages of block sync, which backfill uses too.

// A response has at most MaxResponseBlocks blocks. It is longer than MaxResponseBytes only if its first block is.
const (
	MaxResponseBlocks = 256
	MaxResponseBytes  = 4 << 20
	maxBlockBytes     = types.MaxBlockBytes + 1<<20 // the header and the lengths included
)

// EncodedBlock is an encoded block with its encoded certificate.
type EncodedBlock struct{ Block, Certificate []byte }

// Size returns the bytes that count for MaxResponseBytes.
func (b EncodedBlock) Size() int { return len(b.Block) + len(b.Certificate) }

// HasHeight reports whether the header claims a height. It decodes nothing else.
func (b EncodedBlock) HasHeight(height uint64) bool {
	var network types.Hash
	d := types.NewDecoder(b.Block)
	d.Fixed(network[:])

	return d.Uint64() == height && d.Err() == nil
}

// Decode also checks that the records match the header.
func (b EncodedBlock) Decode() (*types.Block, *types.Certificate, error) {
	block, err := types.DecodeBlock(b.Block)
	if err != nil {
		return nil, nil, err
	}

	certificate, err := types.DecodeCertificate(b.Certificate)
	return block, certificate, err
}

// EncodeRequest requests the blocks from a height on.
func EncodeRequest(from uint64) []byte {
	e := types.NewEncoder("", 8)
	e.Uint64(from)
	return e.Data()
}

// DecodeRequest decodes the output of EncodeRequest.
func DecodeRequest(raw []byte) (from uint64, err error) {
	d := types.NewDecoder(raw)
	from = d.Uint64()
	return from, d.Finish()
}

// EncodeResponse encodes consecutive blocks, the oldest first.
func EncodeResponse(blocks []EncodedBlock) []byte {
	size := 4
	for _, b := range blocks {
		size += 8 + b.Size()
	}

	e := types.NewEncoder("", size)
	e.Uint32(uint32(len(blocks)))
	for _, b := range blocks {
		e.Bytes(b.Block)
		e.Bytes(b.Certificate)
	}
	return e.Data()
}

// DecodeResponse decodes the output of EncodeResponse. The blocks share raw.
func DecodeResponse(raw []byte) ([]EncodedBlock, error) {
	d := types.NewDecoder(raw)
	blocks := make([]EncodedBlock, d.Count(8, MaxResponseBlocks))
	for i := range blocks {
		blocks[i] = EncodedBlock{Block: d.Bytes(maxBlockBytes), Certificate: d.Bytes(blockmeta.MaxCertificateBytes)}
	}

	if err := d.Finish(); err != nil {
		return nil, err
	}
	return blocks, nil
}
