// Package stored has what one run of a network leaves for the next: its manifest, its stakes and the blocks that it keeps.
package stored

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxFileBytes is the limit of a node for its configuration. The stakes of 100 validators take less than 20 kB.
const maxFileBytes = 1 << 20

// Manifest returns the manifest that was applied last.
func Manifest(d *state.NetworkDir) (*v1alpha1.PosNetwork, error) {
	return manifest.Load(filepath.Join(d.Path(), state.ManifestFile))
}

// WriteManifest stores a manifest that is being applied.
func WriteManifest(d *state.NetworkDir, m *v1alpha1.PosNetwork) error {
	return d.WriteSecret(state.ManifestFile, map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(),
		"kind":       v1alpha1.Kind,
		"metadata":   map[string]string{"name": m.Name},
		"spec":       m.Spec,
	})
}

// Files returns which files a validator has.
func Files(d *state.NetworkDir, name string) lifecycle.Files {
	dir := d.NodeDir(name)

	return lifecycle.Files{
		Name:    name,
		HasKeys: !IsMissing(state.NodeFiles(dir).Keys),
		HasData: !IsMissing(filepath.Join(dir, state.DataDir)),
	}
}

// Stakes returns the stored stakes of a network, or else those of its genesis.
func Stakes(d *state.NetworkDir, g *genesis.Genesis, id types.Hash) lifecycle.Stakes {
	var stored lifecycle.Stakes
	data, err := jsonfile.Read(filepath.Join(d.Path(), state.StakesFile), maxFileBytes)
	if err == nil && json.Unmarshal(data, &stored) == nil && stored.Network == id {
		return stored
	}

	stakes := map[string]uint64{}
	for _, v := range g.Validators {
		stakes[v.Name] = v.Stake
	}

	return lifecycle.Stakes{Network: id, Effective: stakes, Upcoming: stakes}
}

// WriteStakes stores the stakes of the chain if they have changed.
func WriteStakes(d *state.NetworkDir, g *genesis.Genesis, id types.Hash, chain message.Validators) error {
	seen := lifecycle.StakesOf(id, chain)
	stored := Stakes(d, g, id)
	if maps.Equal(seen.Effective, stored.Effective) && maps.Equal(seen.Upcoming, stored.Upcoming) {
		return nil
	}

	return d.WriteSecret(state.StakesFile, seen)
}

// ContinuesWithout reports whether the stored chain has a quorum without some validators.
func ContinuesWithout(d *state.NetworkDir, g *genesis.Genesis, absent []string) bool {
	var lastManifest []topology.Validator
	if m, err := Manifest(d); err == nil {
		lastManifest = topology.Validators(topology.WithReplicaNames(&m.Spec, g))
	}

	return Stakes(d, g, g.Network()).ContinuesWithout(absent, lastManifest)
}

// WriteGitignore keeps the private keys out of repositories. It covers .posnet as a whole. Any other parent
// directory can have files of the user.
func WriteGitignore(d *state.NetworkDir) error {
	dir := d.Path()
	if parent := filepath.Dir(dir); filepath.Base(parent) == filepath.Base(admin.DefaultDir) {
		dir = parent
	}

	path := filepath.Join(dir, ".gitignore")
	if !IsMissing(path) {
		return nil
	}

	return os.WriteFile(path, []byte("# Chains and private keys of posnet.\n*\n"), 0o644)
}

// IsMissing reports whether a path is known not to exist.
func IsMissing(path string) bool {
	_, err := os.Lstat(path)

	return errors.Is(err, fs.ErrNotExist)
}

// Config returns the configuration with which a validator has run last.
func Config(d *state.NetworkDir, name string) (c config.Config, hasRun bool) {
	data, err := jsonfile.Read(state.NodeFiles(d.NodeDir(name)).Config, maxFileBytes)
	hasRun = err == nil && json.Unmarshal(data, &c) == nil

	return c, hasRun
}
