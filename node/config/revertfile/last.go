package revertfile

import (
	"path/filepath"

	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/node/types"
)

// LastName is that of the file that describes the newest revert. It is a second file, because nodes reject further
// fields in the first.
const LastName = "last-revert.json"

// Last is the JSON of the file LastName.
type Last struct {
	// NetworkID and Reverts identify the revert. Release 0.5.0 leaves the file behind when it resets or reverts.
	NetworkID types.Hash `json:"networkId"`
	Reverts   uint32     `json:"reverts"`

	Checkpoint string `json:"checkpoint"`
	Height     uint64 `json:"height"`
}

// ReadLast returns the description of the revert that gave a network its count. It is only shown to people, so a missing,
// corrupt or outdated file is no error.
func ReadLast(dir string, network types.Hash, reverts uint32) (last Last, ok bool) {
	data, err := jsonfile.Read(filepath.Join(dir, LastName), maxBytes)
	if err == nil {
		err = jsonfile.Decode(data, &last)
	}

	return last, err == nil && last.NetworkID == network && last.Reverts == reverts
}
