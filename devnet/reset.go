package devnet

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/node/genesis"
)

// replaceChain deletes the chain, the keys and the logs, and starts a new network. The old one is untouched
// until the files of the new one are complete. See Reset for the snapshot.
func (n *Network) replaceChain(m *v1alpha1.PosNetwork, snapshot *genesis.Snapshot) error {
	var setup *networkSetup
	prepare := func(next *state.NetworkDir) (err error) {
		setup, err = n.planNetwork(next, m, snapshot, n.inheritHosts(topology.ValidatorNames(&m.Spec)))
		return err
	}

	deleted, err := n.dir.Replace(prepare, n.dropValidators)
	if err != nil {
		return err
	}
	if len(deleted) > 0 {
		n.report(n.Name(), fmt.Sprintf("deleted from %s: %s", n.dir.Path(), strings.Join(deleted, ", ")))
	}

	return n.adopt(setup)
}

// dropValidators stops the validators of a chain that is being deleted.
func (n *Network) dropValidators() {
	stopped := n.validators
	n.loop = nil

	n.mu.Lock()
	n.validators = nil
	n.mu.Unlock()

	if err := n.closeAll(stopped); err != nil {
		n.warn(n.Name(), fmt.Errorf("while the old chain stopped: %w", err))
	}
}

// inheritHosts gives the addresses of the running validators to those of a new chain, by position. The first
// address thus stays valid if validators are renamed or removed.
func (n *Network) inheritHosts(names []string) map[string]topology.HostConfig {
	hosts := map[string]topology.HostConfig{}

	for i, v := range n.validators {
		old := n.hosts[v.node.Name]
		if i < len(names) {
			hosts[names[i]] = old
			continue
		}

		first := hosts[names[0]]
		first.Listen.Console = cmp.Or(first.Listen.Console, old.Listen.Console)
		first.Listen.Metrics = cmp.Or(first.Listen.Metrics, old.Listen.Metrics)
		hosts[names[0]] = first
	}

	return hosts
}
