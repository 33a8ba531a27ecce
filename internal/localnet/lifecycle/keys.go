package lifecycle

import (
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Files is the content of a validator's directory.
type Files struct {
	Name    string
	HasKeys bool
	HasData bool
}

// HasNewKeys reports whether a validator starts with keys that have never signed on the network. Only then may it vote
// without its earlier votes. stored is nil for a new network.
func HasNewKeys(stored *genesis.Genesis, files Files) bool { return stored == nil || !files.HasKeys }

// SplitLost divides the validators of the last run by whether the network gives up their keys. desired has the names
// in the manifest. A desired validator that still has data is not lost, because new keys cannot open that data.
func SplitLost(members []Files, desired []string) (intact, lost []string) {
	for _, m := range members {
		usesData := m.HasData && slices.Contains(desired, m.Name)
		if m.HasKeys || usesData {
			intact = append(intact, m.Name)
		} else {
			lost = append(lost, m.Name)
		}
	}
	return intact, lost
}

// IsPlanned reports whether the process with a key may continue under a plan. Its name does not count: a validator
// with new keys has the same one.
func IsPlanned(key types.PublicKey, plan []topology.Node) bool {
	return slices.ContainsFunc(plan, func(n topology.Node) bool { return n.Keys.Sign == key })
}

// Stakes is the content of state.StakesFile: the stakes by name, as last seen on the chain.
type Stakes struct {
	Network   types.Hash        `json:"network"` // the file outlives a reset
	Effective map[string]uint64 `json:"effective"`
	Upcoming  map[string]uint64 `json:"upcoming"` // effective after the next block
}

// StakesOf returns the stakes of a validator set. The old and the new key of a validator count together.
func StakesOf(network types.Hash, set message.Validators) Stakes {
	s := Stakes{Network: network, Effective: map[string]uint64{}, Upcoming: map[string]uint64{}}
	for _, v := range set.Validators {
		s.Effective[v.Name] += v.EffectiveStake
		s.Upcoming[v.Name] += v.Stake
	}
	return s
}

// ContinuesWithout reports whether the chain has a quorum without some validators. The validators of the last manifest
// count too if they are known, because their stakes may have reached the chain just before the run ended.
func (s Stakes) ContinuesWithout(absent []string, lastManifest []topology.Validator) bool {
	desired := map[string]uint64{}
	for _, v := range lastManifest {
		desired[v.Name] = v.Stake
	}
	if len(desired) > 0 && !hasQuorumWithout(desired, absent) {
		return false
	}

	return hasQuorumWithout(s.Effective, absent) && hasQuorumWithout(s.Upcoming, absent)
}

func hasQuorumWithout(stakes map[string]uint64, absent []string) bool {
	var total, present uint64
	for name, stake := range stakes {
		total += stake
		if !slices.Contains(absent, name) {
			present += stake
		}
	}

	return quorum.IsReached(present, total)
}
