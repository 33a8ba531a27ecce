// Package stakesync changes the validators of a running chain by stake records, which the authority
// of the network signs. It follows the records until they are committed. Operator and laptop share
// it.
package stakesync

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/stakeplan"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// retryDelay after the chain has rejected a change. A retry rarely helps, and takes space in the
// pool.
const retryDelay = 10 * time.Second

// Syncer submits stake changes to one network. Each batch follows after all records of the previous
// one are committed or rejected. It must not be used concurrently.
type Syncer struct {
	account    *client.Account
	batch      []*submission // by nonce
	retryAt    time.Time     // nothing is submitted before
	retryDelay time.Duration // constant, except in tests
}

// submission is a submitted stake change.
type submission struct {
	change topology.StakeChange
	record *types.Record
	state  message.RecordState // empty: not known yet
	reason string              // why the record was dropped
}

func (s *submission) isFinal() bool {
	return s.state == message.Committed || s.state == message.Dropped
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

func (r Rejected) Error() string {
	return fmt.Sprintf("the chain rejected the stake change of %s: %s", r.Name, r.Reason)
}

// New returns a syncer for the network with an ID, and the key of its authority.
func New(authority types.PrivateKey, network types.Hash) *Syncer {
	return &Syncer{account: client.NewAccount(authority, network, 0), retryDelay: retryDelay}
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
	if err := s.refreshStates(ctx, c); err != nil {
		return s.progress(), err
	}
	status, err := c.Status(ctx)
	if err != nil || !status.Ready {
		return s.progress(), err
	}
	chain, err := fetchChain(ctx, c, status.Params.Staking.Enabled())
	if err != nil {
		return s.progress(), err
	}
	s.markAlreadyApplied(chain)
	changes := settingsFirst(decide(chain.Set, chain.Staking))
	if len(changes) == 0 || time.Now().Before(s.retryAt) {
		return s.progress(), nil
	}
	switch {
	case s.hasNonceGap():
		err = s.signAndSubmit(ctx, c, changes[:1])
	case !s.hasPending():
		err = s.signAndSubmit(ctx, c, changes)
	}
	return s.progress(), err
}

func fetchChain(ctx context.Context, c *client.Client, hasStaking bool) (stakeplan.Chain, error) {
	set, err := c.Validators(ctx, 0)
	if err != nil || !hasStaking {
		return stakeplan.Chain{Set: set}, err
	}

	staking, err := c.Staking(ctx)

	return stakeplan.Chain{Set: set, Staking: &staking}, err
}

// refreshStates requests the states of pending records. It submits records again that the node does
// not know, for example after a restart. Duplicates are harmless.
func (s *Syncer) refreshStates(ctx context.Context, c *client.Client) error {
	var lost []*types.Record
	for _, one := range s.batch {
		if one.isFinal() {
			continue
		}
		status, err := c.Record(ctx, one.record.ID())
		var refused *client.Error
		switch {
		case errors.As(err, &refused) && refused.Status == message.StatusNotFound:
			lost = append(lost, one.record)
		case err != nil:
			return err
		default:
			one.state, one.reason = status.State, status.Reason
		}
		if one.state == message.Dropped {
			s.retryAt = time.Now().Add(s.retryDelay)
		}
	}
	if len(lost) == 0 {
		return nil
	}
	return s.submit(ctx, c, lost)
}

// markAlreadyApplied marks dropped changes as committed if the chain has the desired stake. This
// happens if a change was submitted twice, for example after a restart of this process.
func (s *Syncer) markAlreadyApplied(chain stakeplan.Chain) {
	for _, one := range s.batch {
		if one.state == message.Dropped && chain.Has(one.change) {
			one.state = message.Committed
		}
	}
	if !slices.ContainsFunc(s.batch, func(one *submission) bool { return one.state == message.Dropped }) {
		s.retryAt = time.Time{}
	}
}

// settingsFirst moves changes of maintenance and commission to the front. A record that the chain always rejects,
// such as the return of a banned key, holds up all later nonces. The others keep their order, which the quorum needs.
func settingsFirst(changes []topology.StakeChange) []topology.StakeChange {
	var settings, stakes []topology.StakeChange
	for _, c := range changes {
		if c.Stake == c.OldStake {
			settings = append(settings, c)
		} else {
			stakes = append(stakes, c)
		}
	}
	return append(settings, stakes...)
}

func (s *Syncer) hasPending() bool {
	return slices.ContainsFunc(s.batch, func(one *submission) bool { return !one.isFinal() })
}

// hasNonceGap reports whether records wait for the nonce of a dropped one. They are not committed
// until another record has that nonce.
func (s *Syncer) hasNonceGap() bool {
	i := slices.IndexFunc(s.batch, func(one *submission) bool { return one.state == message.Dropped })
	return i >= 0 && slices.ContainsFunc(s.batch[i:], func(one *submission) bool { return !one.isFinal() })
}

// signAndSubmit starts a new batch, which includes the pending records of the previous one.
func (s *Syncer) signAndSubmit(ctx context.Context, c *client.Client, changes []topology.StakeChange) error {
	if err := s.account.SyncNonce(ctx, c); err != nil {
		return err
	}
	pending := slices.DeleteFunc(s.batch, (*submission).isFinal)
	s.batch = nil
	var records []*types.Record
	for _, change := range changes {
		r := s.account.Sign(change.Record())
		s.batch, records = append(s.batch, &submission{change: change, record: r}), append(records, r)
	}
	s.batch = append(s.batch, pending...)
	return s.submit(ctx, c, records)
}

// submit submits records. If the node refuses them, the batch is discarded, and the next step
// starts with the current state of the chain.
func (s *Syncer) submit(ctx context.Context, c *client.Client, records []*types.Record) error {
	err := c.Merge(ctx, records...)
	var refused *client.Error
	if errors.As(err, &refused) && refused.Status != message.StatusServiceUnavailable && refused.Status != message.StatusTooManyRequests {
		s.batch = nil
	}
	if err != nil {
		return fmt.Errorf("submit stake changes: %w", err)
	}
	return nil
}

func (s *Syncer) progress() (p Progress) {
	for _, one := range s.batch {
		switch one.state {
		case message.Committed:
			p.Committed = append(p.Committed, one.change)
		case message.Dropped:
			p.Rejected = append(p.Rejected, Rejected{one.change, one.reason})
		default:
			p.Pending = append(p.Pending, one.change)
		}
	}
	return p
}

// FilterCurrent returns a function for Step that selects the changes whose old stakes are those of
// the chain. Others have been applied already, or were computed for an earlier state. It is for
// networks without staking.
func FilterCurrent(changes []topology.StakeChange) func(message.Validators) []topology.StakeChange {
	return func(set message.Validators) []topology.StakeChange { return stakeplan.Chain{Set: set}.Current(changes) }
}
