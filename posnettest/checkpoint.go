package posnettest

import "github.com/posnet/posnet/client"

// Checkpoint is a saved state of all nodes. It lasts until Reset, or the end of the network.
type Checkpoint struct {
	Name   string `json:"name"`
	Height uint64 `json:"height"`
}

// Checkpoint saves the chain, and which validators are stopped. Faults, and records that wait for a block, are not saved.
// The log of the test warns of them.
func (n *Network) Checkpoint() Checkpoint {
	n.t.Helper()

	var saved struct {
		Checkpoint
		Warnings []string
	}
	n.decode("checkpoint", n.change("checkpoint", "save", "--output=json"), &saved)

	for _, warning := range saved.Warnings {
		n.t.Log("posnettest:", warning)
	}
	return saved.Checkpoint
}

// Revert goes back to a checkpoint, which stays available. It ends all faults, and drops the records that wait.
// Client continues, but its running loops and payments end with client.ErrReverted.
func (n *Network) Revert(to Checkpoint) {
	n.t.Helper()

	n.Client.EndPayments(client.ErrReverted)
	n.change("revert", "--", to.Name)
}
