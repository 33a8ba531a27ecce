package converge

import (
	"cmp"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// submitDelay is how long a record that the loop has ordered may take to show in a poll, as pending or on the chain.
const submitDelay = 10 * time.Second

// recordMemory remembers what neither spec nor chain shows: stake changes that may still be committed although the
// spec was reverted, and those that the chain has rejected.
type recordMemory struct {
	inFlight []orderedChange
	rejected []stakeplan.Rejection
	goneAt   map[string]uint64 // the first height that was seen without a leaving validator, by its name
}

type orderedChange struct {
	topology.StakeChange
	seen time.Time // when it was last ordered or pending
}

func movesStake(c topology.StakeChange) bool { return c.Stake != c.OldStake }

// sameAs returns a predicate for changes that lead to the same stake as c.
func sameAs(c topology.StakeChange) func(topology.StakeChange) bool {
	return func(other topology.StakeChange) bool { return other.Key == c.Key && other.Stake == c.Stake }
}

func (m *recordMemory) update(s *State) {
	if s.Chain == nil {
		return
	}

	m.addInFlight(s.Submissions.Pending, s.Time)
	m.inFlight = slices.DeleteFunc(m.inFlight, func(c orderedChange) bool {
		return s.Chain.Find(c.Key).ConfiguredStake == c.Stake || s.PollTime.Sub(c.seen) > submitDelay
	})

	for _, r := range s.Submissions.Rejected {
		m.rejected = slices.DeleteFunc(m.rejected, func(old stakeplan.Rejection) bool { return old.Key == r.Key })
		m.rejected = append(m.rejected, r)
	}
	if len(m.rejected) > 0 {
		wanted := s.Chain.Changes(s.Desired)
		m.rejected = slices.DeleteFunc(m.rejected, func(r stakeplan.Rejection) bool {
			return !slices.ContainsFunc(wanted, sameAs(r.StakeChange))
		})
	}
}

func (m *recordMemory) addInFlight(changes []topology.StakeChange, now time.Time) {
	for _, c := range changes {
		if movesStake(c) {
			m.inFlight = slices.DeleteFunc(m.inFlight, func(old orderedChange) bool { return sameAs(c)(old.StakeChange) })
			m.inFlight = append(m.inFlight, orderedChange{c, now})
		}
	}
}

func (m *recordMemory) isInFlight() bool { return len(m.inFlight) > 0 }

// stakesInFlight returns the stakes that a key can get from records on their way.
func (m *recordMemory) stakesInFlight(key types.PublicKey) (stakes []uint64) {
	for _, c := range m.inFlight {
		if c.Key == key {
			stakes = append(stakes, c.Stake)
		}
	}

	return stakes
}

func (m *recordMemory) isRejected(key types.PublicKey) bool {
	return slices.ContainsFunc(m.rejected, func(r stakeplan.Rejection) bool { return r.Key == key })
}

// departed returns the validators that have left spec and chain, and that no record can bring back. While nodes are
// down, the only one that responds may report an earlier state of the chain, so it takes a quorum to know.
//
// That quorum must also have the blocks up to the departure. The validators that leave may have decided them alone,
// and then have the only copies.
func (m *recordMemory) departed(s *State) []string {
	earlier := m.goneAt
	m.goneAt = map[string]uint64{}
	if s.IsFrozen || s.Chain == nil || s.Submissions.MayLackEarlier {
		return nil
	}

	return names(s.Validators, func(v Validator) bool {
		if !v.IsLeaving || s.Chain.HasName(v.Name) || len(m.stakesInFlight(v.Key)) > 0 {
			return false
		}

		height := min(s.Chain.Set.Height, cmp.Or(earlier[v.Name], s.Chain.Set.Height))
		m.goneAt[v.Name] = height

		keepsBlocks := func(other Validator) bool {
			return other.CountsForQuorum && other.Height+1 >= height && other.VolumeLoss == ""
		}

		return s.isQuorum(keepsBlocks)
	})
}

// submit plans the stake changes of the spec, and those that begin and end maintenance.
func (m *recordMemory) submit(s *State, excused stakeplan.Maintenance, a *Actions) {
	var send, retry []topology.StakeChange
	if s.Chain != nil && !s.Spec.Hibernate {
		send, retry = m.plan(s, a)
	}
	if len(send) == 0 && !s.Spec.Hibernate { // a chain that hibernates changes after it has resumed
		awaitsChain := func(v Validator) bool { return v.IsLeaving && !slices.Contains(a.heldRemovals, v.Name) }
		for _, name := range names(s.Validators, awaitsChain) {
			a.report(name + " is leaving")
			a.await(needOfWeights(s))
		}
	}
	if !s.HasAuthority || s.Spec.Paused {
		return
	}

	chain := s.chain()
	if chain.Staking != nil {
		send = withOneTransfer(send)
	}
	a.Records = chain.WithMaintenance(m.afterEarlierChanges(send), excused)
	if len(a.Records) == 0 && len(send) == 0 {
		a.Records = retry
	}
	m.addInFlight(a.Records, s.Time)
}

// afterEarlierChanges withholds changes of stake while others are on their way. Their order is safe only for the
// stakes from which it was planned.
func (m *recordMemory) afterEarlierChanges(changes []topology.StakeChange) []topology.StakeChange {
	for _, earlier := range m.inFlight {
		if !slices.ContainsFunc(changes, sameAs(earlier.StakeChange)) {
			return slices.DeleteFunc(slices.Clone(changes), movesStake)
		}
	}

	return changes
}

// plan returns the changes that can be submitted now, and a rejected one to try again if there is nothing else.
func (m *recordMemory) plan(s *State, a *Actions) (send, retry []topology.StakeChange) {
	wanted := s.Chain.Changes(s.Desired)
	if len(wanted) == 0 {
		return nil, nil
	}
	if !s.HasAuthority {
		a.block(conditions.ReasonAuthorityLost, topology.FormatChanges(wanted)+
			": blocked, because the key of the authority is lost. Restore its Secret, or revert the change")
		return nil, nil
	}

	var open, rejected []topology.StakeChange
	for _, c := range wanted {
		if m.isRejected(c.Key) {
			rejected = append(rejected, c)
		} else {
			open = append(open, c)
		}
	}

	stakes := s.stakes(func(v Validator) bool { return v.CountsForQuorum && !slices.Contains(a.restarting, v.Name) })
	changes := stakes.order(open)
	isCertain := s.hasQuorum() || s.allCountForQuorum() // see departed
	if changes.BlockedReason != "" && isCertain {
		if best := s.stakesAfterWaiting().order(open); best.BlockedReason != "" {
			a.block(conditions.ReasonStakeChangeBlocked, best.BlockedReason)
			changes.BlockedReason = ""
		}
	}

	for _, r := range m.rejected {
		a.block(conditions.ReasonStakeChangeRejected, r.Error())
	}
	if len(changes.Send) > 0 {
		a.block(conditions.ReasonStakeChangeFailed, s.SubmitError)
	}
	a.report(topology.FormatChanges(changes.Send))
	a.report(changes.Waiting)
	a.report(changes.BlockedReason) // by a jail term, or by nodes whose pods report it if they stay offline
	a.await(needOfChanges(s, changes, open))

	retry = stakes.order(rejected).Send

	return changes.Send, retry[:min(1, len(retry))]
}

// stakesAfterWaiting returns the input for stake changes when all nodes count, and all jail terms are served.
func (s *State) stakesAfterWaiting() Stakes {
	stakes := s.stakes(func(Validator) bool { return true })
	if stakes.Staking == nil {
		return stakes
	}

	staking := *stakes.Staking
	staking.Validators = slices.Clone(staking.Validators)
	for i, v := range staking.Validators {
		if weight := stakeplan.ReturnWeight(v); v.State == message.ValidatorJailed && weight > 0 {
			staking.Validators[i].State = message.ValidatorActive
			staking.Validators[i].NextStake = weight
		}
	}
	stakes.Staking = &staking

	return stakes
}

// withOneTransfer returns the changes of settings, and the first change that moves tokens. With staking, the chain
// can reject that one. Records with later nonces would then stay in the pool, and be executed when any record fills
// the gap, even after the edit is reverted.
func withOneTransfer(changes []topology.StakeChange) []topology.StakeChange {
	selected := slices.DeleteFunc(slices.Clone(changes), movesStake)
	if i := slices.IndexFunc(changes, movesStake); i >= 0 {
		selected = append(selected, changes[i])
	}

	return selected
}
