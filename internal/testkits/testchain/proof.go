package testchain

import (
	"encoding/json"
	"slices"

	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// ValidatorSetChanges returns the changes below a height, like the client API.
func (c *Chain) ValidatorSetChanges(below uint64) []message.ValidatorSetChange {
	list := []message.ValidatorSetChange{}
	for _, b := range c.Blocks[:min(int(below-1), len(c.Blocks))] {
		if b.Header.NextValidators != b.Header.Validators {
			list = append(list, message.ValidatorSetChange{Header: message.NewHeader(&b.Header), Certificate: b.Certificate, Validators: b.NextSet.List()})
		}
	}
	return list
}

// InclusionProof returns the proof of a record, like posnet proof.
func (c *Chain) InclusionProof(height uint64, index int) *light.InclusionProof {
	start, err := json.Marshal(c.Genesis)
	must(err)
	b := c.Blocks[height-1]
	r := b.Records[index]
	return &light.InclusionProof{
		Genesis: start, ValidatorSetChanges: c.ValidatorSetChanges(height), Record: message.Item{Record: r, WithID: true},
		Proof: message.Proof{
			ID: r.ID(), Height: height, Index: uint32(index), Count: b.Header.Records, Root: b.Header.RecordsRoot,
			Path: slices.Clone(types.MerkleProof(b.IDs(), index)), Header: message.NewHeader(&b.Header), Certificate: b.Certificate, Validators: b.Set.List(),
		},
	}
}
