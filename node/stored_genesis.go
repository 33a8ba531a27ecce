package node

import (
	"encoding/json"
	"path/filepath"

	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
)

// maxIdentityBytes limits the identity file of a data directory, which has about 300 bytes.
const maxIdentityBytes = 4 << 10

// storedGenesis returns the genesis in the protocol version of the data directory. If the directory has
// no valid identity, the store creates one or reports the error.
func storedGenesis(o Options) *genesis.Genesis {
	if o.Config.DataDir == "" {
		return o.Genesis
	}

	var id store.Identity
	data, err := jsonfile.Read(filepath.Join(o.Config.DataDir, store.IdentityFile), maxIdentityBytes)
	if err != nil || json.Unmarshal(data, &id) != nil {
		return o.Genesis
	}

	return o.Genesis.ForNetwork(id.Network)
}
