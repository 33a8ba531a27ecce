package sim

import (
	"time"

	"github.com/posnet/posnet/node/types"
)

// client sends records to random honest nodes, one after another. It follows each of them
// until it is committed, or a node reports that it was dropped or is invalid. Only the scenarios of the tests
// have such clients.
type client struct {
	w         *Simulation
	key       types.PrivateKey
	account   types.Account
	next      func(*engineProcess) *types.Record // returns nil if there is none now
	pending   *types.Record
	sentAt    time.Duration // when the pending record was sent first
	lastError error

	// A sticky client relies on the process that accepted its record, for as long as that runs.
	// Other clients spread their records themselves, which hides records that a node strands.
	sticky     bool
	acceptedBy *engineProcess // of the pending record of a sticky client
}
