package validation

import (
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/types"
)

// FirstSkippingVersion is the first protocol version whose verifiers skip changes of the validator set, and whose nodes
// prune them.
const FirstSkippingVersion = 3

// Endorses reports whether the signers of a certificate have more than a third of the total weight. It does not
// verify their signatures.
//
// This is the rule by which Tendermint's light client skips headers. One of these signers is honest, so the header
// names the right validators for the next height. The block itself need not be decided.
func Endorses(c *types.Certificate, weights map[types.PublicKey]uint64, total uint64) bool {
	var signed uint64
	counted := map[types.PublicKey]bool{}

	for _, s := range c.Signatures {
		if !counted[s.Validator] {
			counted[s.Validator] = true
			signed += weights[s.Validator]
		}
	}

	return quorum.ExceedsThird(signed, total)
}

func weightsOf(set *types.ValidatorSet) map[types.PublicKey]uint64 {
	weights := make(map[types.PublicKey]uint64, set.Len())
	for _, v := range set.List() {
		weights[v.Key] = v.Stake
	}

	return weights
}
