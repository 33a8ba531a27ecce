package rounds

import (
	"cmp"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Report returns what the node saw of a height, up to the one in progress. core is the newest status of the core.
func (r *Recorder) Report(number uint64, core *consensus.Status) message.Rounds {
	out := message.Rounds{Height: number, Node: r.config.Name, Validators: []message.RoundValidator{}, Rounds: []message.Round{}}

	v, state := r.copyOf(number)
	out.State = state
	if state == message.RoundsInProgress {
		out.Step = consensus.StepIdle.String()
	}
	if v == nil {
		return out
	}

	if v.isOpen() && core.Height == number && core.Step != consensus.StepDecided {
		v.step = core.Step
		out.Step = core.Step.String()
	}

	out.Resumed = v.isResumed
	out.TotalStake = v.validators.Total()
	out.QuorumStake = quorum.Needed(out.TotalStake)
	for _, validator := range v.validators.List() {
		isOffline := v.isOpen() && !r.isConnected(validator.Key)
		out.Validators = append(out.Validators,
			message.RoundValidator{Name: validator.Name, Key: validator.Key, Stake: validator.Stake, Offline: isOffline})
	}
	slices.SortFunc(out.Validators, func(a, b message.RoundValidator) int {
		return cmp.Or(cmp.Compare(b.Stake, a.Stake), cmp.Compare(a.Name, b.Name))
	})

	for _, each := range v.rounds {
		out.Rounds = append(out.Rounds, v.report(each))
	}
	if len(out.Rounds) > 0 {
		out.Start = message.Timestamp(v.startTime)
		out.DurationMs = v.since(v.end)
	}

	return out
}

// copyOf returns the state of a height, and a copy of its trace if there is one. Clients then hold up no message.
func (r *Recorder) copyOf(number uint64) (*view, message.RoundsState) {
	r.mu.Lock()
	defer r.mu.Unlock()

	switch h, ok := r.find(number); {
	case ok:
		return r.viewOf(h, r.now()), h.state
	case number > r.lastClosed:
		return nil, message.RoundsInProgress
	case r.history.isFetched(number):
		return nil, message.RoundsFetched
	default:
		return nil, message.RoundsForgotten
	}
}

// view is a copy of a height at one moment, with the rounds that the node has reached.
type view struct {
	height
	self types.PublicKey
	step consensus.Step // of the current round
}

func (r *Recorder) viewOf(h *height, now instant) *view {
	v := &view{height: *h, self: r.config.Self, step: consensus.StepPropose}
	v.rounds = nil
	if h.isOpen() {
		v.end = now
	}

	for _, original := range h.rounds {
		if !original.isReached {
			continue
		}

		copied := *original
		copied.entries = slices.Clone(original.entries)
		v.rounds = append(v.rounds, &copied)
		if original == h.current {
			copied.end = now
			v.current = &copied
		}
	}

	return v
}

// since converts an instant to a time of the report.
func (v *view) since(at instant) float64 { return milliseconds(at - v.start) }

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

func (v *view) name(index uint8) string { return v.validators.At(int(index)).Name }

func (v *view) report(r *round) message.Round {
	out := message.Round{
		Round: r.number, Proposer: v.name(r.proposer), Detail: r.rejection,
		Skipped: !r.isEntered, StartMs: v.since(r.start), EndMs: v.since(r.end), LimitMs: milliseconds(r.limit),
		Proposals: []message.RoundProposal{}, Timeouts: v.timeouts(r),
		Prevotes: v.votes(r, kindPrevote, r.prevote), Precommits: v.votes(r, kindPrecommit, r.precommit),
	}
	if r.lacksRecords && out.Prevotes.NilReason == message.NilInvalidBlock { // the core treats both alike
		out.Prevotes.NilReason = message.NilUnchecked
	}
	if r.slot.Winner != r.slot.Proposer {
		out.Guest = r.slot.Winner
	}
	if !r.lockedBlock.IsZero() {
		out.Lock = &message.RoundLock{Round: r.lockedRound, Block: r.lockedBlock}
	}

	for _, e := range r.entries {
		switch e.kind {
		case kindProposal:
			out.Proposals = append(out.Proposals, v.proposal(e))
		case kindPass:
			out.PassMs = new(v.since(e.at))
		}
	}

	for i := range v.validators.Len() {
		if r.unrecorded.Has(i) {
			out.Unrecorded = append(out.Unrecorded, v.name(uint8(i)))
		}
	}

	v.conclude(r, &out)
	return out
}

// conclude sets the outcome of a round whose facts are complete.
func (v *view) conclude(r *round, out *message.Round) {
	f := facts{
		Round: out, validators: v.validators, quorum: quorum.Needed(v.validators.Total()), total: v.validators.Total(),
		isResumed: v.isResumed, wasDisconnected: r.wasDisconnected, lacksRecords: r.lacksRecords,
		prevote: v.stepEnd(r.prevote), precommit: v.stepEnd(r.precommit),
	}

	// A quorum of precommits can end a round in which this node still waits for the proposal, or checks it.
	isOvertaken := r.isEntered && !v.isResumed && !r.prevote.isMade && out.Precommits.Stake >= f.quorum
	if isOvertaken {
		f.prevote = stepEnd{isReached: true, atMs: out.EndMs, cause: consensus.NoQuorumLeft}
	}

	switch {
	case r == v.current:
		out.Outcome = message.RoundInProgress
		out.Message = f.describeWait(v.step)
	case v.isOpen() || r.number < v.committedRound:
		out.Outcome = message.RoundFailed
		out.Reason, out.Step = f.explain()
		out.Message = f.describeFailure()
	case r.number == v.committedRound:
		out.Outcome = message.RoundCommitted
		out.Message = f.describeCommit(v.committedStake, v.lateVoters(out))
	default:
		out.Outcome = message.RoundAbandoned
		out.Message = f.describeAbandoned(v.committedRound)
	}
}

// A node commits at the quorum, so even in a healthy network the last precommits arrive after the commit. One is late only
// if it exceeds both of these limits. The page has the same rule in roundtext.js.
const (
	minLateMs = 1000
	// minLateRounds is in durations of the committed round. It raises the limit on a busy host, where everything is slow.
	minLateRounds = 4
)

// lateVoters returns the validators whose first precommit arrived long after the commit.
func (v *view) lateVoters(committed *message.Round) (names []string) {
	hasWatched := v.state == message.RoundsDecided && !v.isResumed && !committed.Skipped
	if !hasWatched {
		return nil
	}

	commitMs := v.since(v.end)
	limitMs := commitMs + max(minLateMs, minLateRounds*(commitMs-committed.StartMs))

	hasVoted := map[string]bool{}
	for _, vote := range committed.Precommits.Votes {
		if vote.AtMs > limitMs && !hasVoted[vote.Validator] {
			names = append(names, vote.Validator)
		}
		hasVoted[vote.Validator] = true
	}

	return names
}

func (v *view) stepEnd(c choice) stepEnd {
	return stepEnd{isReached: c.isMade, atMs: v.since(c.at), cause: c.cause}
}

func (v *view) proposal(e entry) message.RoundProposal {
	out := message.RoundProposal{AtMs: v.since(e.at), Block: e.block, Relayed: e.isRelayed, Unverified: !e.isVerified}
	if e.validRound != types.NoRound {
		out.ValidRound = new(uint32(e.validRound))
	}

	return out
}

func (v *view) timeouts(r *round) []message.RoundTimeout {
	out := []message.RoundTimeout{}
	for i, c := range [...]choice{r.prevote, r.precommit, r.precommitTimeout} {
		if c.cause == consensus.Timeout {
			step := consensus.StepPropose + consensus.Step(i)
			out = append(out, message.RoundTimeout{Step: step.String(), AtMs: v.since(c.at)})
		}
	}

	return out
}

// votes counts as the core does: the stake of a validator that has voted twice counts for both values.
func (v *view) votes(r *round, k kind, own choice) message.RoundVotes {
	entries := slices.DeleteFunc(slices.Clone(r.entries), func(e entry) bool { return e.kind != k })
	slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(a.at, b.at) })

	out := message.RoundVotes{Votes: []message.RoundVote{}}
	var voters consensus.Bitmap
	stakes := map[types.Hash]uint64{}
	quorums := map[types.Hash]*float64{}

	for _, e := range entries {
		voter := v.validators.At(int(e.signer))
		out.Votes = append(out.Votes, message.RoundVote{
			Validator: voter.Name, AtMs: v.since(e.at), Block: e.block, Relayed: e.isRelayed, Unverified: !e.isVerified,
		})
		if voter.Key == v.self && e.block.IsZero() {
			out.NilReason = own.nilReason()
		}

		if !voters.Has(int(e.signer)) {
			voters.Set(int(e.signer))
			out.Stake += voter.Stake
		}

		stakes[e.block] += voter.Stake
		if quorums[e.block] == nil && v.validators.IsQuorum(stakes[e.block]) {
			quorums[e.block] = new(v.since(e.at))
		}
		if !e.block.IsZero() && stakes[e.block] > out.BlockStake {
			out.Block, out.BlockStake = e.block, stakes[e.block]
		}
	}

	out.NilStake = stakes[types.Hash{}]
	out.QuorumMs = cmp.Or(quorums[out.Block], quorums[types.Hash{}])
	return out
}

var nilReasons = map[consensus.TransitionCause]message.NilReason{
	consensus.Timeout:      message.NilTimeout,
	consensus.NoQuorumLeft: message.NilOthers,
	consensus.Disconnected: message.NilNotConnected,
	consensus.Passed:       message.NilPassed,
	consensus.InvalidBlock: message.NilInvalidBlock,
	consensus.Locked:       message.NilLocked,
	consensus.Suspended:    message.NilSuspended,
}

// nilReason is empty for a vote from before a restart.
func (c choice) nilReason() message.NilReason {
	if c.isSignedLate {
		return message.NilSuspended
	}
	return nilReasons[c.cause]
}
