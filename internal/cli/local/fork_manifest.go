package local

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

// unreportedSettings names what forkManifest cannot know.
const unreportedSettings = `a node does not report these settings, so the copy has their defaults:
  consensus.minBlockInterval, consensus.proposeTimeout, builder.interval, builder.maxRecords, builder.maxBytes,
  builder rules of other validators, full nodes, storage, api, and a console without guests`

// forkManifest returns a manifest with the settings that a node reports.
func forkManifest(name string, p genesis.Params, validators message.Validators, rule string) *v1alpha1.PosNetwork {
	n := &v1alpha1.PosNetwork{}
	n.APIVersion, n.Kind, n.Name = v1alpha1.GroupVersion.String(), v1alpha1.Kind, name
	for _, v := range validators.Validators {
		if v.Stake > 0 {
			n.Spec.Validators = append(n.Spec.Validators, v1alpha1.Validator{Name: manifestName(v.Name), Stake: int64(v.Stake)})
		}
	}
	slices.SortFunc(n.Spec.Validators, func(a, b v1alpha1.Validator) int { return strings.Compare(a.Name, b.Name) })
	n.Spec.Builder.When = rule
	n.Spec.Ledger = v1alpha1.Ledger{OpenAccounts: p.OpenAccounts, BlockReward: ptr.To(int64(p.BlockReward)), MaxUnsignedPerSecond: int32(p.MaxUnsignedPerSecond)}
	n.Spec.Faucet = v1alpha1.Faucet{Enabled: &p.Faucet, MaxAmount: int64(p.FaucetMax)}
	n.Spec.Console = v1alpha1.Console{Enabled: p.Guests, Guests: p.Guests, MaxGuests: int32(p.MaxGuests), MaxBalance: int64(p.MaxGuestBalance)}
	if p.MaxDataBytes > 0 {
		n.Spec.Ledger.MaxDataBytes = ptr.To(int32(p.MaxDataBytes))
	}
	return n
}

// manifestName shortens the name of a replica, which can be too long for a manifest. Its end is unique.
func manifestName(name string) string {
	return strings.TrimLeft(name[max(0, len(name)-usage.MaxNameBytes):], "-")
}

// encodeManifest returns the manifest of the copy, or an error if the copy could not run.
func (f *forkFlags) encodeManifest(n *v1alpha1.PosNetwork) ([]byte, error) {
	data, err := document.EncodeYAML(map[string]any{
		"apiVersion": n.APIVersion, "kind": n.Kind, "metadata": map[string]string{"name": n.Name}, "spec": n.Spec,
	})
	if err != nil {
		return nil, err
	}
	if f.spec == nil {
		comment := "# Note: " + strings.ReplaceAll(unreportedSettings, "\n", "\n# ") + "\n"
		data = append([]byte(comment), data...)
	}
	if f.binary != "" { // the other program can know more than this one
		return data, nil
	}

	if n, err = manifest.Read("the manifest of the copy", bytes.NewReader(data)); err != nil {
		return nil, err
	}
	if _, err := blockbuilder.Compile(n.Spec.Builder.When); err != nil {
		return nil, fmt.Errorf("cannot copy the builder rule: %w", err)
	}
	return data, nil
}

// writeFiles writes the manifest and the accounts, and returns their paths. The snapshot is in the file where
// package manifest looks for it, so that later commands need only the manifest.
func (f *forkFlags) writeFiles(n *v1alpha1.PosNetwork, s *genesis.Snapshot) ([]string, error) {
	_, statErr := os.Lstat(f.yamlPath(snapshotName(s)))
	name := forkSnapshotName(s, n.Name, statErr)
	n.Spec.Ledger.Snapshot = name

	data, err := f.encodeManifest(n)
	if err != nil {
		return nil, err
	}
	path := f.yamlPath(n.Name)
	_, statErr = os.Lstat(path)

	// The original network may have the default ports.
	run := admin.LinesFor(f.dir, "").Up("-f", path, "--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0")
	if err := f.checkOldManifest(path, run, statErr); err != nil {
		return nil, err
	}

	// This fails if a network of this name runs, which would apply the new manifest.
	dir, err := state.Open(f.dir, n.Name)
	if err != nil {
		return nil, err
	}
	defer dir.Close()

	g, readErr := dir.Genesis()
	if err := f.checkOldChain(dir.Path(), g, readErr); err != nil {
		return nil, err
	}

	// The manifest is written last, so that it never lacks its accounts.
	if err := atomicfile.Write(f.yamlPath(name), manifest.EncodeSnapshot(name, s), 0o600); err != nil {
		return nil, err
	}
	return []string{path, f.yamlPath(name)}, atomicfile.Write(path, data, 0o644)
}

func (f *forkFlags) yamlPath(name string) string { return filepath.Join(f.dir, name+".yaml") }
