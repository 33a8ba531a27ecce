package config

import (
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/posnet/posnet/node/types"
)

// StartedFile is the name of an optional file next to the FirstStartFile. If it contains the id of the network, the chain
// has had a block. Nodes that have all lost their disks cannot know that, and would begin a second chain under this id.
const StartedFile = "started"

// HasStarted reports whether the StartedFile names a network. A file that cannot be read may do so.
func (f *File) HasStarted(network types.Hash) bool {
	data, err := read(filepath.Join(f.PeersDir(), StartedFile), "started chain")
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}

	return string(data) == network.String()
}
