package devnet

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/devnet/internal/lifecycle"
	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/localnet/layout"
	"github.com/posnet/posnet/node/config"
)

// sampleSource precedes the name of a sample in Options.Source.
const sampleSource = "the sample "

// startChain starts the nodes of a new chain, or continues the stored one without giving up blocks by accident.
func (n *Network) startChain() error {
	m := n.options.Manifest
	original, isSample := originalSample(n.options.Source)
	if !isSample {
		original = m
	}
	n.declared = lifecycle.RetentionOf(&original.Spec)

	if n.options.Reset {
		return n.replaceChain(m, nil)
	}
	last, err := loadLastManifest(n.dir)
	if err != nil { // the chain is new, or its release stored no manifest
		return n.update(m)
	}

	// The flag --spec applies to one run, so its absence is no edit.
	declaredBefore := n.declared
	if !isSample {
		declaredBefore = loadDeclaredRetention(n.dir, last)
	}

	m, notices := n.keepRetention(m, last, declaredBefore)
	if err := n.update(m); err != nil {
		return err
	}
	for _, text := range notices {
		n.notice(n.Name(), text)
	}
	return nil
}

// applySaved applies a manifest that the user has saved, without giving up blocks by accident. The caller holds c.mu.
func (c *controls) applySaved(saved *v1alpha1.PosNetwork) error {
	m, notices := c.keepRetention(saved, c.Manifest(), c.declared)
	if err := c.apply(m); err != nil {
		return err
	}
	for _, text := range notices {
		c.notice(c.Name(), text)
	}
	c.declareRetention(saved)

	return nil
}

// declareRetention records that of a manifest which was just applied. The caller holds c.mu.
func (c *controls) declareRetention(m *v1alpha1.PosNetwork) {
	c.change.Lock()
	defer c.change.Unlock()

	c.declared = lifecycle.RetentionOf(&m.Spec)
	c.storeDeclaredRetention(c.setup.manifest)
}

// keepRetention returns the manifest to apply instead of next, and what the user must know about that.
func (n *Network) keepRetention(next, current *v1alpha1.PosNetwork, declared lifecycle.Retention) (*v1alpha1.PosNetwork, []string) {
	spec, kept := lifecycle.KeepRetention(&next.Spec, lifecycle.RetentionOf(&current.Spec), declared)
	m := next.DeepCopy()
	m.Spec = *spec

	var notices []string
	for _, setting := range kept {
		notices = append(notices, fmt.Sprintf("%s, unlike in %s, so that no blocks are lost: to prune them, run %s",
			setting.Description, n.options.Source, n.setCommand(setting.Undo)))
	}
	if names, undo := lifecycle.RemovedArchives(&current.Spec, spec); len(names) > 0 {
		notices = append(notices, fmt.Sprintf("%s lacks the archive %s, which leaves the network; its blocks stay on disk: "+
			"to serve them again, run %s", n.options.Source, strings.Join(names, " and "), n.setCommand(undo)))
	}

	return m, notices
}

// originalSample returns the sample that a source names, without the settings of --spec and posnet set.
func originalSample(source string) (*v1alpha1.PosNetwork, bool) {
	name, isSample := strings.CutPrefix(source, sampleSource)
	if !isSample && source != builtinSource {
		return nil, false
	}

	if m, err := readSample(name+".yaml", source); err == nil {
		return m, true
	}
	m, err := builtinManifest() // the samples of tests have its retention, which is the default

	return m, err == nil
}

func loadDeclaredRetention(d *state.NetworkDir, last *v1alpha1.PosNetwork) lifecycle.Retention {
	var stored lifecycle.Retention
	if data, err := os.ReadFile(filepath.Join(d.Path(), layout.Retention)); err == nil && json.Unmarshal(data, &stored) == nil {
		return stored
	}

	return lifecycle.RetentionOf(&last.Spec)
}

func (n *Network) storeDeclaredRetention(applied *v1alpha1.PosNetwork) {
	var err error
	if reflect.DeepEqual(n.declared, lifecycle.RetentionOf(&applied.Spec)) {
		err = atomicfile.Remove(vfs.Default, filepath.Join(n.Dir(), layout.Retention))
	} else {
		err = n.dir.WriteSecret(layout.Retention, n.declared)
	}

	if err != nil {
		n.warn(n.Name(), fmt.Errorf("the next start may prune blocks, unless you add the settings of storage to the manifest: %w", err))
	}
}

// noticePruning names the nodes that will keep fewer blocks than in their last run. It must precede their start.
func (n *Network) noticePruning(next *networkSetup) {
	var names []string
	for _, planned := range next.topology.Nodes {
		before, hasRun := n.lastKeepBlocks(planned.Name)
		if hasRun && lifecycle.KeepsFewer(before, planned.Config.Storage.KeepBlocks) {
			names = append(names, planned.Name)
		}
	}

	if len(names) > 0 {
		n.notice(n.Name(), fmt.Sprintf("%s will keep only the newest %d blocks, and delete older ones for good",
			strings.Join(names, ", "), lifecycle.RetentionOf(&next.manifest.Spec).KeepBlocks))
	}
}

func (n *Network) lastKeepBlocks(name string) (keepBlocks uint64, hasRun bool) {
	var c config.Config
	data, err := os.ReadFile(state.NodeFiles(n.dir.NodeDir(name)).Config)
	if err != nil || json.Unmarshal(data, &c) != nil {
		return 0, false
	}

	return c.Storage.KeepBlocks, true
}
