package state

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

// DataDir is the dataDir of every config. It is relative to the config file.
const DataDir = dataDir

// Keys returns the keys of a validator. If there are none and create is true, it generates them.
func (d *NetworkDir) Keys(name string, create bool) (config.Keys, error) {
	if err := checkDirName(name); err != nil {
		return config.Keys{}, err
	}

	path := filepath.Join(d.path, name, keysFile)
	keys, err := config.LoadKeys(path)
	switch {
	case err == nil:
		return keys, nil
	case !errors.Is(err, fs.ErrNotExist):
		return config.Keys{}, corruptError(path, err)
	case !create:
		return config.Keys{}, missingError(path)
	}
	keys = config.Keys{Sign: types.GenerateKey(), VRF: types.GenerateKey()}
	return keys, d.WriteKeys(name, keys)
}

// WriteKeys replaces the keys of a validator.
func (d *NetworkDir) WriteKeys(name string, keys config.Keys) error {
	if err := checkDirName(name); err != nil {
		return err
	}
	if err := os.MkdirAll(d.NodeDir(name), 0o700); err != nil {
		return fmt.Errorf("cannot create the directory of validator %s: %w", name, err)
	}

	return d.replaceFile(d.join(name, keysFile), keys.Encode(), 0o600)
}

func checkDirName(name string) error {
	if !filepath.IsLocal(name) { // such as nul and com1 on Windows
		return fmt.Errorf("%q cannot be a directory on this system: rename the validator", name)
	}
	return nil
}

// WriteConfig writes the config of a validator.
func (d *NetworkDir) WriteConfig(c *config.Config) error {
	return d.replaceFile(filepath.Join(d.path, c.Name, configFile), c.Encode(), 0o644)
}

// WriteSize writes the storage.size of a validator, in bytes.
func (d *NetworkDir) WriteSize(name string, size uint64) error {
	sizes := config.Sizes{Size: map[string]uint64{name: size}}

	return d.replaceFile(filepath.Join(d.path, name, config.SizesFile), sizes.Encode(), 0o644)
}

// Size returns the result of the last WriteSize, if it can be read.
func (d *NetworkDir) Size(name string) (size uint64, exists bool) {
	var sizes config.Sizes
	err := d.readJSON(filepath.Join(name, config.SizesFile), &sizes)
	size, exists = sizes.Size[name]

	return size, exists && err == nil
}

// WriteLinks writes the regions and the bandwidths that a validator applies, and removes the file of an unused setting.
func (d *NetworkDir) WriteLinks(name string, links topology.Links) (err error) {
	files := links.Files()

	for _, file := range topology.LinkFiles {
		path := filepath.Join(d.path, name, file)
		if content, exists := files[file]; exists {
			err = d.replaceFile(path, content, 0o644)
		} else {
			err = atomicfile.Remove(vfs.Default, path)
		}
		if err != nil {
			return err
		}
	}

	return nil
}

// Links returns the result of the last WriteLinks. A setting is empty if it has no file, or if that cannot be read.
func (d *NetworkDir) Links(name string) (links topology.Links) {
	_ = d.readJSON(filepath.Join(name, config.RegionsFile), &links.Regions)
	_ = d.readJSON(filepath.Join(name, config.BandwidthsFile), &links.Bandwidths)

	return links
}

// Prunes reports whether a validator has a readable config that lets it delete old blocks.
func (d *NetworkDir) Prunes(name string) bool {
	var c config.Config
	err := d.readJSON(filepath.Join(name, configFile), &c)

	return err == nil && c.Storage.KeepBlocks > 0
}

// NodeDir returns the directory of a validator.
func (d *NetworkDir) NodeDir(name string) string { return filepath.Join(d.path, name) }

// Files are the paths of a node's files. They convert to node.Files, whose import would link a whole node into each user
// of this package.
type Files struct{ Genesis, Config, Keys string }

// NodeFiles returns the files of a node, given the directory of its validator.
func NodeFiles(dir string) Files {
	return Files{
		Genesis: filepath.Join(filepath.Dir(dir), genesisFile),
		Config:  filepath.Join(dir, configFile),
		Keys:    filepath.Join(dir, keysFile),
	}
}

// NetworkLogPath returns the path of the network's log.
func (d *NetworkDir) NetworkLogPath() string { return filepath.Join(d.path, networkLog) }

// LogPath returns the path of a validator's log.
func (d *NetworkDir) LogPath(name string) string { return filepath.Join(d.path, name, logFile) }

// replaceFile writes a file atomically: after a crash, it has the old or the new content.
func (d *NetworkDir) replaceFile(path string, data []byte, mode fs.FileMode) error {
	if !d.Syncs() {
		return atomicfile.WriteUnsynced(path, data, mode)
	}
	return atomicfile.Write(path, data, mode)
}
