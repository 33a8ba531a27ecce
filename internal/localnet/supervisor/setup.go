package supervisor

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/stored"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/config/revertfile"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// networkSetup is the plan of a network for one version of its manifest, with its keys.
type networkSetup struct {
	manifest  *v1alpha1.PosNetwork
	genesis   *genesis.Genesis // of the first run
	id        types.Hash       // of the genesis, which is slow to hash
	input     topology.Input
	topology  *topology.Topology // of the manifest
	authority types.PrivateKey
	leaving   []string // validators that are not in the manifest, but possibly still in the chain
	newKeys   []string // validators whose keys have never signed on this network
	addresses ports.Assignment
	reverts   uint32

	isRestored bool     // from a checkpoint; a node that cannot start then does not end the run
	stopped    []string // validators that do not start with the network
}

// planner turns manifests into plans. It starts and stops no process.
type planner struct {
	options Options
	journal *logs.Journal
	ports   *ports.Allocator
	relays  *ports.Relays
}

// plan plans the network of a manifest, and creates its missing files in dir except for the configs.
// See NewChain for the snapshot.
func (p *planner) plan(
	dir *state.NetworkDir, m *v1alpha1.PosNetwork, snapshot *genesis.Snapshot, current ports.Assignment,
) (*networkSetup, error) {
	s := &networkSetup{manifest: m}
	in := p.newTopologyInput(m)

	var err error
	if s.genesis, err = dir.Genesis(); err != nil {
		return nil, err
	}

	if err := p.checkSeed(s.genesis, m.Name); err != nil {
		return nil, err
	}

	if s.reverts, err = revertfile.Read(dir.Path()); err != nil {
		return nil, err
	}

	var members []string
	if s.genesis == nil {
		in.Restore = snapshot != nil
		in.Snapshot, err = p.initialSnapshot(m, snapshot)
	} else if err = p.checkImmutable(s); err == nil {
		in.Existing = s.genesis
		in.Time = s.genesis.Time
		in.Nonce = s.genesis.Nonce
		members, err = p.intactMembers(dir, s)
	}
	if err != nil {
		return nil, err
	}

	if err := p.planClock(dir, in); err != nil {
		return nil, err
	}

	in.Spec = topology.WithReplicaNames(in.Spec, s.genesis)
	names := topology.ValidatorNames(in.Spec)
	s.leaving = slices.DeleteFunc(slices.Clone(members), func(name string) bool { return slices.Contains(names, name) })
	names = append(names, s.leaving...)

	if s.addresses, err = p.ports.Assign(current, names, m.Spec.Console.Enabled); err != nil {
		return nil, err
	}
	if s.genesis == nil {
		if err := p.renewKeys(dir, names); err != nil {
			return nil, err
		}
	}
	if in.Keys, err = s.loadKeys(dir, names, members); err != nil {
		return nil, err
	}

	in.Authority = s.authority.Public()
	in.LeavingOverrides = leavingOverrides(dir, &m.Spec, s.leaving)
	s.input = in
	if err := p.configureNodes(s); err != nil {
		return nil, err
	}

	p.noticeMoves(dir, s, current)
	return s, s.store(dir, names)
}

// noticeMoves names the validators that start at another address than last time. Their clients may now reach another node.
func (p *planner) noticeMoves(dir *state.NetworkDir, s *networkSetup, current ports.Assignment) {
	running := current.Hosts()

	var moves []string
	for _, node := range s.topology.Nodes {
		if _, runs := running[node.Name]; runs {
			continue
		}

		last, hasRun := stored.Config(dir, node.Name)
		if address := p.relays.Public(node.Config.Listen.API); hasRun && p.options.Ports.HasMoved(last.Listen.API, address) {
			moves = append(moves, fmt.Sprintf("%s from %s to %s", node.Name, last.Listen.API, address))
		}
	}

	p.listMoves(s.manifest.Name, moves)
}

// noticeSwaps is like noticeMoves for a reset, which leaves no files to compare with.
func (p *planner) noticeSwaps(before, after *networkSetup) {
	lastHosts, hosts := before.addresses.Hosts(), after.addresses.Hosts()

	var moves []string
	for _, node := range after.topology.Nodes {
		if last, hasRun := lastHosts[node.Name]; hasRun && last.Listen.API != hosts[node.Name].Listen.API {
			moves = append(moves, fmt.Sprintf("%s from %s to %s", node.Name, last.Listen.API, hosts[node.Name].Listen.API))
		}
	}
	p.listMoves(after.manifest.Name, moves)
}

func (p *planner) listMoves(network string, moves []string) {
	if len(moves) > 0 {
		p.journal.Notice(network, "the list of validators has changed, so these move: "+strings.Join(moves, ", "))
	}
}

// planDeparture returns a plan without a validator that has left the chain.
func (p *planner) planDeparture(s networkSetup, name string) (*networkSetup, error) {
	s.leaving = slices.DeleteFunc(slices.Clone(s.leaving), func(other string) bool { return other == name })
	s.addresses = s.addresses.Without(name)

	return &s, p.configureNodes(&s)
}

// configureNodes derives the topology from the other fields of a plan.
func (p *planner) configureNodes(s *networkSetup) (err error) {
	s.input.Leaving = s.leaving
	if s.input.HostConfigs, err = p.relays.PrivateHosts(s.addresses.Hosts()); err != nil {
		return err
	}

	if s.topology, err = topology.New(s.input); err != nil {
		return fmt.Errorf("%s: %w", p.options.Source, err)
	}
	return nil
}

// leavingOverrides returns the settings that leaving validators keep, although the manifest no longer has them.
// Each keeps its region and its bandwidth. An archive stays one, and keeps a larger size.
func leavingOverrides(dir *state.NetworkDir, spec *v1alpha1.PosNetworkSpec, leaving []string) map[string]v1alpha1.Validator {
	overrides := map[string]v1alpha1.Validator{}
	for _, name := range leaving {
		own := dir.Links(name).EntryOf(name)

		if !dir.Prunes(name) {
			own.Storage = &v1alpha1.StorageOverride{Archive: true}
			if size, exists := dir.Size(name); exists && size > topology.SizeBytes(spec.Storage.Size) {
				own.Storage.Size = resource.NewQuantity(int64(min(size, config.MaxSize)), resource.BinarySI)
			}
		}
		overrides[name] = own
	}

	return overrides
}

// loadKeys sets the authority, and returns the keys of the validators. It generates missing keys, except for
// those of members.
func (s *networkSetup) loadKeys(dir *state.NetworkDir, names, members []string) (map[string]topology.Keys, error) {
	isNew := s.genesis == nil

	var err error
	if s.authority, err = dir.Authority(isNew); err != nil {
		return nil, err
	}
	if !isNew && s.authority.Public() != s.genesis.Authority {
		return nil, fmt.Errorf("authority.json in %s belongs to another network: restore it, "+
			"or create a new network with --reset", dir.Path())
	}

	all := map[string]topology.Keys{}
	for _, name := range names {
		if lifecycle.HasNewKeys(s.genesis, stored.Files(dir, name)) {
			s.newKeys = append(s.newKeys, name)
		}

		keys, err := dir.Keys(name, !slices.Contains(members, name))
		if err != nil && slices.Contains(members, name) && len(members) > 1 {
			return nil, fmt.Errorf("%w; to give %s new keys, delete its directory", err, name)
		}
		if err != nil {
			return nil, err
		}
		all[name] = publicKeys(keys)
	}

	return all, nil
}

// store writes the genesis last, so that a network with a genesis has all other files.
func (s *networkSetup) store(dir *state.NetworkDir, names []string) error {
	if err := errors.Join(dir.SetMembers(names), stored.WriteManifest(dir, s.manifest)); err != nil {
		return err
	}

	if s.genesis == nil {
		s.genesis = s.topology.Genesis
		if err := dir.WriteGenesis(s.genesis); err != nil {
			return err
		}
	}
	s.id = s.genesis.Network()

	return nil
}

func publicKeys(k config.Keys) topology.Keys {
	return topology.Keys{Sign: k.Sign.Public(), VRF: k.VRF.Public()}
}

// newTopologyInput returns the input for a new network, without keys and hosts.
func (p *planner) newTopologyInput(m *v1alpha1.PosNetwork) topology.Input {
	in := topology.Input{
		Name: m.Name, Spec: &m.Spec, Time: types.TimeOf(time.Now()),
		LogLevel: strings.ToLower(p.options.LogLevel.String()), Pprof: p.options.Pprof,
	}
	if seed := p.options.Seed; seed != nil {
		in.Nonce = genesis.SeededNonce(*seed)
	} else {
		rand.Read(in.Nonce[:]) // never returns an error
	}

	return in
}

// initialSnapshot returns the snapshot from which a new network starts: the given one, or that of the
// manifest. It returns nil if there is none.
func (p *planner) initialSnapshot(m *v1alpha1.PosNetwork, snapshot *genesis.Snapshot) (*genesis.Snapshot, error) {
	name := m.Spec.Ledger.Snapshot
	if snapshot != nil || name == "" {
		return snapshot, nil
	}
	if snapshot = p.options.Snapshots[name]; snapshot == nil {
		return nil, fmt.Errorf("%s: spec.ledger.snapshot is %s, but no file contains this snapshot: "+
			"add its file with -f; posnet snapshot save writes it", p.options.Source, name)
	}
	return snapshot, nil
}

// checkImmutable returns an error if the manifest has changes that need a new chain.
func (p *planner) checkImmutable(s *networkSetup) error {
	changes, err := topology.ImmutableChanges(s.genesis, s.manifest.Name, &s.manifest.Spec)
	if err != nil || changes == "" {
		return err
	}
	return fmt.Errorf("%s: %s: revert this, or start a new chain with %s; posnet fork URL keeps the accounts",
		p.options.Source, changes, p.journal.InDir("reset", s.manifest.Name))
}

// intactMembers returns the validators of the last run, without those whose directory is lost. The old key of
// a lost validator leaves the chain like that of a removed one. If it is in the manifest, it joins with new keys.
func (p *planner) intactMembers(d *state.NetworkDir, s *networkSetup) ([]string, error) {
	members, err := d.Members()
	if err != nil {
		return nil, err
	}

	var files []lifecycle.Files
	for _, name := range members {
		files = append(files, stored.Files(d, name))
	}

	names := topology.ValidatorNames(topology.WithReplicaNames(&s.manifest.Spec, s.genesis))
	intact, lost := lifecycle.SplitLost(files, names)
	if len(lost) > 0 && !stored.ContinuesWithout(d, s.genesis, lost) {
		return nil, fmt.Errorf("%s is missing, and there is no quorum without %s: restore it, "+
			"or create a new network with --reset", state.NodeFiles(d.NodeDir(lost[0])).Keys, strings.Join(lost, ", "))
	}

	for _, name := range lost {
		consequence := "it leaves the chain"
		if slices.Contains(names, name) {
			consequence = "it joins again with new keys"
		}
		p.journal.Notice(name, fmt.Sprintf("the keys in %s are lost: %s", d.NodeDir(name), consequence))
	}

	return intact, nil
}
