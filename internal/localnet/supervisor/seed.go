package supervisor

import (
	"fmt"
	"net"
	"strings"

	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// A seed determines the nonce of a new chain and the keys of its first validators, and with them the draws.
//
//   - Keys are derived only before the genesis exists. A validator that joins later, or whose directory is lost, gets random
//     keys: a derived one could have signed before, and its node would not know that.
//   - The authority is always random. It is part of the genesis, so chains with one seed have different ids, even with equal
//     times. No record or vote of one is valid on another.
//   - The genesis shows the seed. So checkpoints, resets and other releases cannot separate a chain from that fact.

// checkSeed returns an error if the options do not fit the seed of a chain. stored is nil for a new chain.
func (p *planner) checkSeed(stored *genesis.Genesis, network string) error {
	wanted := p.options.Seed
	isSeeded := wanted != nil

	if stored != nil {
		var seed uint64
		seed, isSeeded = stored.CreationSeed()

		origin := "without a seed"
		if isSeeded {
			origin = fmt.Sprintf("with the seed %d", seed)
		}
		if wanted != nil && (!isSeeded || seed != *wanted) {
			return fmt.Errorf("--seed is %d, but the chain of network %s was created %s: "+
				"omit --seed to continue it, or add --reset to delete it and start a new one", *wanted, network, origin)
		}
	}

	host := p.options.Ports.Host
	if isSeeded && !config.IsLoopback(net.JoinHostPort(strings.Trim(host, "[]"), "0")) {
		return fmt.Errorf("--host is %s, but a chain with a seed listens only on loopback, because anyone can derive its "+
			"validators' keys: omit --host, or start a new chain with --reset and without --seed", host)
	}
	return nil
}

// renewKeys writes the validators' keys for a new chain. It keeps no key that an interrupted creation or a deleted genesis
// has left: that chain may have had another seed, or none.
func (p *planner) renewKeys(dir *state.NetworkDir, names []string) error {
	for _, name := range names {
		keys := config.Keys{Sign: types.GenerateKey(), VRF: types.GenerateKey()}
		if seed := p.options.Seed; seed != nil {
			keys = topology.SeededKeys(*seed, name)
		}

		if err := dir.WriteKeys(name, keys); err != nil {
			return err
		}
	}

	return dir.DeleteAuthority()
}
