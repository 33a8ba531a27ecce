// Package endorsement is the rule by which a verifier skips changes of the validator set, as Tendermint's light
// client does. It is pure.
//
// A set endorses a header if validators with more than a third of its weight have precommitted the block. One of them
// is honest, so the header names the right validators for the next height. The block itself need not be decided.
package endorsement

import "github.com/posnet/posnet/node/types"

// FirstVersion is the first protocol version whose verifiers skip changes, and whose nodes prune them.
const FirstVersion = 3

// Endorses reports whether the signers of a certificate have more than a third of the total weight. It does not
// verify their signatures.
func Endorses(c *types.Certificate, weights map[types.PublicKey]uint64, total uint64) bool {
	var signed uint64
	counted := map[types.PublicKey]bool{}

	for _, s := range c.Signatures {
		if !counted[s.Validator] {
			counted[s.Validator] = true
			signed += weights[s.Validator]
		}
	}

	return 3*signed > total
}

// Weights returns the weights of a set by key.
func Weights(set *types.ValidatorSet) map[types.PublicKey]uint64 {
	weights := make(map[types.PublicKey]uint64, set.Len())
	for _, v := range set.List() {
		weights[v.Key] = v.Stake
	}

	return weights
}
