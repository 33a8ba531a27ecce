package chain

import (
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// These methods read a part of a committed block without decoding the rest. They are safe for concurrent use.

// BlockHeader returns the header of a block. Unlike Header, it has none below the earliest block.
func (c *Chain) BlockHeader(height uint64) (types.Header, error) {
	if b := c.recent.get(height); b.block != nil {
		return b.block.Header, nil
	}

	b, err := c.oldBlock(height)
	if err != nil {
		return types.Header{}, err
	}
	return b.Header, nil
}

// BlockOutline returns a block without its records, and its certificate.
func (c *Chain) BlockOutline(height uint64) (types.BlockOutline, *types.Certificate, error) {
	if b := c.recent.get(height); b.block != nil {
		return b.block.Outline(), b.certificate, nil
	}

	b, body, err := c.checkedOldBlock(height)
	if err != nil {
		return types.BlockOutline{}, nil, err
	}
	return body.outline, b.certificate, nil
}

// BlockRecord returns a record of a block, with the id of the one before it.
func (c *Chain) BlockRecord(height uint64, index int) (view types.RecordView, err error) {
	if b := c.recent.get(height); b.block != nil && index < len(b.block.Records) {
		view.Record = b.block.Records[index]
		if index > 0 {
			view.PrevRecordID = b.block.Records[index-1].ID()
		}
		return view, nil
	}

	b, _, err := c.checkedOldBlock(height)
	if err != nil {
		return view, err
	}
	if view.Record, view.PrevRecordID, err = b.Record(index); err != nil {
		return types.RecordView{}, corruptBlockError(height, err)
	}
	return view, nil
}

// MerkleProof returns the audit path of a record. Recent blocks have no Merkle tree, so it reads them like old ones.
func (c *Chain) MerkleProof(height uint64, index int) ([]types.Hash, error) {
	b, body, err := c.checkedOldBlock(height)
	if err != nil {
		return nil, err
	}
	if index >= int(b.Header.Records) {
		return nil, corruptBlockError(height, fmt.Errorf("it has no record %d", index))
	}
	return body.tree.Proof(index), nil
}

func (c *Chain) checkedOldBlock(height uint64) (*oldBlock, oldBody, error) {
	b, err := c.oldBlock(height)
	if err != nil {
		return nil, oldBody{}, err
	}

	body, err := b.checkedBody()
	return b, body, err
}

func (c *Chain) oldBlock(height uint64) (*oldBlock, error) {
	if b, ok := c.old.get(height, c.EarliestHeight()); ok {
		return b, nil
	}

	b, err := c.readOldBlock(height)
	if err == nil {
		c.old.add(b)
	}
	return b, err
}
