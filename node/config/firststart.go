package config

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/node/types"
)

// FirstStartFile is the name of the optional file with a FirstStart. It is in the directory of the
// peers file, or else of the configuration file. It is a separate file because it changes while the
// node runs, and because nodes reject fields that they do not know.
const FirstStartFile = "first-start.json"

// FirstStart lists the signing keys that have never signed on this network. A node cannot know that:
// its data directory is also empty after the loss of a disk. Remove a key once its node votes.
type FirstStart struct {
	Keys []types.PublicKey `json:"keys,omitempty"`
}

// Encode returns indented JSON.
func (s FirstStart) Encode() []byte { return encode(s) }

// PeersDir returns the directory of the peers file, or else of the configuration file.
func (f *File) PeersDir() string {
	dir := filepath.Dir(f.initial.PeersFile)
	if filepath.IsAbs(dir) {
		return dir
	}
	return filepath.Join(filepath.Dir(f.path), dir)
}

// IsFirstStart reads the FirstStartFile and reports whether it lists a key. A missing file lists none.
func (f *File) IsFirstStart(key types.PublicKey) (bool, error) {
	path := filepath.Join(f.PeersDir(), FirstStartFile)

	data, err := read(path, "first start")
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	var list FirstStart
	if err := decode(data, path, "first start", &list); err != nil {
		return false, err
	}
	return slices.Contains(list.Keys, key), nil
}
