// Package stakesync signs stake records, submits them, and follows them until they are committed or rejected. It has
// no clock and no connections, so that operator, laptop and simulators share it.
package stakesync

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// retryDelay after the chain has rejected a change. A retry rarely helps, and takes space in the
// pool.
const retryDelay = 10 * time.Second

// Node is the part of a node's client API that a Submitter uses. If the node refuses a request, the error is a
// *message.Error.
type Node interface {
	Status(ctx context.Context) (message.Status, error)
	Validators(ctx context.Context, height uint64) (message.Validators, error)
	Staking(ctx context.Context) (message.Staking, error)
	Balance(ctx context.Context, account types.Account) (message.Balance, error)
	Record(ctx context.Context, id types.Hash) (message.Record, error)
	Merge(ctx context.Context, records ...*types.Record) error
}

// Submitter submits stake changes to one network. Each batch follows after all records of the previous one are
// committed or rejected. It must not be used concurrently.
type Submitter struct {
	key        types.PrivateKey
	network    types.Hash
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

// NewSubmitter returns a submitter for the network with an ID, and the key of its authority.
func NewSubmitter(key types.PrivateKey, network types.Hash) *Submitter {
	return &Submitter{key: key, network: network, retryDelay: retryDelay}
}

// Submit is Step for changes that were planned earlier. It leaves out those that do not start from the state of the
// chain. connect is called only if there is something to do, and may return nil if no node is available.
func (s *Submitter) Submit(
	ctx context.Context, connect func() Node, now time.Time, changes []topology.StakeChange,
) (stakeplan.Submissions, error) {
	if len(changes) == 0 && !s.hasPending() {
		return stakeplan.Submissions{}, nil // earlier results are obsolete
	}

	node := connect()
	if node == nil {
		return s.submissions(), nil
	}

	return s.Step(ctx, node, now, func(chain stakeplan.Chain) []topology.StakeChange { return chain.Current(changes) })
}

// Step submits changes and checks the state of earlier ones, through one node. decide returns the changes that can be
// submitted now, in their order. It is not called if the node has not caught up. After an error, the next step can
// use another node.
func (s *Submitter) Step(
	ctx context.Context, node Node, now time.Time, decide func(stakeplan.Chain) []topology.StakeChange,
) (stakeplan.Submissions, error) {
	lost, err := s.refreshStates(ctx, node, now)
	if err != nil {
		return s.submissions(), err
	}

	status, err := node.Status(ctx)
	if err != nil || !status.Ready {
		return s.submissions(), err
	}

	// The nonce is older than the chain. Otherwise a record could undo one that was committed in between.
	account := types.KeyedAccount(s.key.Public())
	balance, err := node.Balance(ctx, account)
	if err != nil {
		return s.submissions(), fmt.Errorf("the next nonce of %s: %w", account, err)
	}
	chain, err := fetchChain(ctx, node, status.Params.Staking.Enabled())
	if err != nil {
		return s.submissions(), err
	}
	s.markAlreadyApplied(chain)
	changes := settingsFirst(decide(chain))

	switch {
	case len(lost) > 0:
		err = s.resubmit(ctx, node, lost, changes)
	case len(changes) == 0 || now.Before(s.retryAt):
	case s.hasNonceGap():
		err = s.signAndSubmit(ctx, node, balance, now, changes[:1])
	case !s.hasPending():
		err = s.signAndSubmit(ctx, node, balance, now, changes)
	}

	return s.submissions(), err
}

func fetchChain(ctx context.Context, node Node, hasStaking bool) (stakeplan.Chain, error) {
	set, err := node.Validators(ctx, 0)
	if err != nil || !hasStaking {
		return stakeplan.Chain{Set: set}, err
	}

	staking, err := node.Staking(ctx)

	return stakeplan.Chain{Set: set, Staking: &staking}, err
}

// refreshStates requests the states of pending records. It returns those that the node does not know, for example
// after a restart.
func (s *Submitter) refreshStates(ctx context.Context, node Node, now time.Time) (lost []*submission, err error) {
	for _, one := range s.batch {
		if one.isFinal() {
			continue
		}

		status, err := node.Record(ctx, one.record.ID())
		var refused *message.Error
		switch {
		case errors.As(err, &refused) && refused.Status == message.StatusNotFound:
			lost = append(lost, one)
		case err != nil:
			return nil, err
		default:
			one.state, one.reason = status.State, status.Reason
		}
		if one.state == message.Dropped {
			s.retryAt = now.Add(s.retryDelay)
		}
	}

	return lost, nil
}

// resubmit submits lost records again, which is harmless if they are duplicates. If the whole batch is lost and has a
// change that is not wanted any more, it is discarded instead.
func (s *Submitter) resubmit(ctx context.Context, node Node, lost []*submission, wanted []topology.StakeChange) error {
	isPooled := func(one *submission) bool { return !one.isFinal() && !slices.Contains(lost, one) }
	isObsolete := func(one *submission) bool { return !slices.Contains(wanted, one.change) }
	if !slices.ContainsFunc(s.batch, isPooled) && slices.ContainsFunc(lost, isObsolete) {
		s.batch = nil
		return nil
	}

	return s.merge(ctx, node, lost)
}

// markAlreadyApplied marks dropped changes as committed if the chain has the desired stake. This
// happens if a change was submitted twice, for example after a restart of this process.
func (s *Submitter) markAlreadyApplied(chain stakeplan.Chain) {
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

func (s *Submitter) hasPending() bool {
	return slices.ContainsFunc(s.batch, func(one *submission) bool { return !one.isFinal() })
}

// hasNonceGap reports whether records wait for the nonce of a dropped one. They are not committed
// until another record has that nonce.
func (s *Submitter) hasNonceGap() bool {
	i := slices.IndexFunc(s.batch, func(one *submission) bool { return one.state == message.Dropped })
	return i >= 0 && slices.ContainsFunc(s.batch[i:], func(one *submission) bool { return !one.isFinal() })
}

// signAndSubmit starts a new batch, which includes the pending records of the previous one.
//
// It waits while the pool has records of an earlier process. The changes were planned without those, and the chain
// could reject a duplicate, which would leave the rest of the batch in the pool.
func (s *Submitter) signAndSubmit(
	ctx context.Context, node Node, balance message.Balance, now time.Time, changes []topology.StakeChange,
) error {
	if balance.PendingNonce > balance.Nonce {
		return nil
	}

	var signed []*submission
	for i, change := range changes {
		r := change.Record()
		r.Time = types.TimeOf(now).RoundUp()
		r.Nonce = balance.Nonce + uint64(i)
		signed = append(signed, &submission{change: change, record: r.Sign(s.network, s.key)})
	}
	s.batch = slices.Concat(signed, slices.DeleteFunc(s.batch, (*submission).isFinal))

	return s.merge(ctx, node, signed)
}

// merge submits records. If the node refuses them, the batch is discarded, and the next step starts with the current
// state of the chain.
func (s *Submitter) merge(ctx context.Context, node Node, submissions []*submission) error {
	records := make([]*types.Record, len(submissions))
	for i, one := range submissions {
		records[i] = one.record
	}

	err := node.Merge(ctx, records...)
	if err == nil {
		return nil
	}

	var refused *message.Error
	if errors.As(err, &refused) && !refused.IsTemporary() {
		s.batch = nil
	}

	return fmt.Errorf("submit stake changes: %w", err)
}

func (s *Submitter) submissions() (p stakeplan.Submissions) {
	for _, one := range s.batch {
		switch one.state {
		case message.Committed:
			p.Committed = append(p.Committed, one.change)
		case message.Dropped:
			p.Rejected = append(p.Rejected, stakeplan.Rejection{StakeChange: one.change, Reason: one.reason})
		default:
			p.Pending = append(p.Pending, one.change)
		}
	}
	return p
}
