package supervisor

import (
	"context"
	"errors"

	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/genesis"
)

// Poll requests the status of all nodes once.
func Poll(ctx context.Context, n watch.Network) *nodemonitor.Snapshot {
	poller := newStatePoller()
	defer poller.Close()

	return poller.Poll(ctx, pollTargets(n))
}

// newStatePoller returns a poller for a caller that shows no blocks. Another one would first fetch a thousand from each node.
func newStatePoller() *nodemonitor.Poller {
	return nodemonitor.NewPoller(nodemonitor.Options{Trusted: true, IsBrief: true})
}

func pollTargets(n watch.Network) nodemonitor.Network {
	polled := nodemonitor.Network{ID: n.ID}
	for _, node := range n.Nodes {
		polled.Targets = append(polled.Targets, node.Target)
	}

	return polled
}

// CountPending returns the number of records that wait for a block.
func CountPending(nodes []watch.Node) int {
	var running []string
	for _, node := range nodes {
		if node.PID != 0 {
			running = append(running, node.Address)
		}
	}

	return admin.CountPending(context.Background(), running)
}

// MaxStateBytes limits the size of a state that is saved on this host. In addition to the accounts, it
// contains the ids of recent unsigned records. The largest one needs 4 GB of memory.
const MaxStateBytes = 1 << 30

// FetchSnapshot returns the current accounts of the network. It needs one running validator, and no
// quorum.
func FetchSnapshot(ctx context.Context, targets watch.Network) (*genesis.Snapshot, error) {
	err := errors.New("no validator is running")
	for _, node := range targets.Nodes {
		if node.PID == 0 {
			continue
		}
		var s *genesis.Snapshot
		s, _, err = light.FetchSnapshot(ctx, node.Address, light.SnapshotOptions{Network: targets.ID, MaxBytes: MaxStateBytes})
		if err == nil {
			return s, nil
		}
	}
	return nil, err
}
