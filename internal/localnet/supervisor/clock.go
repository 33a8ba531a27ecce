package supervisor

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config/clockfile"
)

// planClock returns an error if the network cannot have the time of its chain. A new chain from a snapshot of the future
// continues from the time of its genesis, because its time would otherwise stand still until then.
func (p *planner) planClock(dir *state.NetworkDir, in topology.Input) error {
	if in.Existing != nil {
		ahead, err := clockfile.Read(dir.Path())
		if err != nil {
			return err
		}
		return p.checkTimeAhead(ahead)
	}

	lead := topology.SnapshotLead(in)
	if err := p.checkTimeAhead(lead); err != nil {
		if lead > topology.ToleratedLead {
			return err
		}
		return dir.SetTimeAhead(0) // the nodes keep the host's time, as in a cluster
	}

	// The genesis is some seconds after its snapshot, which may be at the limit already.
	return dir.SetTimeAhead(min(topology.GenesisLead(in), clockfile.MaxAhead))
}

func (p *planner) checkTimeAhead(ahead time.Duration) error {
	var obstacle string
	switch {
	case ahead == 0:
		return nil
	case ahead > clockfile.MaxAhead:
		obstacle = "the limit is 100 years: use an earlier snapshot"
	case p.options.NeedsHostTime:
		obstacle = "a test compares the times of blocks with that clock: use a snapshot from before the advance"
	case len(p.options.Programs) > 0:
		obstacle = "other node programs may keep the host's time: omit --node, or start a new chain"
	default:
		return nil
	}

	return fmt.Errorf("the chain's time is %v ahead of this host's clock, but %s", ahead.Round(time.Second), obstacle)
}
