package state

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/internal/basics/clutter"
	"github.com/posnet/posnet/node/store"
)

// hadBlocksFile exists once a validator was seen with blocks while another one had lost its data.
const hadBlocksFile = "had-blocks.json"

// DataPath returns the data directory of a validator.
func (d *NetworkDir) DataPath(name string) string { return d.join(name, dataDir) }

// HasStarted reports whether a start of a validator was attempted. Each start writes the config.
func (d *NetworkDir) HasStarted(name string) bool { return exists(d.join(name, configFile)) }

// LacksData reports whether the data directory of a validator is known to be missing or empty.
func (d *NetworkDir) LacksData(name string) bool {
	entries, err := os.ReadDir(d.DataPath(name))
	isData := func(e fs.DirEntry) bool { return !clutter.Is(e.Name()) }

	return errors.Is(err, fs.ErrNotExist) || (err == nil && !slices.ContainsFunc(entries, isData))
}

// BeginData prepares the first start of a validator, so that a start that fails does not look like a loss of data.
// It leaves what a node leaves whose creation of the directory was interrupted, which each release accepts as new.
func (d *NetworkDir) BeginData(name string) error {
	if d.HasStarted(name) || !d.LacksData(name) {
		return nil
	}

	err := os.MkdirAll(d.DataPath(name), 0o700)
	if err == nil {
		err = os.WriteFile(filepath.Join(d.DataPath(name), store.IdentityFile+tempSuffix), nil, 0o600)
	}
	if err != nil {
		return fmt.Errorf("cannot create the data directory of validator %s: %w", name, err)
	}
	return nil
}

// HadBlocks reports whether SetHadBlocks was called for this chain.
func (d *NetworkDir) HadBlocks() bool { return exists(d.join(hadBlocksFile)) }

// SetHadBlocks stores that the chain has blocks.
func (d *NetworkDir) SetHadBlocks() error { return d.writeJSON(hadBlocksFile, true, 0o644) }
