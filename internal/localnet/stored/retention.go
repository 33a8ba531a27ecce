package stored

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// sampleSource precedes the name of a sample in Options.Source.
const sampleSource = "the sample "

// maxRetentionBytes limits the file. The names of 100 archives need less than a tenth of it.
const maxRetentionBytes = 100 << 10

// RetentionGuard keeps a manifest from undoing a setting that makes nodes keep blocks. For that, it remembers what the
// user's manifest said when it was last applied. It is safe for concurrent use.
type RetentionGuard struct {
	dir      *state.NetworkDir
	source   string // Options.Source
	commands admin.CommandLines
	isSample bool // the user cannot edit the manifest

	declared atomic.Pointer[lifecycle.Retention] // without the settings of posnet set and --spec
}

// NewRetentionGuard returns the guard of a network that starts with the manifest from a source.
func NewRetentionGuard(dir *state.NetworkDir, m *v1alpha1.PosNetwork, source string, c admin.CommandLines) *RetentionGuard {
	original, isSample := originalSample(source)
	if !isSample {
		original = m
	}

	g := &RetentionGuard{dir: dir, source: source, commands: c, isSample: isSample}
	g.declared.Store(new(lifecycle.RetentionOf(&original.Spec)))

	return g
}

// AtStart returns the manifest to start with instead of m, and what the user must know about that.
func (g *RetentionGuard) AtStart(m *v1alpha1.PosNetwork) (*v1alpha1.PosNetwork, []string) {
	last, err := Manifest(g.dir)
	if err != nil { // the chain is new, or its release stored no manifest
		return m, nil
	}

	if g.runsLastManifest() && hasOldDefault(g.dir, last) {
		m = m.DeepCopy()
		m.Spec.Storage.KeepBlocks = new(int64(0))
		g.declared.Store(new(lifecycle.RetentionOf(&m.Spec)))
	}

	// The flag --spec applies to one run, so its absence is no edit. Without the record, no edit is known.
	before, isKnown := loadDeclared(g.dir)
	if g.isSample || !isKnown {
		before = *g.declared.Load()
	}

	return g.keep(m, last, before)
}

// OnSave is like AtStart for a manifest that the user has saved while the network runs.
func (g *RetentionGuard) OnSave(saved, current *v1alpha1.PosNetwork) (*v1alpha1.PosNetwork, []string) {
	return g.keep(saved, current, *g.declared.Load())
}

func (g *RetentionGuard) keep(next, current *v1alpha1.PosNetwork, declared lifecycle.Retention) (*v1alpha1.PosNetwork, []string) {
	spec, kept := lifecycle.KeepRetention(&next.Spec, lifecycle.RetentionOf(&current.Spec), declared)
	m := next.DeepCopy()
	m.Spec = *spec

	var notices []string
	for _, setting := range kept {
		notices = append(notices, fmt.Sprintf("%s, unlike in %s, so that no blocks are lost: to prune them, run %s",
			setting.Description, g.source, g.commands.Command("set", setting.Undo)))
	}
	if names, undo := lifecycle.RemovedArchives(&current.Spec, spec); len(names) > 0 {
		notices = append(notices, fmt.Sprintf("%s lacks the archive %s, which leaves the network; its blocks stay on disk: "+
			"to serve them again, run %s", g.source, strings.Join(names, " and "), g.commands.Command("set", undo)))
	}

	return m, notices
}

// originalSample returns the sample that a source names, without the settings of --spec and posnet set.
func originalSample(source string) (*v1alpha1.PosNetwork, bool) {
	name, isSample := strings.CutPrefix(source, sampleSource)
	if !isSample && source != BuiltinSource {
		return nil, false
	}

	if m, err := readSample(name+".yaml", source); err == nil {
		return m, true
	}
	m, err := BuiltinManifest() // the samples of tests have its retention, which is the default

	return m, err == nil
}

// oldKeepBlocks is the default of storage.keepBlocks up to release 0.8.0, which stored it with each manifest.
const oldKeepBlocks = 100_000

// hasOldDefault reports whether the stored manifest prunes only because of the default of an earlier release.
//
// The declared retention tells the releases apart: it is that of the sample, without posnet set. If it has another value,
// the user has chosen 100000. If it has the same, or is missing, nothing shows a choice, so the blocks stay.
func hasOldDefault(d *state.NetworkDir, last *v1alpha1.PosNetwork) bool {
	declared, isKnown := loadDeclared(d)
	isChosen := isKnown && declared.KeepBlocks != oldKeepBlocks

	return lifecycle.RetentionOf(&last.Spec).KeepBlocks == oldKeepBlocks && !isChosen
}

// WithoutOldDefault returns the keepBlocks for a revert to a checkpoint. Nothing shows whether a user has chosen the old
// default in it, so that value does not make a network prune which keeps all blocks.
func WithoutOldDefault(saved, current *v1alpha1.PosNetworkSpec) *int64 {
	if lifecycle.RetentionOf(saved).KeepBlocks == oldKeepBlocks && lifecycle.RetentionOf(current).KeepBlocks == 0 {
		return new(int64(0))
	}
	return saved.Storage.KeepBlocks
}

// runsLastManifest reports whether the source is the stored manifest, as posnet advises if it does not know the original.
func (g *RetentionGuard) runsLastManifest() bool {
	source, sourceErr := os.Stat(g.source)
	last, lastErr := os.Stat(filepath.Join(g.dir.Path(), state.ManifestFile))

	return sourceErr == nil && lastErr == nil && os.SameFile(source, last)
}

func loadDeclared(d *state.NetworkDir) (declared lifecycle.Retention, isKnown bool) {
	var stored struct {
		KeepBlocks *int64   `json:"keepBlocks"`
		Archives   []string `json:"archives"`
	}

	data, err := jsonfile.Read(filepath.Join(d.Path(), state.RetentionFile), maxRetentionBytes)
	if err != nil || jsonfile.Decode(data, &stored) != nil || stored.KeepBlocks == nil {
		return lifecycle.Retention{}, false
	}

	return lifecycle.Retention{KeepBlocks: *stored.KeepBlocks, Archives: stored.Archives}, true
}

// Declare records the retention of a user's manifest that was just applied.
func (g *RetentionGuard) Declare(m *v1alpha1.PosNetwork) error {
	g.declared.Store(new(lifecycle.RetentionOf(&m.Spec)))

	return g.Store()
}

// Store writes the declared retention, unless the directory has it. A reset deletes the file.
func (g *RetentionGuard) Store() error {
	if stored, isKnown := loadDeclared(g.dir); isKnown && reflect.DeepEqual(stored, *g.declared.Load()) {
		return nil
	}

	if err := g.dir.WriteSecret(state.RetentionFile, *g.declared.Load()); err != nil {
		return fmt.Errorf("the next start may prune blocks, unless you add the settings of storage to the manifest: %w", err)
	}
	return nil
}

// PruningNotice names the nodes that will keep fewer blocks than in their last run. It must precede their start.
func (g *RetentionGuard) PruningNotice(spec *v1alpha1.PosNetworkSpec, nodes []topology.Node) (text string, isNeeded bool) {
	var names []string
	for _, planned := range nodes {
		before, hasRun := Config(g.dir, planned.Name)
		if hasRun && lifecycle.KeepsFewer(before.Storage.KeepBlocks, planned.Config.Storage.KeepBlocks) {
			names = append(names, planned.Name)
		}
	}

	text = fmt.Sprintf("%s will keep only the newest %d blocks, and delete older ones for good",
		strings.Join(names, ", "), lifecycle.RetentionOf(spec).KeepBlocks)

	return text, len(names) > 0
}
