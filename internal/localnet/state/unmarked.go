package state

import (
	"os"
	"path/filepath"

	"github.com/posnet/posnet/node/genesis"
)

// isUnmarkedNetwork reports whether a directory has a network of release 8bc7d42, which wrote no marker
// file. A genesis alone is no proof: users keep copies of it, and a reset would delete them.
func isUnmarkedNetwork(path string) bool {
	if hasMarker(path) {
		return false
	}
	if _, err := os.Stat(filepath.Join(path, authorityFile)); err != nil {
		return false
	}

	g, err := genesis.Load(filepath.Join(path, genesisFile))

	return err == nil && g.Version() == 0
}
