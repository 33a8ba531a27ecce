package types

import (
	"bytes"
	"fmt"
)

// SplitBlock is a block whose records are still encoded. Decoding and hashing all records takes far longer than
// reading the header or one of them.
type SplitBlock struct {
	Header  Header
	records [][]byte
}

// NewSplitBlock splits the output of Block.Encode. Only CheckBody compares the records with the header. The block
// shares raw, which must not change afterwards.
func NewSplitBlock(raw []byte) (*SplitBlock, error) {
	d := NewDecoder(raw)
	b := &SplitBlock{}
	b.Header.decode(d)
	b.records = splitRecords(d)

	return b, d.Finish()
}

// CheckBody checks that the records match the header, and returns the tree of their ids.
func (b *SplitBlock) CheckBody() (MerkleTree, error) {
	ids := make([]Hash, len(b.records))
	for i, raw := range b.records {
		ids[i] = SumHash(raw)
	}

	tree := NewMerkleTree(ids)
	return tree, b.Header.checkRecords(len(ids), tree.Root())
}

// Record decodes one record, which does not share the memory of the block. previous is the id of the record before it,
// and zero for the first.
func (b *SplitBlock) Record(index int) (r *Record, previous Hash, err error) {
	if index < 0 || index >= len(b.records) {
		return nil, Hash{}, fmt.Errorf("the block at height %d has no record %d", b.Header.Height, index)
	}

	if index > 0 {
		previous = SumHash(b.records[index-1])
	}
	r, err = DecodeRecord(bytes.Clone(b.records[index]))
	return r, previous, err
}

// Outline is like Block.Outline. It decodes only the records that the outline depends on.
func (b *SplitBlock) Outline() (BlockOutline, error) {
	relevant := Block{Header: b.Header}
	for i, raw := range b.records {
		if isReading := bytes.HasPrefix(raw, []byte{byte(Reading)}); i > 0 && !isReading {
			continue
		}

		r, err := DecodeRecord(raw)
		if err != nil {
			return BlockOutline{}, fmt.Errorf("record %d: %w", i, err)
		}
		relevant.Records = append(relevant.Records, r)
	}

	return relevant.Outline(), nil
}
