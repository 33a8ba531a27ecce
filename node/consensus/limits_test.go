package consensus

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

func TestTimeoutsGrowWithTimedOutRounds(t *testing.T) {
	for _, test := range []struct {
		base time.Duration
		slow int64
		want time.Duration
	}{
		{3 * time.Second, 0, 3 * time.Second},
		{3 * time.Second, 1, 3750 * time.Millisecond},
		{3 * time.Second, 4, 6 * time.Second},
		{3 * time.Second, 1000, time.Minute},
		{10 * time.Millisecond, 4, 20 * time.Millisecond},
		{10 * time.Millisecond, 1 << 40, time.Minute},
		{2 * time.Minute, 0, 2 * time.Minute},
		{2 * time.Minute, 9, 2 * time.Minute},
		{0, 9, 0},
	} {
		c := &Core{heightState: heightState{timedOutRounds: test.slow}}
		if got := c.timeout(test.base); got != test.want {
			t.Errorf("%v after %d rounds with a timeout: %v, want %v", test.base, test.slow, got, test.want)
		}
	}
}

func TestRestartDelayDoubles(t *testing.T) {
	for failed, want := range map[int64]time.Duration{
		1: 100 * time.Millisecond, 2: 200 * time.Millisecond, 6: 3200 * time.Millisecond,
		7: 5 * time.Second, 8: 5 * time.Second, 1 << 40: 5 * time.Second,
	} {
		if got := restartDelay(failed); got != want {
			t.Errorf("delay %d is %v, want %v", failed, got, want)
		}
	}
}

// Events before the first height have no effect.
func TestCoreWithoutHeightDoesNothing(t *testing.T) {
	core := New(testKey("a"), time.Second)
	for _, e := range []Event{
		TimerFired{}, TimerFired{Timer{Kind: GossipTimer + 1, Height: 1}}, MessageReceived{},
		MessageReceived{types.AssumeVerified(&types.Proposal{Height: 1})},
		MessageReceived{types.AssumeVerified(&types.Vote{Kind: types.Prevote, Height: 1})},
		MessageReceived{types.AssumeVerified(&types.Candidate{Height: 1})},
		MessageReceived{types.AssumeVerified(&types.Pass{Height: 1})},
		RoundStatusReceived{From: testKey("b"), Status: RoundStatus{Height: 5}},
		BlockChecked{Valid: true}, BlockBuilt{}, CandidateReady{Ready: true},
		PeerConnectionChanged{Validator: testKey("b"), Connected: true}, VotingAllowed{Allowed: true}, nil,
	} {
		if actions := core.Step(e); len(actions) > 0 {
			t.Errorf("%#v: %v", e, actions)
		}
	}
	if v := core.Status(); v.Height != 0 || v.Step.String() != "wait" {
		t.Errorf("the status is %+v", v)
	}
}

// newCoreWithValidators returns a core of the first of n validators at height 1.
func newCoreWithValidators(t *testing.T, n int) (*Core, *types.ValidatorSet) {
	var spec []string
	for i := range n {
		spec = append(spec, fmt.Sprintf("v%02d:1", i))
	}
	set := testSet(t, spec)
	core := New(set.At(0).Key, time.Second)
	order := testSchedule{{Winner: set.At(1).Key, Proposer: set.At(1).Key}}
	core.Step(NewHeight{Height: 1, Validators: set, Schedule: order})
	return core, set
}

func TestNextHeightMessagesAreLimited(t *testing.T) {
	core, set := newCoreWithValidators(t, 4)
	for round := range uint32(100) {
		for i := range set.Len() {
			who := set.At(i).Key
			core.Step(MessageReceived{types.AssumeVerified(&types.Vote{Kind: types.Prevote, Height: 2, Round: round, Validator: who})})
			core.Step(MessageReceived{types.AssumeVerified(&types.Proposal{Height: 2, Round: round, ValidRound: types.NoRound, Validator: who})})
			core.Step(MessageReceived{types.AssumeVerified(&types.Vote{Kind: types.Prevote, Height: 3, Round: round, Validator: who})})
		}
	}
	proposals := 0
	for _, m := range core.nextHeightMessages.messages {
		if _, ok := m.(*types.Proposal); ok {
			proposals++
		}
	}
	if len(core.nextHeightMessages.messages) != 4*maxNextHeightMessagesPerValidator || proposals != 4 {
		t.Errorf("%d messages and %d proposals of 4 validators are buffered", len(core.nextHeightMessages.messages), proposals)
	}
}

// The validators of the next height are not known yet, so the number of senders is no limit.
func TestNextHeightMessagesOfAllSendersAreLimited(t *testing.T) {
	var buffer nextHeightBuffer
	for i := range maxNextHeightMessages + 1 {
		sender := testKey(fmt.Sprint(i))
		buffer.add(2, sender, &types.Candidate{Height: 2, Validator: sender})
	}

	if got := len(buffer.take(2)); got != maxNextHeightMessages {
		t.Errorf("%d messages are buffered, want %d", got, maxNextHeightMessages)
	}
}

func TestResponsesAreLimited(t *testing.T) {
	core, set := newCoreWithValidators(t, types.MaxValidators)
	for round := range uint32(2) {
		for i := range set.Len() - 34 { // not a quorum, so that the height is not decided
			who := set.At(i + 34).Key
			core.Step(MessageReceived{types.AssumeVerified(&types.Candidate{Height: 1, Validator: who})})
			for _, kind := range []types.VoteKind{types.Prevote, types.Precommit} {
				core.Step(MessageReceived{types.AssumeVerified(&types.Vote{Kind: kind, Height: 1, Round: round, Validator: who, Block: types.Hash{1}})})
			}
		}
	}
	ask := RoundStatusReceived{From: set.At(50).Key, Status: RoundStatus{Height: 1, POLRound: types.NoRound}}
	if got := len(core.Step(ask)); got != maxResponseMessages {
		t.Errorf("%d messages in a response, want %d", got, maxResponseMessages)
	}
	for range maxResponsesIdle {
		core.Step(ask)
	}
	if got := len(core.Step(ask)); got != 0 {
		t.Errorf("%d messages for a peer that sends its status repeatedly", got)
	}
}

func TestStringNames(t *testing.T) {
	for got, want := range map[string]string{
		GossipTimer.String(): "gossip", (GossipTimer + 1).String(): "timer kind 7",
		StepDecided.String(): "decided", StepScheduleRestart.String(): "pause", (StepDecided + 1).String(): "unknown",
	} {
		if got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
