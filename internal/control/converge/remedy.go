package converge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

// longWait is the time after which a wait gets a remedy. A restart and a few blocks take less. With the operator's
// interval between polls, the remedy shows within 15 seconds.
const longWait = 5 * time.Second

// need is what a change waits for, as far as the user can supply it. A later one takes precedence.
type need int

const (
	needsNothing  need = iota
	needsHost          // to take pods again; the message has the remedy
	needsBlock         // for a record, or for a first vote
	needsWeights       // the blocks until epoch, jail terms and first draws have passed
	needsFaultEnd      // a restarted validator cannot show that it votes
	needsNodes
)

func (a *Actions) await(n need) { a.need = max(a.need, n) }

// needOfChanges returns what the open changes of stake wait for, given their order.
func needOfChanges(s *State, order Changes, open []topology.StakeChange) need {
	counted := s.stakes(countsForQuorum).CountsForQuorum
	lacksJoiningNode := slices.ContainsFunc(open, func(c topology.StakeChange) bool { return isWaitingForNode(c, counted) })
	lacksVoters := order.BlockedReason != "" && !s.allCountForQuorum() // if all count, the cause is a jail term

	switch {
	case len(order.Send) > 0:
		return needsBlock
	case lacksJoiningNode, lacksVoters:
		return needsNodes
	}
	return needOfWeights(s)
}

// needOfWeights returns what a change waits for that needs the weights to settle. With staking, no number of blocks ends
// an epoch while the new weights lack the signatures of a quorum.
func needOfWeights(s *State) need {
	if staking := s.chain().Staking; staking != nil && len(staking.Awaited) > 0 && !s.allCountForQuorum() {
		return needsNodes
	}

	return needsWeights
}

// changeTimer measures for how long a value has stayed the same.
type changeTimer[T comparable] struct {
	value     T
	since     time.Time
	isStarted bool
}

func (t *changeTimer[T]) update(value T, now time.Time) (unchangedFor time.Duration) {
	if !t.isStarted || value != t.value {
		*t = changeTimer[T]{value: value, since: now, isStarted: true}
	}

	return now.Sub(t.since)
}

// waitMemory notices the waits that last.
type waitMemory struct {
	need   changeTimer[need]
	height changeTimer[uint64]
}

// isIntervalLong reports whether the minimum block interval has held back the next block for a long time. The spec
// cannot tell, because some nodes may still have an earlier interval.
func (m *waitMemory) isIntervalLong(s *State) bool {
	isResting := m.height.update(s.chain().Set.Height, s.Time) >= longWait

	return isResting && slices.ContainsFunc(s.Validators, func(v Validator) bool { return v.AwaitsInterval })
}

// addRemedy completes the progress of a change that stands still. A blocker has its own remedy.
func (m *waitMemory) addRemedy(s *State, p Policy, a *Actions) {
	waited := m.need.update(a.need, s.Time)
	hasRemedy := a.need == needsHost || len(a.Blockers) > 0
	if a.need == needsNothing || hasRemedy || s.Spec.Paused {
		return
	}

	switch {
	case waited < longWait:
		a.Recheck = true
	case a.need == needsNodes, a.need == needsFaultEnd, !s.hasQuorum():
		a.report(adviseOnNodes(s, p))
	case a.need == needsWeights:
		a.report(adviseMining(p, blocksUntilSettled(s)))
	default:
		a.report(adviseMining(p, quorum.WeightDelay))
	}
}

func adviseMining(p Policy, blocks uint64) string {
	return fmt.Sprintf(`this waits for blocks: to make them now, run "%s mine %d%s"`, p.Command, min(blocks, message.MaxMiningBlocks), p.Flags)
}

func adviseOnFaults(p Policy) string {
	return fmt.Sprintf(`wait for its end, or run "%s fault clear%s"`, p.Command, p.Flags)
}

// StoppedValidatorsAdvice is in the progress of a change that cannot continue until the user starts a validator.
const StoppedValidatorsAdvice = "this waits for stopped validators"

// adviseOnNodes says how to get the nodes that a change needs. A fault comes first, because a node that it has stopped
// cannot be started.
func adviseOnNodes(s *State, p Policy) string {
	if s.HasFaults {
		return "a fault is active: " + adviseOnFaults(p)
	}

	// The first start may complete the edit, and a validator that has left by then cannot be started.
	isStaying := func(v Validator) bool { return v.IsStopped && !v.IsLeaving }
	wouldRun := func(v Validator) bool { return !v.IsStopped || isStaying(v) }
	areStayingEnough := slices.ContainsFunc(s.Validators, isStaying) && s.isQuorum(wouldRun)

	var starts []string
	for _, v := range s.Validators {
		isNeeded := isStaying(v) || (v.IsStopped && !areStayingEnough)
		if isNeeded && p.QuickRestarts {
			starts = append(starts, fmt.Sprintf(`"%s start %s%s"`, p.Command, v.Name, p.Flags))
		}
	}
	if len(starts) > 0 {
		return StoppedValidatorsAdvice + ": run " + strings.Join(starts, " and ")
	}

	return fmt.Sprintf(`to see why nodes are missing, run "%s status%s"`, p.Command, p.Flags)
}

// blocksUntilSettled returns the number of blocks after which all that the chain has scheduled is in effect.
func blocksUntilSettled(s *State) uint64 {
	var blocks uint64
	for _, v := range s.Chain.Set.Validators {
		blocks = max(blocks, drawWait(s.Chain.Set, v.Key))
	}

	if staking := s.Chain.Staking; staking != nil {
		last := max(staking.Head, staking.EpochEnd)
		for _, v := range staking.Validators {
			last = max(last, v.JailedUntil)
		}
		blocks = max(blocks, last-staking.Head)
	}

	return blocks + quorum.WeightDelay
}
