package localnet

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// TestFullNode checks that a full node follows the chain and serves clients, also after a restart. It
// becomes a validator, and a full node again, without one.
func TestFullNode(t *testing.T) {
	t.Parallel()

	f := startTestNetwork(t, testManifest(t, "[{name: a, stake: 5}, {name: b, stake: 5}, {name: full, stake: 0}]", ""))
	hasRole := func(isFullNode bool) func(v1alpha1.PosNetworkStatus) bool {
		from := int64(0)
		return func(s v1alpha1.PosNetworkStatus) bool {
			v := s.ValidatorStatuses[2]
			if s.Phase != v1alpha1.PhaseRunning || v.FullNode != isFullNode || (v.EffectiveStake == 0) != isFullNode {
				return false
			}
			if from == 0 {
				from = s.Height
			}
			return v.Online && v.Height > from+3 // the chain and the node continue
		}
	}
	f.awaitStatus("the full node follows the chain", hasRole(true))
	if s := f.last.Status; s.TotalStake != 10 || s.Validators != 2 || s.FullNodes != 1 || s.ReadyFullNodes != 1 {
		t.Errorf("the status is %+v", s)
	}
	f.mint("full")

	f.mustDo(f.Stop("full"))
	f.awaitStatus("the chain continues without it", func(s v1alpha1.PosNetworkStatus) bool {
		return !s.ValidatorStatuses[2].Online && s.OnlineStake == 10 && s.Height > s.ValidatorStatuses[2].Height+5
	})
	f.mustDo(f.Start("full"))
	f.awaitStatus("it follows the chain after a restart", hasRole(true))

	before := f.pids()
	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Validators[2].Stake = 90 }) // no block without its vote
	f.awaitStatus("it is a validator", hasRole(false))
	f.awaitStatus("it wins", func(s v1alpha1.PosNetworkStatus) bool { return s.ValidatorStatuses[2].Won > 0 })
	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Validators[2].Stake = 0 })
	f.awaitStatus("it is a full node again", hasRole(true))
	if v := f.last.Status.ValidatorStatuses[2]; v.Won+v.Drawn+v.Missed != 0 {
		t.Errorf("the full node takes part in the lottery: %+v", v)
	}
	f.mint("full")
	for name, pid := range f.pids() {
		if pid != before[name] {
			t.Errorf("the changes of stake restarted %s", name)
		}
	}
}

// mint commits a record through one node.
func (f *testNetwork) mint(node string) {
	f.t.Helper()
	ctx, cancel := context.WithTimeout(f.t.Context(), testTimeout)
	defer cancel()
	nodes := f.State().Nodes
	i := slices.IndexFunc(nodes, func(n watch.Node) bool { return n.Name == node })
	c, err := client.Dial(ctx, nodes[i].Address, client.Options{})
	f.mustDo(err)
	defer c.Close()
	r := client.Mint(types.KeyedAccount(topology.DevKey(0).Public()), 5)
	r.Time = types.TimeOf(time.Now()) // otherwise the node sets it, and the id is unknown here
	r.Finalize()
	f.mustDo(c.Merge(ctx, r))
	waitFor(f.t, func() bool {
		s, err := c.Record(ctx, r.ID())
		return err == nil && s.State == message.Committed
	}, "the record is in a block")
}
