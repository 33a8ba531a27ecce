// Package revertfile is the file that counts how often a network went back to a checkpoint. The network keeps its id, so
// clients need this number to tell its histories apart.
//
// The file is next to the genesis.
package revertfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/internal/basics/jsonfile"
)

// Name is that of the file.
const Name = "reverts.json"

// maxBytes limits each file. The larger one has about 200 bytes.
const maxBytes = 1 << 10

// Content is the JSON of the file.
type Content struct {
	Reverts uint32 `json:"reverts"`
}

// Read returns the number of reverts of the network in a directory. Without the file, there was none.
func Read(dir string) (uint32, error) {
	path := filepath.Join(dir, Name)
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}

	var c Content
	data, err := jsonfile.Read(path, maxBytes)
	if err == nil {
		err = jsonfile.Decode(data, &c)
	}
	if err == nil && c.Reverts == 0 {
		err = errors.New(`"reverts" is missing`)
	}
	if err != nil {
		return 0, fmt.Errorf("%s is corrupt (%w): delete it, and restart the clients of the network", path, err)
	}

	return c.Reverts, nil
}
