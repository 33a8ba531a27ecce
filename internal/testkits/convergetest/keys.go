package convergetest

import (
	"fmt"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/types"
)

// maxNodes is the number of names, which is enough for a network that tolerates two absences, and for replacements.
const maxNodes = 16

var nodeNames = [maxNodes]string{
	"alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi",
	"ivan", "judy", "kate", "leo", "mike", "nina", "olga", "paul",
}

func indexOf(name string) int { return slices.Index(nodeNames[:], name) }

// keyPair has the public keys of a validator. No modeled node signs.
type keyPair struct{ sign, vrf types.PublicKey }

var authorityKey = types.NewPrivateKey(types.SumHash([]byte("authority")))

var derivedKeys sync.Map

// deriveKeys returns the keys with a serial number. Runs share them, because deriving them takes longer than a step.
func deriveKeys(serial int) keyPair {
	if known, ok := derivedKeys.Load(serial); ok {
		return known.(keyPair)
	}

	derive := func(purpose string) types.PublicKey {
		return types.NewPrivateKey(types.SumHash(fmt.Append(nil, purpose, serial))).Public()
	}
	keys := keyPair{sign: derive("sign"), vrf: derive("vrf")}
	derivedKeys.Store(serial, keys)

	return keys
}
