package rounds

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

type failure struct {
	play      func(f *fixture) // makes round 0 fail
	reason    message.RoundReason
	step      string
	nilReason message.NilReason // of the prevote
	timeouts  int
}

var proposalFailures = map[string]failure{
	"a stopped proposer": {func(f *fixture) {
		f.disconnect("alice")
		f.start()
		f.fail(0)
	}, message.RoundNotConnected, "", message.NilNotConnected, 0},

	"a proposer that has never connected": {func(f *fixture) {
		f.offline = []string{"alice"}
		f.start()
		f.timeOut(consensus.ProposeTimer)
		f.fail(0)
	}, message.RoundNotConnected, "", message.NilTimeout, 1},

	"a proposer that connects just before the timeout": {func(f *fixture) {
		f.offline = []string{"alice"}
		f.start()
		f.offline = nil
		f.timeOut(consensus.ProposeTimer)
		f.fail(0)
	}, message.RoundNotConnected, "", message.NilTimeout, 1},

	"a silent proposer": {func(f *fixture) {
		f.start()
		f.timeOut(consensus.ProposeTimer)
		f.fail(0)
	}, message.RoundNoProposal, "", message.NilTimeout, 1},

	"a silent proposer, and the others time out first": {func(f *fixture) {
		f.vote(types.Prevote, 0, null, "alice")
		f.fail(0)
	}, message.RoundNoProposal, "", message.NilOthers, 0},

	"a pass": {func(f *fixture) {
		f.start()
		f.receive(&types.Pass{Height: 1, Validator: keyOf("alice")})
		f.fail(0)
	}, message.RoundPassed, "", message.NilPassed, 0},

	"a proposal after the commit": {func(f *fixture) {
		f.start()
		f.timeOut(consensus.ProposeTimer)
		f.fail(0)
		f.commit(1)
		f.Arrived(keyOf("alice"), f.proposal(0, 0), nil)
	}, message.RoundLateProposal, "", message.NilTimeout, 1},

	"missing records": {func(f *fixture) {
		f.lacksData = true
		f.propose(0)
		f.timeOut(consensus.ProposeTimer)
		f.fail(0)
	}, message.RoundUnchecked, "", message.NilTimeout, 1},

	"records that no peer sends": {func(f *fixture) {
		f.rejection = errdefs.NotFound.Errorf("no records")
		f.propose(0)
		f.fail(0)
	}, message.RoundUnchecked, "", message.NilUnchecked, 0},

	"records that no peer sends, even after the timeout": {func(f *fixture) {
		f.lacksData, f.rejection = true, errdefs.NotFound.Errorf("no records")
		f.propose(0)
		f.timeOut(consensus.ProposeTimer)
		f.fail(0)
	}, message.RoundUnchecked, "", message.NilTimeout, 1},

	"an invalid block": {func(f *fixture) {
		f.rejection = errors.New("overdraft")
		f.propose(0)
		f.fail(0)
	}, message.RoundInvalidBlock, "", message.NilInvalidBlock, 0},

	"a header with another winner": {func(f *fixture) {
		p := f.proposal(0, 0)
		p.Header.Winner = keyOf("dave")
		f.start()
		f.receive(p)
		f.timeOut(consensus.ProposeTimer)
		f.fail(0)
	}, message.RoundInvalidBlock, "", message.NilTimeout, 1},

	"two proposals": {func(f *fixture) {
		f.propose(0)
		f.receive(f.proposal(0, 1))
		f.vote(types.Precommit, 0, null, "alice", "carol", "dave")
	}, message.RoundTwoProposals, "", "", 0},

	"a proposer in a later round": {func(f *fixture) {
		f.vote(types.Prevote, 1, null, "alice")
		f.fail(0)
	}, message.RoundNoProposal, "", message.NilPassed, 0},

	"the precommits overtake the wait": {func(f *fixture) {
		f.vote(types.Precommit, 0, null, "alice", "carol", "dave")
	}, message.RoundNoProposal, "", "", 0},

	"a node that is behind": {func(f *fixture) {
		f.vote(types.Prevote, 1, null, "carol", "dave")
	}, message.RoundMissed, "", "", 0},
}

var voteFailures = map[string]failure{
	"split prevotes": {func(f *fixture) {
		f.vote(types.Prevote, 0, f.propose(0), "alice")
		f.fail(0)
	}, message.RoundSplitVotes, "prevote", "", 0},

	"split prevotes, and a liar that claims to be far ahead": {func(f *fixture) {
		f.Arrived(keyOf("alice"), &types.Vote{Kind: types.Prevote, Height: 1 << 40, Validator: keyOf("alice")}, nil)
		f.propose(0)
		f.fail(0)
	}, message.RoundSplitVotes, "prevote", "", 0},

	"few prevotes": {func(f *fixture) {
		f.propose(0)
		f.vote(types.Prevote, 1, null, "carol", "dave")
	}, message.RoundTooFewVotes, "prevote", "", 0},

	"split precommits": {func(f *fixture) {
		f.vote(types.Prevote, 0, f.propose(0), "alice", "carol")
		f.vote(types.Precommit, 0, null, "carol", "dave")
	}, message.RoundSplitVotes, "precommit", "", 0},

	"few precommits": {func(f *fixture) {
		f.vote(types.Prevote, 0, f.propose(0), "alice", "carol")
		f.vote(types.Prevote, 1, null, "carol", "dave")
	}, message.RoundTooFewVotes, "precommit", "", 0},

	"the last prevote after the timeout": {func(f *fixture) {
		block := f.propose(0)
		f.vote(types.Prevote, 0, block, "alice")
		f.vote(types.Prevote, 0, null, "dave")
		f.timeOut(consensus.PrevoteTimer)
		f.vote(types.Prevote, 0, block, "carol")
		f.vote(types.Precommit, 0, null, "carol", "dave")
	}, message.RoundLateVotes, "prevote", "", 1},

	"the last precommit waits for its verification": {func(f *fixture) {
		block := f.propose(0)
		f.vote(types.Prevote, 0, block, "alice", "carol")
		f.vote(types.Precommit, 0, block, "alice")
		f.vote(types.Precommit, 0, null, "dave")
		f.timeOut(consensus.PrecommitTimer)
		f.Arrived(keyOf("carol"), f.newVote(types.Precommit, 0, block, "carol"), f.validators)
	}, message.RoundLateVotes, "precommit", "", 1},
}

func TestEachFailureHasItsReason(t *testing.T) {
	sentences := map[string]message.RoundReason{}

	for _, failures := range []map[string]failure{proposalFailures, voteFailures} {
		for name, want := range failures {
			f := newFixture(t)
			want.play(f)

			r := f.round(1, 0)
			isRight := r.Outcome == message.RoundFailed && r.Reason == want.reason && r.Step == want.step
			if !isRight || r.Prevotes.NilReason != want.nilReason || len(r.Timeouts) != want.timeouts {
				t.Errorf("%s: got %+v, want %+v", name, r, want)
			}

			if other, isUsed := sentences[r.Message]; isUsed && other != r.Reason {
				t.Errorf("%s and %s have the same sentence: %s", other, r.Reason, r.Message)
			}
			sentences[r.Message] = r.Reason

			if !strings.Contains(f.log.String(), `msg="round failed" height=1 round=0 proposer=alice`) {
				t.Errorf("%s: the log lacks the failure:\n%s", name, &f.log)
			}
		}
	}
}

func TestProposerConnectsDuringThePause(t *testing.T) {
	f := newFixture(t)
	f.offline = []string{"alice"}
	for round := range uint32(f.Len()) {
		f.vote(types.Prevote, round, null, "alice")
		f.fail(round)
	}

	f.offline = nil
	f.timeOut(consensus.ScheduleRestartTimer)
	f.timeOut(consensus.ProposeTimer)
	f.fail(3)

	if r := f.round(1, 3); r.Reason != message.RoundNoProposal {
		t.Errorf("got %+v", r)
	}
}

func TestLockExplainsANilVote(t *testing.T) {
	f := newFixture(t)
	block := f.propose(0)
	f.vote(types.Prevote, 0, block, "alice", "carol")
	f.vote(types.Precommit, 0, null, "carol", "dave")
	f.propose(1)
	f.fail(1)

	r := f.round(1, 1)
	if r.Reason != message.RoundLocked || r.Prevotes.NilReason != message.NilLocked || *r.Lock != (message.RoundLock{Block: block}) {
		t.Errorf("got %+v", r)
	}
	if first := f.round(1, 0); first.Lock != nil {
		t.Errorf("round 0 began with the lock %+v", first.Lock)
	}
}

func TestLatePrecommitAbandonsARound(t *testing.T) {
	f := newFixture(t)
	block := f.propose(0)
	f.vote(types.Prevote, 0, block, "alice", "carol")
	f.vote(types.Precommit, 0, block, "alice")
	f.vote(types.Precommit, 0, null, "dave")
	f.timeOut(consensus.PrecommitTimer)
	f.vote(types.Precommit, 0, block, "carol")

	if first, second := f.round(1, 0), f.round(1, 1); first.Outcome != message.RoundCommitted || second.Outcome != message.RoundAbandoned {
		t.Errorf("got %+v and %+v", first, second)
	}
}

func TestTimesCountFromTheFirstRound(t *testing.T) {
	f := newFixture(t)
	f.now = f.now.Add(time.Hour) // the chain is idle
	start := f.now

	f.start()
	f.timeOut(consensus.ProposeTimer)
	f.fail(0)
	f.now = f.now.Add(395 * time.Millisecond)
	f.propose(0)
	f.commit(1)
	f.now = f.now.Add(time.Hour)

	report, failed, committed := f.report(1), f.round(1, 0), f.round(1, 1)
	got := [...]float64{
		failed.LimitMs, failed.Timeouts[0].AtMs, *failed.Prevotes.QuorumMs, failed.EndMs, failed.Proposals[0].AtMs,
		committed.StartMs, *committed.Precommits.QuorumMs, report.DurationMs,
	}
	if want := [...]float64{3000, 3000, 3002, 3004, 3400, 3004, 3405, 3405}; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
	if !types.Time(report.Start).Std().Equal(start) || !strings.Contains(failed.Message, "3.4 s") {
		t.Errorf("the start is %v, and the sentence %q", report.Start, failed.Message)
	}
}

func TestHaltShowsWhoIsMissing(t *testing.T) {
	f := newFixture(t)
	if report := f.report(1); report.Step != "idle" || len(report.Rounds) != 0 || len(report.Validators) != 4 {
		t.Errorf("an idle height is %+v", report)
	}

	f.disconnect("dave")
	f.vote(types.Prevote, 0, f.propose(0), "alice")
	f.now = f.now.Add(time.Minute)

	report, r := f.report(1), f.round(1, 0)
	if report.Step != "prevote" || r.Outcome != message.RoundInProgress || r.EndMs < 60_000 || voters(r.Prevotes) != "[bob alice]" {
		t.Errorf("got %+v", report)
	}
	for _, v := range report.Validators {
		if v.Offline != (v.Name == "dave") {
			t.Errorf("got %+v", v)
		}
	}
}
