package devnet

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/devnet/internal/lifecycle"
	"github.com/posnet/posnet/devnet/manifest"
	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/internal/protocol/revertfile"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// networkSetup is the plan of a network for one version of its manifest, with its keys.
type networkSetup struct {
	manifest  *v1alpha1.PosNetwork
	genesis   *genesis.Genesis   // of the first run
	id        types.Hash         // of the genesis, which is slow to hash
	topology  *topology.Topology // of the manifest
	authority types.PrivateKey
	leaving   []string // validators that are not in the manifest, but possibly still in the chain
	newKeys   []string // validators whose keys have never signed on this network
	hosts     map[string]topology.HostConfig
	reverts   uint32

	isRestored bool     // from a checkpoint; a node that cannot start then does not end the run
	stopped    []string // validators that do not start with the network
}

// planNetwork plans the network of a manifest, and creates its missing files in dir except for the configs.
// Validators in hosts keep their addresses. See Reset for the snapshot.
func (n *Network) planNetwork(
	dir *state.NetworkDir, m *v1alpha1.PosNetwork, snapshot *genesis.Snapshot, hosts map[string]topology.HostConfig,
) (*networkSetup, error) {
	s := &networkSetup{manifest: m}
	in := n.newTopologyInput(m)

	var err error
	if s.genesis, err = dir.Genesis(); err != nil {
		return nil, err
	}

	if s.reverts, err = revertfile.Read(dir.Path()); err != nil {
		return nil, err
	}

	var members []string
	if s.genesis == nil {
		in.Restore = snapshot != nil
		in.Snapshot, err = n.initialSnapshot(m, snapshot)
	} else if err = n.checkImmutable(s); err == nil {
		in.Existing = s.genesis
		in.Time = s.genesis.Time
		in.Nonce = s.genesis.Nonce
		members, err = n.intactMembers(dir, s)
	}
	if err != nil {
		return nil, err
	}

	in.Spec = topology.WithReplicaNames(in.Spec, s.genesis)
	names := topology.ValidatorNames(in.Spec)
	s.leaving = slices.DeleteFunc(slices.Clone(members), func(name string) bool { return slices.Contains(names, name) })
	names = append(names, s.leaving...)

	if s.hosts, err = n.options.Ports.allocate(names, m.Spec.Console.Enabled, hosts, n.reserved); err != nil {
		return nil, err
	}
	if in.Keys, err = s.loadKeys(dir, names, members); err != nil {
		return nil, err
	}
	if in.HostConfigs, err = n.relays.privateHosts(s.hosts); err != nil {
		return nil, err
	}

	in.Authority = s.authority.Public()
	in.Leaving = s.leaving
	in.LeavingOverrides = keepArchives(dir, s.leaving)
	if s.topology, err = topology.New(in); err != nil {
		return nil, fmt.Errorf("%s: %w", n.options.Source, err)
	}

	return s, s.store(dir, names)
}

// keepArchives returns the overrides with which leaving archives stay archives. The manifest no longer has them.
func keepArchives(dir *state.NetworkDir, leaving []string) map[string]v1alpha1.Validator {
	overrides := map[string]v1alpha1.Validator{}
	for _, name := range leaving {
		if !dir.Prunes(name) {
			overrides[name] = v1alpha1.Validator{Storage: &v1alpha1.StorageOverride{Archive: true}}
		}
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
		if lifecycle.HasNewKeys(s.genesis, filesOf(dir, name)) {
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
	if err := errors.Join(dir.SetMembers(names), storeManifest(dir, s.manifest)); err != nil {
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
func (n *Network) newTopologyInput(m *v1alpha1.PosNetwork) topology.Input {
	in := topology.Input{
		Name: m.Name, Spec: &m.Spec, Time: types.TimeOf(time.Now()),
		LogLevel: strings.ToLower(n.options.LogLevel.String()), Pprof: n.options.Pprof,
	}
	rand.Read(in.Nonce[:]) // never returns an error

	return in
}

// noticeUnusedSnapshot warns if the snapshot of the manifest is not the one from which the chain started.
func (n *Network) noticeUnusedSnapshot(snapshots manifest.Snapshots) {
	n.mu.Lock()
	name := n.setup.manifest.Spec.Ledger.Snapshot
	origin := n.setup.genesis.Origin
	n.mu.Unlock()

	s := snapshots[name]
	if s != nil && origin != nil && (s.Network != origin.Network || s.Height != origin.Height) {
		n.notice(n.Name(), fmt.Sprintf("snapshot %s is not used, because the network continues its chain: "+
			"start from it with %s", name, n.commands.posnet("reset", n.Name())))
	}
}

// initialSnapshot returns the snapshot from which a new network starts: the given one, or that of the
// manifest. It returns nil if there is none.
func (n *Network) initialSnapshot(m *v1alpha1.PosNetwork, snapshot *genesis.Snapshot) (*genesis.Snapshot, error) {
	name := m.Spec.Ledger.Snapshot
	if snapshot != nil || name == "" {
		return snapshot, nil
	}
	if snapshot = n.options.Snapshots[name]; snapshot == nil {
		return nil, fmt.Errorf("%s: spec.ledger.snapshot is %s, but no file contains this snapshot: add its file with -f; posnet snapshot save writes it", n.options.Source, name)
	}
	return snapshot, nil
}

// checkImmutable returns an error if the manifest has changes that need a new chain.
func (n *Network) checkImmutable(s *networkSetup) error {
	changes, err := topology.ImmutableChanges(s.genesis, s.manifest.Name, &s.manifest.Spec)
	if err != nil || changes == "" {
		return err
	}
	return fmt.Errorf("%s: %s: revert this, or start a new chain with %s; posnet fork URL keeps the accounts",
		n.options.Source, changes, n.commands.posnet("reset", n.Name()))
}
