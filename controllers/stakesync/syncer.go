// Package stakesync changes the validators of a running chain by stake records, which the authority
// of the network signs. It follows the records until they are committed.
package stakesync

import (
	"context"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/control/authority"
	"github.com/posnet/posnet/internal/manifests/stakeplan"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Syncer submits stake changes to one network. Each batch follows after all records of the previous
// one are committed or rejected. It must not be used concurrently.
type Syncer struct {
	submitter *authority.Submitter
}

// Progress is the state of the current batch.
type Progress struct {
	Pending   []topology.StakeChange // submitted, but not in a block yet
	Committed []topology.StakeChange
	Rejected  []Rejected // submitted again later
}

// Rejected is a stake change that the chain has rejected.
type Rejected struct {
	topology.StakeChange
	Reason string // as reported by the node
}

func (r Rejected) Error() string { return stakeplan.Rejection(r).Error() }

// New returns a syncer for the network with an ID, and the key of its authority.
func New(key types.PrivateKey, network types.Hash) *Syncer {
	return &Syncer{submitter: authority.NewSubmitter(key, network)}
}

// Step submits changes and checks the state of earlier ones, through one node. decide returns the
// changes that can be submitted now, in their order, for the current validators of the chain. It is
// not called if the node has not caught up. After an error, the next step can use another node.
func (s *Syncer) Step(ctx context.Context, c *client.Client, decide func(message.Validators) []topology.StakeChange) (Progress, error) {
	return s.StepWithStaking(ctx, c, func(set message.Validators, _ *message.Staking) []topology.StakeChange {
		return decide(set)
	})
}

// StepWithStaking is like Step. decide also receives the pools, which are nil on a network without staking.
func (s *Syncer) StepWithStaking(
	ctx context.Context, c *client.Client, decide func(message.Validators, *message.Staking) []topology.StakeChange,
) (Progress, error) {
	result, err := s.submitter.Step(ctx, c, time.Now(), func(chain stakeplan.Chain) []topology.StakeChange {
		return decide(chain.Set, chain.Staking)
	})

	p := Progress{Pending: result.Pending, Committed: result.Committed}
	for _, r := range result.Rejected {
		p.Rejected = append(p.Rejected, Rejected(r))
	}

	return p, err
}

// FilterCurrent returns a function for Step that selects the changes whose old stakes are those of
// the chain. Others have been applied already, or were computed for an earlier state. It is for
// networks without staking.
//
// Deprecated: It ignores staking. Give Step a function that computes the changes from its argument.
func FilterCurrent(changes []topology.StakeChange) func(message.Validators) []topology.StakeChange {
	return func(set message.Validators) []topology.StakeChange { return stakeplan.Chain{Set: set}.Current(changes) }
}
