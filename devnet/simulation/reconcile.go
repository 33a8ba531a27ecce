package simulation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/rollout"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/devnet/internal/plan"
	"github.com/posnet/posnet/devnet/manifest"
	"github.com/posnet/posnet/internal/stakeplan"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

// obey changes the network as ordered.
func (n *network) obey(status *v1alpha1.PosTestStatus) error {
	if n.orders.Edit != nil {
		if err := n.edit(n.orders.Edit); err != nil {
			return fmt.Errorf("the edit was rejected: %w", err)
		}
		testrun.RecordEdit(status, n.manifest.Generation)
	}

	for i, name := range n.names {
		switch {
		case slices.Contains(n.orders.Stop, name):
			n.stopNode(i)
		case n.configs[name] != nil:
			n.startNode(i)
		}
	}

	for _, name := range n.orders.Wipe {
		n.Wipe(n.index(name))
		testrun.RecordWipe(status, name)
	}

	if n.progress != "" || n.chain().HasMaintenance() {
		n.reconcile()
	}

	return n.applyFaults()
}

// applyFaults orders the faults of all nodes. A node forgets its misbehavior when it restarts.
func (n *network) applyFaults() error {
	for i, name := range n.names {
		f := n.orders.Faults[name]
		for j, other := range n.names[:i] {
			n.SetLink(i, j, slices.Contains(f.Disconnect, other), f.Delay[other])
		}

		if n.Backend(i) == nil {
			continue
		}
		if err := n.SetMisbehavior(i, f); err != nil {
			return fmt.Errorf("%s rejected its faults: %w", name, err)
		}
	}

	return nil
}

func (n *network) edit(edit []byte) error {
	m, err := manifest.Merge(n.manifest, edit)
	if err != nil {
		return err
	}
	changes, err := topology.ImmutableChanges(n.genesis, m.Name, &m.Spec)
	if err != nil {
		return err
	}
	if changes != "" {
		return fmt.Errorf("a running network cannot change these fields: %s", changes)
	}
	names := topology.ValidatorNames(&m.Spec)
	for _, planned := range n.planned.Nodes {
		if !slices.Contains(names, planned.Name) && !slices.Contains(n.leaving, planned.Name) {
			n.leaving = append(n.leaving, planned.Name)
		}
	}
	n.leaving = slices.DeleteFunc(n.leaving, func(name string) bool { return slices.Contains(names, name) })
	planned, err := n.plan(m)
	if err != nil {
		return err
	}
	m.Status, m.Generation = n.manifest.Status, n.manifest.Generation+1
	n.manifest, n.planned, n.progress = m, planned, "applying the manifest"
	n.startNewNodes()
	return nil
}

func (n *network) startNewNodes() {
	for _, planned := range n.planned.Nodes {
		if n.configs[planned.Name] == nil {
			n.restart(planned)
		}
	}
}

// minBlockInterval stands for the time that a commit takes. Without it, a validator that is a quorum alone could
// commit blocks forever while no virtual time passes.
const minBlockInterval = config.Duration(2 * time.Millisecond)

// restart starts a node with its planned configuration.
func (n *network) restart(planned topology.Node) {
	i := n.index(planned.Name)
	n.configs[planned.Name] = planned.Config

	c := *planned.Config
	c.Consensus.MinBlockInterval = max(c.Consensus.MinBlockInterval, minBlockInterval)
	n.SetConfig(i, &c)

	n.stopNode(i)
	if !slices.Contains(n.orders.Stop, planned.Name) {
		n.startNode(i)
	}
}

// stakeRetryDelay is the time after which stake changes are submitted again: the node that had them may have
// lost its pool.
const stakeRetryDelay = 10 * time.Second

// reconcile makes the next change that the manifest requires, in the order of devnet and operator:
// restarts of validators with an outdated configuration, one at a time, and then changes of stake.
func (n *network) reconcile() {
	isRestarting := n.restarted != "" && !n.online[n.keys(n.restarted).Sign.Public()]
	if isRestarting && n.now().Sub(n.restartedAt) < plan.RestartTimeout {
		return
	}
	n.restarted = ""

	var outdated []string
	for _, planned := range n.planned.Nodes {
		switch {
		case !plan.IsOutdated(*n.configs[planned.Name], *planned.Config):
		case slices.Contains(n.orders.Stop, planned.Name):
			n.restart(planned) // it stays stopped, and starts with this configuration
		default:
			outdated = append(outdated, planned.Name)
		}
	}
	if len(outdated) == 0 {
		n.syncStakes()
		return
	}

	var next string
	next, n.progress = plan.NextRestart(&n.manifest.Spec, n.staking, outdated)
	if n.awaitMaintenance(next) {
		return
	}

	n.maintenanceWait = stakeplan.Wait{}
	n.restarted = next
	n.restartedAt = n.now()
	for _, planned := range n.planned.Nodes {
		if planned.Name == n.restarted {
			n.restart(planned)
		}
	}
}

// chain returns the validators of the chain. It has none until a node has reported them.
func (n *network) chain() stakeplan.Chain {
	if n.validators == nil {
		return stakeplan.Chain{}
	}

	return stakeplan.Chain{Set: *n.validators, Staking: n.staking}
}

// awaitMaintenance begins the maintenance of the validator that restarts next, if there is one, and ends that of
// others. It reports whether the restart has to wait.
func (n *network) awaitMaintenance(name string) bool {
	chain := n.chain()
	key := n.keys(name).Sign.Public()
	n.submitStakes(n.withMaintenance(nil, stakeplan.Maintenance{Begin: []types.PublicKey{key}, Keep: n.starting()}))

	isPending := chain.Staking != nil && len(chain.Current(n.sentChanges)) > 0

	return (isPending || chain.CountsAbsences(key)) && n.maintenanceWait.Continues("restart "+name, chain, n.now())
}

// withMaintenance adds the changes that lead to m, as far as it has not expired.
func (n *network) withMaintenance(changes []topology.StakeChange, m stakeplan.Maintenance) []topology.StakeChange {
	chain := n.chain()

	return chain.WithMaintenance(changes, n.maintenanceExpiry.Apply(m, chain, n.now()))
}

// starting returns the keys of the validators that should run, but are not online.
func (n *network) starting() (keys []types.PublicKey) {
	for _, planned := range n.planned.Nodes {
		if !slices.Contains(n.orders.Stop, planned.Name) && !n.online[planned.Keys.Sign] {
			keys = append(keys, planned.Keys.Sign)
		}
	}

	return keys
}

// syncStakes submits the stake changes that are possible now, and stops the nodes of validators that
// have left the chain.
func (n *network) syncStakes() {
	if n.validators == nil {
		return
	}

	chain := n.chain()
	desired := n.planned.Genesis.Validators
	changes := rollout.NewChanges(rollout.Stakes{Chain: chain.Set, Staking: n.staking, Desired: desired, Online: n.online})
	n.submitStakes(n.withMaintenance(changes.Send, stakeplan.Maintenance{Keep: n.starting()}))
	if len(chain.Changes(desired)) > 0 {
		n.progress = plan.StakeProgress(changes)
		return
	}

	isInChain := func(name string) bool { return chain.IsMember(n.keys(name).Sign.Public()) }
	if slices.ContainsFunc(n.leaving, isInChain) {
		n.progress = "validators are leaving with the next blocks"
		return
	}
	for _, name := range n.leaving {
		n.stopNode(n.index(name))
		delete(n.configs, name)
		n.planned.Nodes = slices.DeleteFunc(n.planned.Nodes, func(node topology.Node) bool { return node.Name == name })
	}
	n.leaving, n.progress = nil, ""
}

// submitStakes submits stake changes to the first online node that accepts them, unless earlier ones wait.
func (n *network) submitStakes(changes []topology.StakeChange) {
	n.sentChanges = n.chain().Current(n.sentChanges)
	if len(changes) == 0 || len(n.sentChanges) > 0 && n.now().Sub(n.stakesSent) < stakeRetryDelay {
		return
	}

	for i, name := range n.names {
		b := n.Backend(i)
		if b == nil || !n.online[n.keys(name).Sign.Public()] {
			continue
		}
		balance, err := b.Balance(context.Background(), types.KeyedAccount(n.authority.Public()))
		if err != nil {
			continue
		}
		var records []*types.Record
		for k, change := range changes {
			r := change.Record()
			r.Time, r.Nonce = types.TimeOf(n.now()), balance.Nonce+uint64(k)
			records = append(records, r.Sign(n.id, n.authority))
		}
		if n.Merge(i, records...) == nil {
			n.stakesSent = n.now()
			n.sentChanges = changes
			return
		}
	}
}
