package ledger

import (
	"fmt"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// rules contains everything in which protocol versions differ. The ledger tests these fields and never
// the number of a version. A new version adds a field for each difference and a row to rulesByVersion.
type rules struct {
	// unsignedExpire limits t of unsigned records to a window around the header time, and deletes their
	// ids after it. The entries of the state then contain times. Otherwise ids are kept forever.
	unsignedExpire bool
	// validKeysOnly rejects receivers and validators whose key fails types.PublicKey.Check.
	validKeysOnly bool
	// signersConfirm selects the staking rules in which the signers of a block confirm each change of the
	// validator set, and a proposer can excuse validators. See staking.Rules.
	signersConfirm bool
}

// rulesByVersion has the rules of each protocol version. A released row never changes, because stored
// chains depend on it.
var rulesByVersion = map[uint32]rules{
	0: {},
	1: {unsignedExpire: true, validKeysOnly: true},
	2: {unsignedExpire: true, validKeysOnly: true}, // the parameters of the genesis enable data and staking
	3: {unsignedExpire: true, validKeysOnly: true, signersConfirm: true},
}

func rulesOf(g *genesis.Genesis) (rules, error) {
	r, ok := rulesByVersion[g.Version()]
	if !ok {
		return r, fmt.Errorf("ledger: %w %d: use a newer version of posnet", genesis.ErrProtocolVersion, g.Version())
	}

	return r, nil
}

func (s *State) stakingRules() staking.Rules {
	return staking.Rules{Staking: s.params.Staking, SignersConfirm: s.rules.signersConfirm}
}

// checkFeatures forbids the forms of records that the genesis does not enable.
func (s *State) checkFeatures(r *types.Record) error {
	const noStaking = "this network has no staking: fork it with spec.staking in its manifest"

	switch size, limit := len(r.Data), int(s.params.MaxDataBytes); {
	case size > 0 && limit == 0:
		return forbid("data", "is not allowed: ledger.maxDataBytes of this network is 0")
	case size > limit:
		return forbid("data", "has %d bytes: ledger.maxDataBytes of this network allows at most %d", size, limit)
	case len(r.Excused) > 0 && !s.rules.signersConfirm:
		return forbid("excused", "is not allowed: it needs protocol version 3")
	case s.params.Staking.Enabled():
		return nil
	case r.Type >= types.Delegate && r.Type <= types.Signers:
		return forbid("type", "is %s: %s", r.Type, noStaking)
	case r.CommissionPercent > 0:
		return forbid("commissionPercent", "is %d: %s", r.CommissionPercent, noStaking)
	case r.Maintenance:
		return forbid("maintenance", "is true: %s", noStaking)
	}

	return nil
}
