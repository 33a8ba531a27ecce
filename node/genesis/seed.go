package genesis

import (
	"bytes"
	"encoding/binary"

	"github.com/posnet/posnet/node/types"
)

// seededPrefix fills the nonce of a seeded chain, except for the eight bytes of the seed. No random nonce begins with it.
const seededPrefix = "posnet/seeded-nonce/v1\x00\x00"

// SeededNonce returns the nonce of a chain whose first validators have keys that follow from a seed, as with
// "posnet up --seed". The nonce shows the seed, so that every copy of the genesis reveals that those keys are no secret.
func SeededNonce(seed uint64) types.Hash {
	return types.Hash(binary.BigEndian.AppendUint64([]byte(seededPrefix), seed))
}

// CreationSeed returns the seed from which the chain was created, if its nonce is a SeededNonce.
func (g *Genesis) CreationSeed() (seed uint64, isSeeded bool) {
	rest, isSeeded := bytes.CutPrefix(g.Nonce[:], []byte(seededPrefix))
	if !isSeeded {
		return 0, false
	}

	return binary.BigEndian.Uint64(rest), true
}
