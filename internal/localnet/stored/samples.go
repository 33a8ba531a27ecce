package stored

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
)

// BuiltinSource stands for the file of the network that runs without a manifest.
const BuiltinSource = "the built-in network dev"

// grownSample is a sample whose ledger has more than it had in an earlier release. It allowed no data there.
type grownSample struct {
	file           string
	hadDevAccounts bool
}

// grownSamples has them by the name of their network.
var grownSamples = map[string]grownSample{
	"dev":       {file: "dev.yaml", hadDevAccounts: true},
	"no-quorum": {file: "tests/no-quorum.yaml"},
}

func readSample(file, source string) (*v1alpha1.PosNetwork, error) {
	text, err := samples.Files.ReadFile(file)
	if err != nil {
		return nil, err
	}
	network, _, _ := bytes.Cut(text, []byte("\n---")) // a test can follow

	return manifest.Read(source, bytes.NewReader(network))
}

// BuiltinManifest returns the manifest for a new chain of the network dev.
func BuiltinManifest() (*v1alpha1.PosNetwork, error) { return readSample("dev.yaml", BuiltinSource) }

// ForExistingChain returns the manifest with which a chain in dir continues. That is m, unless it equals a grown
// sample and the chain is older: the user has changed nothing, so nothing must be rejected.
func ForExistingChain(dir string, m *v1alpha1.PosNetwork) (_ *v1alpha1.PosNetwork, notices []string) {
	grown, isSample := grownSamples[m.Name]
	if !isSample {
		return m, nil
	}

	sample, err := readSample(grown.file, grown.file)
	if err != nil || !reflect.DeepEqual(m.Spec, sample.Spec) {
		return m, nil
	}

	path := filepath.Join(dir, m.Name, state.GenesisFile)
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() { // to open a pipe can block forever
		return m, nil
	}
	if g, err := genesis.Load(path); err != nil || g.Params.MaxDataBytes > 0 {
		return m, nil
	}

	m = m.DeepCopy()
	m.Spec.Ledger.MaxDataBytes = nil
	missing := "ledger.maxDataBytes"
	if !grown.hadDevAccounts {
		m.Spec.Ledger.DevAccounts = nil
		missing += " and ledger.devAccounts"
	}

	resetCommand := admin.LinesFor(dir, m.Name).InDir("reset", m.Name)

	return m, []string{"the chain continues without " + missing + ", which its genesis lacks: " + resetCommand + " starts a new one"}
}

// DevManifest returns the manifest of the network dev in dir. An existing chain continues with the manifest of
// its last run, because that of this release can have another genesis.
func DevManifest(dir string, reset bool) (*v1alpha1.PosNetwork, error) {
	builtin, err := BuiltinManifest()
	if err != nil || reset || IsMissing(filepath.Join(dir, builtin.Name)) {
		return builtin, err
	}

	d, err := state.Open(dir, builtin.Name) // completes an interrupted reset
	if err != nil {
		return nil, err
	}
	defer d.Close()

	if IsMissing(filepath.Join(d.Path(), state.GenesisFile)) {
		return builtin, nil
	}

	m, err := Manifest(d)
	if err != nil {
		return nil, fmt.Errorf("cannot continue the chain in %s: %w: name its manifest with -f, "+
			"or start a new chain with --reset", d.Path(), err)
	}

	m.Name = builtin.Name
	m.Spec.API = builtin.Spec.API // --allowed-hosts applies to one run
	m.Spec.Hibernate = false
	if hasOldDefaultSize(d, &m.Spec) {
		m.Spec.Storage.Size = builtin.Spec.Storage.Size
	}
	if hasOldDefault(d, m) {
		m.Spec.Storage.KeepBlocks = builtin.Spec.Storage.KeepBlocks
	}

	return m, nil
}

// oldDefaultSize is the storage.size that releases up to 0.8.0 filled in, in bytes.
const oldDefaultSize = 1 << 30

// hasOldDefaultSize reports whether a stored spec has the old default without a user's choice. The releases with that
// default gave the nodes no size.
func hasOldDefaultSize(d *state.NetworkDir, spec *v1alpha1.PosNetworkSpec) bool {
	hasSize := func(name string) bool {
		_, exists := d.Size(name)
		return exists
	}

	return spec.Storage.Size.CmpInt64(oldDefaultSize) == 0 && !slices.ContainsFunc(topology.ValidatorNames(spec), hasSize)
}
