package converge_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

// forecastCases are changes of a network, each with the budget that its forecast allows.
type forecastCases map[string]struct {
	change      func(*loop)
	critical    string
	unavailable int
}

func (cases forecastCases) run(t *testing.T, setup func() *loop) {
	t.Helper()

	for name, tt := range cases {
		l := setup()
		tt.change(l)

		if b := l.step().Budget; strings.Join(b.Critical, " ") != tt.critical || b.MaxUnavailable != tt.unavailable {
			t.Errorf("%s: got %+v, want %q critical and %d unavailable", name, b, tt.critical, tt.unavailable)
		}
	}
}

// In each case, the spec raises the stake of a from a quarter to three quarters.
func TestForecastHasTheChangesThatCanHappen(t *testing.T) {
	forecastCases{
		"the raise is due":      {noChange, "", 0},
		"the spec is invalid":   {func(l *loop) { l.IsFrozen = true }, "", 1},
		"the authority is lost": {func(l *loop) { l.HasAuthority = false }, "", 1},
		"the chain has rejected it": {
			func(l *loop) { l.Submissions.Rejected = []stakeplan.Rejection{{StakeChange: l.record("a", 9, 81)}} }, "", 1,
		},
		"it was reverted in time": {func(l *loop) { l.setStake("a", 9) }, "", 1},
		"it was reverted too late": {func(l *loop) {
			l.setStake("a", 9)
			l.Submissions.Pending = []topology.StakeChange{l.record("a", 9, 81)}
		}, "", 0},
	}.run(t, func() *loop {
		l := fourValidators()
		l.setStake("a", 81)
		return l
	})
}

func TestValidatorIsCriticalIfItStaysSo(t *testing.T) {
	forecastCases{
		"its stake rises": {func(l *loop) { l.setStake("a", 100) }, "a", 3},
		"its stake falls": {func(l *loop) { l.setStake("a", 9) }, "", 0},
	}.run(t, func() *loop { return newLoop(90, 9, 9, 9) })
}

// In each case, a to d have 7 each, and 20 after the epoch. Until then, 14 more are a third.
func TestValidatorsEnterAndLeaveBeforeTheEpochEnds(t *testing.T) {
	forecastCases{
		"only the epoch changes weights": {func(l *loop) { l.pool("a").OwnStake = 15 }, "", 1},
		"a small one joins":              {func(l *loop) { l.setStake("e", 13) }, "", 1},
		"a large one joins":              {func(l *loop) { l.setStake("e", 14) }, "", 0},
		"a change awaits confirmation":   {func(l *loop) { l.pool("a").OwnStake, l.pool("a").Unconfirmed = 15, true }, "", 0},
	}.run(t, func() *loop {
		l := newLoop(7, 7, 7, 7, 0)
		for i := range l.Chain.Staking.Validators {
			l.Chain.Staking.Validators[i].PendingStake = 13
		}
		return l
	})

	forecastCases{
		"one leaves before a deposit counts": {func(l *loop) { l.setStake("d", 0) }, "", 0},
		"none leaves":                        {noChange, "", 1},
	}.run(t, func() *loop {
		l := newLoop(10, 9, 9, 9, 1)
		l.pool("e").PendingStake = 8
		return l
	})
}

func TestLastBannedValidatorKeepsVoting(t *testing.T) {
	banAll := func(l *loop) {
		for i := range l.Chain.Staking.Validators {
			pool := &l.Chain.Staking.Validators[i]
			pool.State, pool.BannedAt, pool.Kept = message.ValidatorBanned, 1, true
		}
	}

	forecastCases{"it is known": {banAll, "a", 0}}.run(t, func() *loop { return newLoop(9, 0) })
	forecastCases{"it can be either of two": {banAll, "", 0}}.run(t, func() *loop { return newLoop(9, 9) })
}

// In each case, no node has reported the chain, and a has 90 of 117 by the spec.
func TestForecastFromStoredWeights(t *testing.T) {
	store := func(weights ...uint64) func(*loop) {
		return func(l *loop) {
			for i, weight := range weights {
				l.Validators[i].LastWeight = weight
			}
		}
	}

	forecastCases{
		"there are none":           {noChange, "a", 3},
		"they agree with the spec": {store(80, 9, 9, 9), "a", 3},
		"they differ from it":      {store(9, 9, 9, 9), "", 0},
	}.run(t, func() *loop {
		l := newLoop(90, 9, 9, 9)
		l.Chain = nil
		return l
	})
}

// Rewards make a critical when the epoch ends, for which alone no block comes. While something else is on its way,
// blocks do come, and no validator gets a budget of its own.
func TestChangesThatAreWorthWaitingFor(t *testing.T) {
	for name, tt := range map[string]struct {
		change     func(*loop)
		isChanging bool
	}{
		"nothing":                     {noChange, false},
		"an edit of the spec":         {func(l *loop) { l.setStake("g", 10) }, true},
		"a deposit":                   {func(l *loop) { l.pool("g").PendingStake = 1 }, true},
		"a withdrawal":                {func(l *loop) { l.pool("g").ExitingStake = 1 }, true},
		"both":                        {func(l *loop) { l.pool("g").PendingStake, l.pool("g").ExitingStake = 1, 1 }, true},
		"an unconfirmed change":       {func(l *loop) { l.pool("g").Unconfirmed = true }, true},
		"a weight of the next height": {func(l *loop) { l.pool("g").NextStake = 10 }, true},
		"a validator that enters":     {func(l *loop) { l.pool("g").EffectiveStake, l.pool("g").NextStake = 0, 0 }, true},
		"a jail term":                 {func(l *loop) { jailLast(l.State) }, true},
		"one that still votes":        {func(l *loop) { l.pool("g").State, l.pool("g").Kept = message.ValidatorJailed, true }, true},
		"one without end": {func(l *loop) {
			jailLast(l.State)
			l.pool("g").OwnStake = 0
		}, false},
		"a ban": {(*loop).banLast, false},
		"an edit for a banned validator": {func(l *loop) {
			l.banLast()
			l.setStake("g", 10)
		}, false},
	} {
		l := sevenValidators()
		l.pool("a").OwnStake = 90
		tt.change(l)

		if b := l.step().Budget; slices.Contains(b.Critical, "a") == tt.isChanging {
			t.Errorf("%s: the budget is %+v", name, b)
		}
	}
}

// In each case, a has most of the stake until a change takes effect. It counts as critical once no block is expected.
func TestChainIsIdleAfterThirtySecondsWithoutABlock(t *testing.T) {
	for name, tt := range map[string]struct {
		hasStaking bool
		midway     func(*loop)
		isIdle     bool
	}{
		"no block comes":                  {false, noChange, true},
		"a block comes":                   {false, func(l *loop) { l.Chain.Set.Height++ }, false},
		"the quorum is offline":           {false, func(l *loop) { takeDown(l.node("a")) }, false},
		"one is offline":                  {false, func(l *loop) { takeDown(l.node("d")) }, true},
		"no block comes, with staking":    {true, noChange, true},
		"one is offline, and may be back": {true, func(l *loop) { takeDown(l.node("d")) }, false},
	} {
		l := newLoop(90, 9, 9, 9)
		l.setStake("a", 9)
		l.pool("a").ConfiguredStake, l.pool("a").ExitingStake = 9, 81
		if !tt.hasStaking {
			l.Chain.Staking = nil
			l.Chain.Set.Validators[0].Stake = 9
		}
		isIdle := func(a converge.Actions) bool { return slices.Contains(a.Budget.Critical, "a") }

		l.step()
		tt.midway(l)
		if a := l.stepAfter(30*time.Second - 1); isIdle(a) || !a.Recheck {
			t.Errorf("%s: before the time is up, got %+v and %+v", name, a, a.Budget)
		}
		if a := l.stepAfter(1); isIdle(a) != tt.isIdle || a.Recheck == tt.isIdle {
			t.Errorf("%s: got %+v and %+v", name, a, a.Budget)
		}
	}
}

func TestWithoutStakingAllWeightsCanChangeAtTheNextHeight(t *testing.T) {
	l := newLoop(90, 10, 10, 10)
	l.Chain.Staking = nil
	for i := range l.Chain.Set.Validators {
		l.Chain.Set.Validators[i].EffectiveStake = 9
	}

	if b := l.step().Budget; len(b.Critical) > 0 || b.MaxUnavailable != 0 {
		t.Errorf("the budget is %+v, want no eviction until the weights have changed", b)
	}
}
