package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/types"
)

// batcherFixture is the voteBatcher of validator 0, with all that it has reported.
type batcherFixture struct {
	*voteBatcher
	keys      []types.PrivateKey
	set       *types.ValidatorSet
	timers    manualTimers
	committed uint64
	delivered []types.Vote
	batches   []int
	rejected  []types.PublicKey
}

func newBatcherFixture(t rapid.TB, stakes ...uint64) *batcherFixture {
	f := &batcherFixture{}

	var list []types.Validator
	for i, stake := range stakes {
		key := testKey(fmt.Sprint("voter", i))
		f.keys = append(f.keys, key)
		list = append(list, types.Validator{Name: fmt.Sprint(i), Key: key.Public(), VRFKey: key.Public(), Stake: stake})
	}

	var err error
	if f.set, err = types.NewValidatorSet(list); err != nil {
		t.Fatal(err)
	}

	f.voteBatcher = &voteBatcher{
		self:   f.keys[0].Public(),
		clock:  &f.timers,
		head:   func() uint64 { return f.committed },
		accept: func(*receivedVote) {},
		reject: func(r *receivedVote) { f.rejected = append(f.rejected, r.peer) },
		deliver: func(messages []types.Verified) {
			f.batches = append(f.batches, len(messages))
			for _, m := range messages {
				f.delivered = append(f.delivered, *m.Value().(*types.Vote))
			}
		},
	}

	return f
}

// manualTimers is a clock whose last timer fires when the test says so.
type manualTimers struct {
	clock.System
	pending func()
	delay   time.Duration
}

func (m *manualTimers) AfterFunc(delay time.Duration, call func()) clock.Timer {
	m.delay = delay
	m.pending = call
	return m
}

func (m *manualTimers) Stop() bool {
	wasPending := m.pending != nil
	m.pending = nil

	return wasPending
}

// expire ends the longest delay of a vote.
func (f *batcherFixture) expire() {
	for range surplusDelays {
		if f.timers.pending != nil {
			f.timers.pending()
		}
	}
}

// vote returns a prevote at height 1. Block 0 is nil.
func (f *batcherFixture) vote(validator int, block byte) types.Vote {
	v := types.Vote{Kind: types.Prevote, Height: 1, Block: types.Hash{block}, Validator: f.keys[validator].Public()}
	v.Signature = f.keys[validator].Sign(v.SignBytes(f.network))

	return v
}

// receive handles a vote as the engine does.
func (f *batcherFixture) receive(peer types.PublicKey, v types.Vote) {
	if f.add(peer, &v, f.set) {
		return
	}

	if verified, err := types.VerifyMessage(&v, f.network, f.set); err == nil {
		f.deliver([]types.Verified{verified})
	} else {
		f.reject(&receivedVote{peer: peer})
	}
}

// hasQuorum reports whether the votes for a block are a quorum together with some further stake.
func (f *batcherFixture) hasQuorum(votes []types.Vote, block types.Hash, stake uint64) bool {
	for _, validator := range f.set.List() {
		if slices.ContainsFunc(votes, func(v types.Vote) bool { return v.Validator == validator.Key && v.Block == block }) {
			stake += validator.Stake
		}
	}

	return f.set.IsQuorum(stake)
}

func TestVoteBatchSizes(t *testing.T) {
	for name, c := range map[string]struct {
		block     byte
		committed uint64 // before the surplus votes are due
		want      []int
	}{
		"committed": {block: 1, committed: 1, want: []int{20, 1}},
		"stalled":   {block: 1, want: []int{20, 1, 9}},
		"nil":       {want: []int{1, 19, 1, 9}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newBatcherFixture(t, slices.Repeat([]uint64{1}, 31)...)
			for i := 1; i < 31; i++ {
				f.receive(f.keys[i].Public(), f.vote(i, c.block))
			}

			f.committed = c.committed
			f.expire()

			if !slices.Equal(f.batches, c.want) {
				t.Errorf("batches of %v votes, want %v", f.batches, c.want)
			}
		})
	}
}

func TestSurplusVotesAreVerifiedOnlyOnDemand(t *testing.T) {
	f := newBatcherFixture(t, 1, 1, 1, 1)
	expectDelivered := func(after string, want int) {
		t.Helper()
		if len(f.delivered) != want {
			t.Fatalf("%d votes are delivered after %s, want %d", len(f.delivered), after, want)
		}
	}

	f.addOwn(new(f.vote(0, 1)), f.set)
	for i := 1; i < 4; i++ {
		f.receive(f.keys[i].Public(), f.vote(i, 1))
	}
	f.timers.pending()
	expectDelivered("the timer", 2)

	f.flushVotesOf(f.keys[1].Public(), &consensus.RoundStatus{Height: 1})
	expectDelivered("the status of another validator", 2)

	last := f.keys[3].Public()
	index, _ := f.set.Find(last)
	status := consensus.RoundStatus{Height: 1}
	status.Prevotes.Set(index)
	f.flushVotesOf(last, &status)
	expectDelivered("a status with the vote", 2)

	f.flushVotesOf(last, &consensus.RoundStatus{Height: 1})
	expectDelivered("the status of a wiped validator", 3)
}

// With forged, repeated and conflicting votes in any order, no quorum is delayed, exactly the valid
// votes are delivered, and only the forger is blamed.
func TestVoteBatcherProperties(t *testing.T) {
	rapid.Check(t, checkVoteBatcher)
}

func checkVoteBatcher(t *rapid.T) {
	stakes := rapid.SliceOfN(rapid.Uint64Range(1, 5), 2, 8).Draw(t, "stakes")
	f := newBatcherFixture(t, stakes...)
	honest := types.PublicKey{1}
	forger := types.PublicKey{2}

	var valid []types.Vote
	forged := false
	ownVote := f.vote(0, rapid.SampledFrom([]byte{1, 2, 0}).Draw(t, "own block"))
	hasVoted := false
	for range rapid.IntRange(1, 25).Draw(t, "votes") {
		if rapid.IntRange(0, 9).Draw(t, "votes itself") == 9 {
			f.addOwn(&ownVote, f.set)
			hasVoted = true
		}

		validator := rapid.IntRange(1, len(stakes)-1).Draw(t, "validator")
		v := f.vote(validator, rapid.SampledFrom([]byte{1, 1, 1, 2, 0}).Draw(t, "block"))
		if rapid.IntRange(0, 4).Draw(t, "forged") == 4 {
			forged = true
			v.Signature[40]++
			f.receive(forger, v)
			continue
		}

		valid = append(valid, v)
		f.receive(honest, v)
		ownStakes := []uint64{0, stakes[0]}
		if hasVoted && v.Block == ownVote.Block {
			ownStakes = ownStakes[1:]
		}
		for _, own := range ownStakes {
			if f.hasQuorum(valid, v.Block, own) != f.hasQuorum(f.delivered, v.Block, own) {
				t.Fatalf("a quorum with an own stake of %d is delayed", own)
			}
		}
	}

	f.expire()

	for _, v := range slices.Concat(valid, f.delivered) {
		if isValid := slices.Contains(valid, v); isValid != slices.Contains(f.delivered, v) {
			t.Fatalf("vote %+v: valid %v, delivered %v", v, isValid, !isValid)
		}
	}
	if slices.Contains(f.rejected, honest) || slices.Contains(f.rejected, forger) != forged {
		t.Fatalf("blamed peers: %v", f.rejected)
	}
}

func TestVoteBatcherLimits(t *testing.T) {
	f := newBatcherFixture(t, 1, 1, 1, 1)
	if own := f.vote(0, 1); f.add(f.keys[1].Public(), &own, f.set) {
		t.Error("a vote of the node itself waits")
	}

	for ; f.committed < 3; f.committed++ {
		for round := range uint32(100) {
			v := types.Vote{Height: f.committed + 1, Round: round, Block: types.Hash{1}, Validator: f.keys[1].Public()}
			f.add(v.Validator, &v, f.set)
		}
	}

	if len(f.groups) != batchedRounds {
		t.Errorf("%d groups of votes, want %d", len(f.groups), batchedRounds)
	}
}

func TestVotesOfLargeNetworksWaitLonger(t *testing.T) {
	for validators, want := range map[int]time.Duration{25: maxVoteDelay, 26: 2 * maxVoteDelay, 100: 4 * maxVoteDelay} {
		f := newBatcherFixture(t, slices.Repeat([]uint64{1}, validators)...)
		f.receive(f.keys[1].Public(), f.vote(1, 1))

		if f.timers.delay != want {
			t.Errorf("%d validators: a vote waits for %v, want %v", validators, f.timers.delay, want)
		}
	}
}
