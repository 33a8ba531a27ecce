// Package blockstats measures blocks.
package blockstats

import "github.com/posnet/posnet/node/types"

// Records returns the number of records that people see in a block. It leaves out the signers record, with
// which every block of a network with staking begins.
func Records(b *types.Block) uint32 {
	if len(b.Records) > 0 && b.Records[0].Type == types.Signers {
		return b.Header.Records - 1
	}

	return b.Header.Records
}

// Bytes returns the encoded size of the records of a block.
func Bytes(b *types.Block) int {
	size := 0
	for _, r := range b.Records {
		size += len(r.Raw())
	}

	return size
}
