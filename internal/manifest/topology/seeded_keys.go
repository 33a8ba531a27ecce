package topology

import (
	"encoding/binary"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

// SeededKey derives a key from a seed, so that each seed has its own draws. Anyone who knows the seed has the key.
// The derivation must not change: users' tests expect the winners and rewards that follow from it.
func SeededKey(seed uint64, purpose, name string) types.PrivateKey {
	return types.NewPrivateKey(types.SumHash([]byte(purpose), []byte{0}, []byte(name), binary.BigEndian.AppendUint64(nil, seed)))
}

// SeededKeys derives the keys of a validator from a seed.
func SeededKeys(seed uint64, name string) config.Keys {
	return config.Keys{Sign: SeededKey(seed, "sign", name), VRF: SeededKey(seed, "vrf", name)}
}
