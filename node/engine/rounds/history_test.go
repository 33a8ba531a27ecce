package rounds

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestStatesOfHeights(t *testing.T) {
	f := newFixture(t)
	f.commit(0)

	f.begin(2)
	f.propose(0)
	f.Fetch(&types.Certificate{Height: 2, Round: 1}, f)
	f.Fetch(&types.Certificate{Height: 3}, f)
	f.begin(7) // after a snapshot

	want := []message.RoundsState{"decided", "fetched", "fetched", "fetched", "fetched", "fetched", "inProgress"}
	for i, state := range want {
		if got := f.report(uint64(i + 1)); got.State != state {
			t.Errorf("height %d is %s, want %s", i+1, got.State, state)
		}
	}
	if seen := f.round(2, 1); len(f.round(2, 0).Proposals) != 1 || !seen.Skipped || seen.Outcome != message.RoundCommitted {
		t.Errorf("the fetched height is %+v", f.report(2))
	}

	config := f.config
	config.Head = 6
	if got := NewRecorder(config).Report(6, &consensus.Status{}); got.State != message.RoundsForgotten {
		t.Errorf("after a restart, the head is %s", got.State)
	}
}

func TestFailedHeightsStayLonger(t *testing.T) {
	f := newFixtureOf(t, newSet(t, map[string]uint64{"alice": 30, "bob": 27, "carol": 23, "dave": 20}), slog.LevelInfo)
	f.start()
	f.timeOut(consensus.ProposeTimer)
	f.fail(0)
	f.commit(1)

	const heights, promised = 2000, 900
	for f.height < heights {
		f.begin(f.height + 1)
		f.commit(0)
	}

	for height, want := range map[uint64]message.RoundsState{1: "decided", 2: "forgotten", heights - promised: "decided"} {
		if got := f.report(height).State; got != want {
			t.Errorf("height %d is %s, want %s", height, got, want)
		}
	}
}

func TestLongHaltKeepsItsFirstAndNewestRounds(t *testing.T) {
	const rounds = 100

	f := newFixture(t)
	for round := range uint32(rounds) {
		f.vote(types.Prevote, round, null, "alice")
		f.fail(round)
	}

	report := f.report(1)
	first, last := report.Rounds[firstRoundsKept-1], report.Rounds[len(report.Rounds)-1]
	if len(report.Rounds) != firstRoundsKept+pastRoundsKept+1 || first.Round != firstRoundsKept-1 || last.Round != rounds {
		t.Errorf("%d rounds are left, with %d and %d", len(report.Rounds), first.Round, last.Round)
	}
}

func liveBytes() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

// largestSet returns a new set of 100 validators with the longest names.
func largestSet(t *testing.T) *types.ValidatorSet {
	stakes := map[string]uint64{"alice": 1, "bob": 1, "carol": 1, "dave": 1}
	for i := len(stakes); i < types.MaxValidators; i++ {
		stakes[fmt.Sprintf("%0*d", types.MaxNameBytes, i)] = 1
	}
	return newSet(t, stakes)
}

// TestMemoryLimit measures the heap with 100 validators, whose set changes with each block.
func TestMemoryLimit(t *testing.T) {
	suitetest.Long(t)

	const limit = 4 << 20

	for name, tt := range map[string]struct {
		heights, rounds int
		variants        byte // of each message
		isLate          bool // the messages arrive after the commit
	}{
		"healthy":                      {heights: 60, rounds: 1, variants: 1},
		"each height fails once":       {heights: 60, rounds: 2, variants: 1},
		"all equivocate in long halts": {heights: 6, rounds: 24, variants: 3},
		"all equivocate afterwards":    {heights: 30, rounds: 3, variants: 3, isLate: true},
	} {
		before := liveBytes()
		f := newFixtureOf(t, largestSet(t), slog.LevelInfo)

		for i := range tt.heights {
			for round := range uint32(tt.rounds) {
				f.Observe(nil, []consensus.Transition{{Kind: consensus.RoundStarted, Round: round}})
				if !tt.isLate {
					f.flood(f.height, round, tt.variants)
				}
			}
			if i == tt.heights-1 {
				break
			}

			f.Decide(&types.Certificate{Height: f.height, Round: uint32(tt.rounds - 1)})
			for round := range uint32(tt.rounds) {
				f.flood(f.height, round, tt.variants)
			}

			f.validators = largestSet(t)
			f.begin(f.height + 1)
		}

		for ahead := range uint32(2 * futureRoundsKept) {
			f.flood(f.height, uint32(tt.rounds)+ahead, 3)
			f.flood(f.height+1, ahead, 3)
		}

		used := liveBytes() - before
		t.Logf("%s: %.2f MiB", name, float64(used)/(1<<20))
		if used > limit || f.report(f.height-1).State != message.RoundsDecided {
			t.Errorf("%s: the record takes %d bytes, and the head is %s", name, used, f.report(f.height-1).State)
		}
	}
}

// flood lets each validator vote, with variants. With more than one, each also proposes and passes.
func (f *fixture) flood(height uint64, round uint32, variants byte) {
	for _, v := range f.validators.List() {
		for variant := range variants {
			for _, kind := range []types.VoteKind{types.Prevote, types.Precommit} {
				f.Verified(v.Key, &types.Vote{Kind: kind, Height: height, Round: round, Block: types.Hash{variant}, Validator: v.Key}, f.validators)
			}

			if variants > 1 {
				p := &types.Proposal{Height: height, Round: round, ValidRound: int64(variant), Validator: v.Key}
				f.Verified(v.Key, p, f.validators)
				f.Verified(v.Key, &types.Pass{Height: height, Round: round, Validator: v.Key}, f.validators)
				f.Reject(p, errLong)
			}
		}
	}
}

var errLong = errors.New(strings.Repeat("x", 10_000))
