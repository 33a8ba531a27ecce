package sim

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func (x *roundsWitness) checkAll(hasAllHeights bool) {
	const newestHeights = 3

	for _, n := range x.w.nodes {
		p := (&Network{x.w}).engine(n.index)
		if p == nil || n.adversary != nil {
			continue
		}

		first := uint64(1)
		if !hasAllHeights {
			first = max(n.height(), newestHeights) - newestHeights + 1
		}
		for height := first; height <= n.height() && x.w.failure == nil; height++ {
			x.checkHeight(p, p.engine.Backend().Rounds(height))
		}
	}
}

func (x *roundsWitness) checkHeight(p *engineProcess, report message.Rounds) {
	e := x.processes[p]
	x.seen.add(string(report.State), true)
	x.seen.add("resumed", report.Resumed)

	const keptHeights = 300 // at least, with so few validators
	isForgotten := report.State == message.RoundsForgotten
	if isForgotten && report.Height+keptHeights < p.head {
		return
	}

	isOpen := report.State == message.RoundsInProgress
	isFalselyFetched := report.State == message.RoundsFetched && !e.offered[report.Height]
	if isForgotten != (report.Height < e.firstHeight) || (isOpen && report.Height <= p.head) || isFalselyFetched {
		x.w.fail("%s has run from height %d to %d, and calls height %d %s", p.name, e.firstHeight, p.height(), report.Height, report.State)
	}

	for _, round := range report.Rounds {
		c := roundCheck{roundsWitness: x, experience: e, process: p, report: &report, Round: round}
		c.validators = x.w.validatorSet(report.Height)

		err := cmp.Or(c.checkDraw(), c.checkMessages(), c.checkSums(c.Prevotes), c.checkSums(c.Precommits),
			c.checkOwnSteps(), c.checkNilReason(), c.checkOutcome())
		if err != nil {
			text, _ := json.Marshal(round)
			x.w.fail("%s reports round %d of height %d wrongly: %v\n%s", p.name, round.Round, report.Height, err, text)
			return
		}
	}

	if err := e.checkListOfRounds(p, &report); err != nil {
		x.w.fail("%s lists the rounds of height %d wrongly: %v", p.name, report.Height, err)
	}
}

// checkListOfRounds checks that no round is lost, and that the outcomes are in their order.
func (e *experience) checkListOfRounds(p *engineProcess, report *message.Rounds) error {
	const firstKept, newestKept = 4, 17

	var numbers []uint32
	var outcomes strings.Builder
	for _, r := range report.Rounds {
		numbers = append(numbers, r.Round)
		outcomes.WriteString(string(r.Outcome[:1]))
	}
	if !outcomesByState[report.State].MatchString(outcomes.String()) {
		return fmt.Errorf("it is %s with the outcomes %s", report.State, &outcomes)
	}

	count := uint32(0)
	if len(numbers) > 0 {
		count = slices.Max(numbers) + 1
	}
	for number := range count {
		if isKept := number < firstKept || number+newestKept >= count; isKept != slices.Contains(numbers, number) {
			return fmt.Errorf("the rounds are %v", numbers)
		}
	}

	// A validator without its disk signs a prevote to skip rounds. A snapshot ends a height without a record.
	hasVotedLater := len(e.direct(place{report.Height, count, p.key, "prevote"})) > 0
	if hasVotedLater && !p.diskLost && !(report.State == message.RoundsFetched && count == 0) {
		return fmt.Errorf("the node has prevoted in round %d", count)
	}
	return nil
}

// outcomesByState has the first letters of failed, inProgress, committed and abandoned.
var outcomesByState = map[message.RoundsState]*regexp.Regexp{
	message.RoundsInProgress: regexp.MustCompile(`^(f*i)?$`),
	message.RoundsDecided:    regexp.MustCompile(`^f*ca*$`),
	message.RoundsFetched:    regexp.MustCompile(`^(f*c?a*)?$`),
	message.RoundsForgotten:  regexp.MustCompile(`^$`),
}

// roundCheck compares one reported round with the experience of its process.
type roundCheck struct {
	*roundsWitness
	*experience
	message.Round
	process    *engineProcess
	report     *message.Rounds
	validators *types.ValidatorSet
}

func (c roundCheck) timeOf(ms float64) types.Time {
	return types.Time(c.report.Start).Add(time.Duration(ms * float64(time.Millisecond)))
}

func (c roundCheck) keyOf(name string) types.PublicKey {
	list := c.validators.List()
	return list[slices.IndexFunc(list, func(v types.Validator) bool { return v.Name == name })].Key
}

func (c roundCheck) placeOf(signer types.PublicKey, kind string) place {
	return place{c.report.Height, c.Round.Round, signer, kind}
}

func (c roundCheck) checkDraw() error {
	winner, proposer := c.draws[c.report.Height].ProposerAt(c.Round.Round)
	c.seen.add("guest", winner != proposer)

	if c.keyOf(c.Proposer) != proposer || cmp.Or(c.Guest, proposer) != winner {
		return fmt.Errorf("the draw has %s, hosted by %s", winner.Short(), proposer.Short())
	}
	return nil
}

// reported is a message of the report.
type reported struct {
	statement
	atMs                    float64
	isRelayed, isUnverified bool
}

func (c roundCheck) messages() (out []reported) {
	proposer := c.keyOf(c.Proposer)
	for _, p := range c.Proposals {
		validRound := types.NoRound
		if p.ValidRound != nil {
			validRound = int64(*p.ValidRound)
		}
		out = append(out, reported{statement{c.placeOf(proposer, "proposal"), p.Block, validRound}, p.AtMs, p.Relayed, p.Unverified})
	}

	for i, votes := range []message.RoundVotes{c.Prevotes, c.Precommits} {
		for _, v := range votes.Votes {
			at := c.placeOf(c.keyOf(v.Validator), []string{"prevote", "precommit"}[i])
			out = append(out, reported{statement{at, v.Block, types.NoRound}, v.AtMs, v.Relayed, v.Unverified})
			c.seen.add("vote", true)
			c.seen.add("relayed vote", v.Relayed)
			c.seen.add("unverified vote", v.Unverified)
		}
	}

	return out
}

// checkMessages checks that the report has nothing but what has arrived, and all that has arrived directly.
func (c roundCheck) checkMessages() error {
	counts := map[place]int{}
	messages := c.messages()
	for _, m := range messages {
		counts[m.place]++
	}

	for _, m := range messages {
		c.seen.add("two votes", counts[m.place] > 1 && m.kind != "proposal")
		if err := c.checkMessage(m, counts[m.place] > 1); err != nil {
			return fmt.Errorf("the %s of %s %w", m.kind, m.signer.Short(), err)
		}
	}

	proposer := c.keyOf(c.Proposer)
	if c.PassMs != nil {
		counts[c.placeOf(proposer, "pass")]++
		if len(c.arrivals[c.placeOf(proposer, "pass")]) == 0 {
			return errors.New("no pass has arrived")
		}
	}

	for _, v := range c.validators.List() {
		if slices.Contains(c.Unrecorded, v.Name) {
			c.seen.add("unrecorded", true)
			if c.farAhead[v.Key] < c.report.Height && !c.report.Resumed {
				return fmt.Errorf("%s was never far ahead", v.Name)
			}
			continue
		}

		kinds := []string{"prevote", "precommit"}
		if v.Key == proposer {
			kinds = append(kinds, "proposal", "pass")
		}
		for _, kind := range kinds {
			if at := c.placeOf(v.Key, kind); counts[at] == 0 && len(c.direct(at)) > 0 {
				return fmt.Errorf("the %s of %s has arrived, and is missing", kind, v.Name)
			}
		}
	}

	return nil
}

func (c roundCheck) checkMessage(m reported, hasRival bool) error {
	all := c.arrivals[m.place]
	copies := slices.DeleteFunc(slices.Clone(all), func(a arrival) bool { return a.statement != m.statement })
	isFromBeforeRestart := m.signer == c.process.key && c.report.Resumed
	isConsistent := len(copies) == len(all) && !slices.ContainsFunc(all, func(a arrival) bool { return !a.isValid })

	switch {
	case m.isUnverified && (hasRival || m.isRelayed):
		return errors.New("must be verified")
	case isFromBeforeRestart:
		return nil // it may not have left the node
	case !m.isUnverified && !c.signed[m.statement]:
		return errors.New("was never signed")
	case !m.isUnverified && c.report.Resumed && m.kind != "precommit":
		return nil // the disk has the proposal and the prevotes of a lock
	case len(copies) == 0:
		return errors.New("has not arrived")
	case m.isRelayed:
		return nil
	}

	// A faulty validator's second message has the time of its verification.
	matches := func(a arrival) bool { return a.isDirect && (!isConsistent || isSameMoment(a.at, c.timeOf(m.atMs))) }
	if !slices.ContainsFunc(copies, matches) {
		return fmt.Errorf("has not arrived directly at that time: %+v", copies)
	}
	return nil
}

// checkSums counts the reported votes again.
func (c roundCheck) checkSums(votes message.RoundVotes) error {
	stakeOf := func(counts func(message.RoundVote) bool) (sum uint64) {
		for _, v := range c.validators.List() {
			if slices.ContainsFunc(votes.Votes, func(vote message.RoundVote) bool { return vote.Validator == v.Name && counts(vote) }) {
				sum += v.Stake
			}
		}
		return sum
	}
	stakeUntil := func(block types.Hash, ms float64) uint64 {
		return stakeOf(func(v message.RoundVote) bool { return v.Block == block && v.AtMs <= ms })
	}

	never := math.Inf(1)
	var best uint64
	for _, v := range votes.Votes {
		if !v.Block.IsZero() {
			best = max(best, stakeUntil(v.Block, never))
		}
	}

	all := stakeOf(func(message.RoundVote) bool { return true })
	hasBest := votes.BlockStake == best && (best == 0 || stakeUntil(votes.Block, never) == best)
	if votes.Stake != all || votes.NilStake != stakeUntil(types.Hash{}, never) || !hasBest {
		return errors.New("the sums are not those of the votes")
	}

	winner := types.Hash{}
	if c.validators.IsQuorum(best) {
		winner = votes.Block
	}
	hasQuorum := c.validators.IsQuorum(stakeUntil(winner, never))
	if hasQuorum != (votes.QuorumMs != nil) {
		return fmt.Errorf("a quorum exists: %v", hasQuorum)
	}
	if hasQuorum && (!c.validators.IsQuorum(stakeUntil(winner, *votes.QuorumMs)) || c.validators.IsQuorum(stakeUntil(winner, *votes.QuorumMs-0.001))) {
		return errors.New("the quorum was reached at another time")
	}
	return nil
}

// checkNilReason checks why the node says that it has prevoted nil.
func (c roundCheck) checkNilReason() error {
	proposer := c.keyOf(c.Proposer)
	prevote, hasPrevoted := c.own("prevote")

	var isTrue bool
	switch c.Prevotes.NilReason {
	case "":
		isTrue = !hasPrevoted || !prevote.block.IsZero() || c.process.diskLost
	case message.NilTimeout:
		isTrue = len(c.Timeouts) > 0 && c.Timeouts[0].Step == "propose"
	case message.NilOthers:
		isTrue = c.stakeOf("prevote", &types.Hash{}, isValid) >= c.report.QuorumStake || c.report.Resumed
	case message.NilNotConnected:
		isTrue = !hasPrevoted || c.hasClockMoved || c.wasDisconnected(proposer, prevote.at, prevote.at)
	case message.NilPassed:
		isTrue = c.PassMs != nil || c.hasLeft(proposer) || len(c.Unrecorded) > 0
	case message.NilLocked:
		isTrue = c.Lock != nil || c.process.diskLost
	case message.NilUnchecked:
		isTrue = c.Detail == "" && (len(c.Proposals) > 0 || len(c.Unrecorded) > 0)
	case message.NilInvalidBlock:
		isTrue = c.Detail != "" || c.hasForged[proposer] || len(c.Proposals) != 1 || len(c.Unrecorded) > 0
	case message.NilSuspended:
		isTrue = true // only the node knows when its protection ended
	}

	if !isTrue {
		return fmt.Errorf("the prevote is not nil for the reason %q", c.Prevotes.NilReason)
	}
	return nil
}

// hasLeft reports whether a message of a validator from a later round has arrived.
func (c roundCheck) hasLeft(validator types.PublicKey) bool {
	for at := range c.arrivals {
		if at.signer == validator && at.height == c.report.Height && at.round > c.Round.Round {
			return true
		}
	}
	return false
}

// own returns the vote that the process has signed.
func (c roundCheck) own(kind string) (vote arrival, ok bool) {
	signed := c.direct(c.placeOf(c.process.key, kind))
	if len(signed) == 0 || c.report.Resumed {
		return arrival{}, false
	}
	return signed[0], true
}

func (c roundCheck) checkOwnSteps() error {
	for _, timeout := range c.Timeouts {
		isAtLimit := isSameMoment(c.timeOf(timeout.AtMs), c.timeOf(c.StartMs+c.LimitMs))
		if timeout.Step == "propose" && !isAtLimit && !c.hasClockMoved {
			return errors.New("the timeout is not at the limit")
		}
	}

	if prevote, ok := c.own("prevote"); ok && !prevote.block.IsZero() && c.Prevotes.NilReason != "" && !c.hasEquivocated() {
		return errors.New("the node has not prevoted nil")
	}
	if c.Lock != nil && !c.w.checker.hasPrevoteQuorum(c.process.node, c.report.Height, c.Lock.Round, c.Lock.Block) {
		return errors.New("the locked block had no quorum of prevotes")
	}

	return nil
}

func (c roundCheck) hasEquivocated() bool { return len(c.w.checker.orderedSignatures) > 0 }

func (c roundCheck) checkOutcome() error {
	c.seen.add(string(c.Outcome), true)
	c.seen.add(string(c.Reason), c.Reason != "")

	switch c.Outcome {
	case message.RoundFailed:
		return c.checkReason()
	case message.RoundCommitted:
		if c.report.State != message.RoundsDecided || c.report.Height > uint64(len(c.w.checker.chain)) {
			return nil
		}
		if block := c.w.checker.chain[c.report.Height-1]; c.stakeOf("precommit", &block, isValid) < c.report.QuorumStake && !c.report.Resumed {
			return errors.New("no quorum of precommits has arrived")
		}
	}

	return nil
}

func isValid(a arrival) bool       { return a.isValid }
func isValidDirect(a arrival) bool { return a.isValid && a.isDirect }
func isEither(a arrival) bool      { return a.isValid || a.isDirect }

// stakeOf returns the stake of the arrived votes that count, for one block or for anything.
func (c roundCheck) stakeOf(kind string, block *types.Hash, counts func(arrival) bool) (sum uint64) {
	for _, v := range c.validators.List() {
		matches := func(a arrival) bool { return counts(a) && (block == nil || a.block == *block) }
		if slices.ContainsFunc(c.arrivals[c.placeOf(v.Key, kind)], matches) {
			sum += v.Stake
		}
	}
	return sum
}

func (c roundCheck) checkReason() error {
	proposer := c.keyOf(c.Proposer)
	proposals := c.direct(c.placeOf(proposer, "proposal"))
	prevote, hasPrevoted := c.own("prevote")
	isSuspended := c.Prevotes.NilReason == message.NilSuspended
	knowsPrevoteTime := hasPrevoted && !isSuspended && !c.hasClockMoved
	isSelf := proposer == c.process.key
	quorum := c.report.QuorumStake

	votes := c.Prevotes
	if c.Step == "precommit" {
		votes = c.Precommits
	}

	var isTrue bool
	switch c.Reason {
	case message.RoundNotConnected:
		isTrue = !isSelf && (c.hasClockMoved || c.wasDisconnected(proposer, c.timeOf(c.StartMs).Add(-time.Microsecond), c.timeOf(c.EndMs+0.002)))
	case message.RoundNoProposal:
		isTrue = len(proposals) == 0 && (isSelf || !knowsPrevoteTime || c.wasConnected(proposer, prevote.at))
	case message.RoundPassed:
		isTrue = slices.ContainsFunc(c.arrivals[c.placeOf(proposer, "pass")], isEither)
	case message.RoundLateProposal:
		isTrue = !knowsPrevoteTime || (prevote.block.IsZero() && (len(proposals) == 0 || proposals[0].at >= prevote.at))
	case message.RoundUnchecked:
		isTrue = !knowsPrevoteTime || (prevote.block.IsZero() && c.timeOf(c.Proposals[0].AtMs) <= prevote.at)
	case message.RoundInvalidBlock:
		isFaulty := c.w.byzantine(c.w.nodesOf(proposer)[0]) || c.hasForged[proposer]
		isTrue = isFaulty || (strings.Contains(c.Detail, "clock"))
	case message.RoundTwoProposals:
		isTrue = len(c.Proposals) == 2 // checkMessages has found both signatures
	case message.RoundLocked:
		isTrue = (c.Lock != nil && c.Lock.Block != c.Proposals[0].Block) || c.report.Resumed || c.process.diskLost
	case message.RoundTooFewVotes:
		isTrue = c.stakeOf(c.Step, nil, isValidDirect) < quorum
	case message.RoundSplitVotes:
		isTrue = votes.Stake >= quorum && (votes.Block.IsZero() || c.stakeOf(c.Step, &votes.Block, c.isOfHonestSigner) < quorum)
	case message.RoundLateVotes:
		isTrue = c.stakeOf(c.Step, &votes.Block, isEither) >= quorum || c.report.Resumed
	case message.RoundMissed:
		hasLeftEarly := (!hasPrevoted || c.process.diskLost) && c.Precommits.Stake < quorum
		isTrue = c.Skipped || c.report.Resumed || len(c.Unrecorded) > 0 || hasLeftEarly
	}

	if !isTrue {
		return fmt.Errorf("the reason %s is false; own prevote: %+v; proposals: %+v", c.Reason, prevote, proposals)
	}
	return nil
}

// isOfHonestSigner excludes the third and later votes of an equivocator, which the record does not keep.
func (c roundCheck) isOfHonestSigner(a arrival) bool {
	return isValidDirect(a) && !c.w.byzantine(c.w.nodesOf(a.signer)[0])
}
