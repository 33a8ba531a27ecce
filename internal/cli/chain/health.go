package chain

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// This file decides whether a chain counts as ready, fair and valid. It uses no clock and no node.

func (r *report) lottery() string {
	switch f := r.Fairness; {
	case f.Draws == 0:
		return "no draws yet"
	case nodestatus.HasTooFewDraws(f):
		return fmt.Sprintf("too few draws (%d of %d)", f.Draws, nodestatus.MinDraws)
	case f.Fair:
		return fmt.Sprintf("fair (p=%.2f)", f.PValue)
	default:
		return fmt.Sprintf("UNFAIR (p=%.2g)", f.PValue)
	}
}

// statusError returns why the network or this node cannot commit the records of its clients.
func statusError(s message.Status, now time.Time) error {
	return errors.Join(nodestatus.CheckSpace(&s), progressError(s, now))
}

// progressError returns why the network cannot commit blocks, or why this node has not caught up.
func progressError(s message.Status, now time.Time) error {
	var faults string
	if s.Faults != nil {
		faults = "; " + nodestatus.NameFaults(s.Faults)
	}

	switch {
	case s.Halt != nil && s.Halt.Reason == message.HaltCutOff:
		return fmt.Errorf("the node gets no blocks: %s%s", s.Halt.Message, faults)
	case s.Halt != nil:
		return fmt.Errorf("the chain is halted: %s%s", s.Halt.Message, faults)
	case !s.Ready:
		return fmt.Errorf("the node is not ready: %s", s.NotReadyReason)
	case isOverdue(s, now) && mayAwaitInterval(s):
		return fmt.Errorf("block %d has lacked votes for more than %v: other validators have a longer consensus.minBlockInterval, "+
			"or do not vote", s.Height+1, overdueTime)
	case isOverdue(s, now):
		return fmt.Errorf("the chain is halted: block %d has lacked votes for more than %v%s", s.Height+1, overdueTime, faults)
	}
	return nil
}

// overdueTime is how long a block may be due before the chain counts as halted. It allows for some rounds.
const overdueTime = 15 * time.Second

// isOverdue reports whether a node has waited for votes for long. It covers the causes that a node cannot see, such as
// the orders of a test to other nodes.
func isOverdue(s message.Status, now time.Time) bool {
	headTime := s.HeadTime - message.Timestamp(s.Advanced()) // by the node's clock, like the others
	since := types.Time(max(headTime, s.StartedAt, s.PoolOldest, s.DecidingSince)).Std()

	return (s.Step == "prevote" || s.Step == "precommit") && !nodestatus.HasDelay(s.Faults) && now.Sub(since) > overdueTime
}

// mayAwaitInterval reports whether the node may only have begun the height before the others, as while an edit of the
// minimum block interval rolls out. It then waits for the first prevotes.
func mayAwaitInterval(s message.Status) bool {
	return s.Round == 0 && s.Step == "prevote" && s.Faults == nil
}

func ready(s message.Status, now time.Time) string {
	state := "yes"
	if statusError(s, now) != nil {
		state = "no"
	}
	if s.Faults != nil {
		state += ", " + s.Faults.String()
	}
	return state
}

// readiness returns the cell READY.
func (r *report) readiness(now time.Time) string {
	switch ignored, isIgnored := errors.AsType[*nodestatus.IgnoredSetting](r.linksErr); {
	case r.forkErr != nil:
		return "no, forked"
	case isIgnored:
		return "no, " + ignored.Setting.Name + " ignored"
	case r.linksErr != nil:
		return "unknown"
	case r.unknownErr != nil && statusError(r.Status, now) == nil:
		return "unknown"
	}
	return ready(r.Status, now)
}

// withComparison returns the report for programs. A node knows of no fork, so it calls itself ready in spite of one.
func (r *report) withComparison() *report {
	err := cmp.Or(r.forkErr, r.linksErr, r.unknownErr)
	if err == nil {
		return r
	}

	changed := *r
	changed.Status.Ready = false
	changed.Status.NotReadyReason, _, _ = strings.Cut(err.Error(), "\n") // without the remedies
	return &changed
}

// verifyError returns why a verification has failed, or has left the result open. trusted is the block of --trust, or nil.
func (f *verifyFlags) verifyError(r *verify.Report, trusted *verify.TrustedBlock) error {
	if invalid := r.Fault(); invalid != nil {
		return fmt.Errorf("the chain of %s is invalid: %w", invalid.Source, invalid.Fault)
	}

	lacksTrusted := trusted != nil && !r.Trusted()
	switch longest := r.Chains[0]; {
	case lacksTrusted && longest.Blocks == 0:
		return fmt.Errorf("--trust %s: the source has no blocks", f.trust)
	case lacksTrusted:
		return fmt.Errorf("--trust %s: the source does not have this block: use a height from %d to %d",
			f.trust, max(1, longest.From-1), longest.Height)
	case !r.Complete:
		return usage.Unknown(errors.New("the chain was verified only in part: use a node that has executed all blocks up to the newest"))
	}
	return nil
}
