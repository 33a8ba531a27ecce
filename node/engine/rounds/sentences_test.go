package rounds

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

// The precommits of bob, carol and dave commit the block. That of alice follows.
func TestCommitCountsOnlyItsCertificate(t *testing.T) {
	for name, tt := range map[string]struct {
		roundTime, delay time.Duration
		isLate           bool
	}{
		"a healthy network":     {0, 5 * time.Millisecond, false},
		"a busy host":           {0, 900 * time.Millisecond, false},
		"an overloaded host":    {time.Second, 3 * time.Second, false},
		"a delayed validator":   {0, 2 * time.Second, true},
		"a delay and busy host": {300 * time.Millisecond, 2 * time.Second, true},
	} {
		f := newFixture(t)
		f.start()
		f.now = f.now.Add(tt.roundTime)
		block := f.commit(0)

		f.now = f.now.Add(tt.delay)
		f.vote(types.Precommit, 0, block, "alice")

		r := f.round(1, 0)
		if r.Precommits.BlockStake != 100 || !strings.Contains(r.Message, " 70 of 100 ") {
			t.Errorf("%s: %d stake has arrived, and the sentence is %q", name, r.Precommits.BlockStake, r.Message)
		}
		if isNamed := strings.Contains(strings.TrimPrefix(r.Message, "alice proposed"), "alice"); isNamed != tt.isLate {
			t.Errorf("%s: got %q", name, r.Message)
		}
	}
}

func TestSecondVoteIsNotLate(t *testing.T) {
	f := newFixture(t)
	f.commit(0)

	f.now = f.now.Add(time.Minute)
	f.vote(types.Precommit, 0, null, "dave")

	if r := f.round(1, 0); len(r.Precommits.Votes) != 4 || strings.Contains(r.Message, "dave") {
		t.Errorf("got %+v", r)
	}
}

// A node that has fetched the block does not know when the others committed it.
func TestFetcherCallsNoVoteLate(t *testing.T) {
	f := newFixture(t)
	block := f.propose(0)
	f.Fetch(&types.Certificate{Height: 1, Block: block}, f)

	f.now = f.now.Add(time.Minute)
	f.Arrived(keyOf("dave"), f.newVote(types.Precommit, 0, block, "dave"), f.validators)

	if r := f.round(1, 0); len(r.Precommits.Votes) != 1 || strings.Contains(r.Message, "dave") {
		t.Errorf("got %+v", r)
	}
}
