package convergetest

import (
	"slices"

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

// delegator is the account of a stranger.
var delegator = types.NewPrivateKey(types.SumHash([]byte("delegator"))).Public()
