package posnettest

import "github.com/posnet/posnet/client"

// Checkpoint is a saved state of all nodes. It lasts until DeleteCheckpoint, Reset, or the end of the network.
type Checkpoint struct {
	Name   string `json:"name"`
	Height uint64 `json:"height"`
}

// Checkpoint saves the chain, and which validators are stopped. Faults, and records that wait for a block, are not saved.
// The log of the test warns of them.
func (n *Network) Checkpoint() Checkpoint {
	n.t.Helper()

	var saved Checkpoint
	n.decode("checkpoint", n.change("checkpoint", "save", "--output=json"), &saved)
	n.saved.Store(saved.Name, true)
	return saved
}

// Revert goes back to a checkpoint, which stays available. It ends all faults, and drops the records that wait.
// Client continues, but its running loops and payments end with client.ErrReverted.
// A method that still runs in another goroutine, such as Mine, fails the test.
func (n *Network) Revert(to Checkpoint) {
	n.t.Helper()

	if n.nodes.hasCheckpoint(to.Name) { // otherwise the command fails, and the calls continue
		n.endCalls(client.ErrReverted)
	}
	n.change("revert", "--", to.Name)
	n.refresh()
}

// DeleteCheckpoint frees the disk space of a checkpoint. The chain stays as it is.
func (n *Network) DeleteCheckpoint(saved Checkpoint) {
	n.t.Helper()
	n.change("checkpoint", "delete", "--", saved.Name)
}

// CanRevert reports whether the test may use checkpoints and Set. It may not if it has attached to "posnet test".
func (n *Network) CanRevert() bool { return n.nodes.canRevert() }
