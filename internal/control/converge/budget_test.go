package converge_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/control/converge"
)

func TestBudget(t *testing.T) {
	for name, tt := range map[string]struct {
		stakes [][]uint64 // of each validator, over time
		want   converge.Budget
	}{
		"one":                     {[][]uint64{{5}}, converge.Budget{Critical: []string{"a"}}},
		"two":                     {[][]uint64{{5}, {5}}, converge.Budget{Critical: []string{"a", "b"}}},
		"three with a third each": {[][]uint64{{5}, {5}, {5}}, converge.Budget{Critical: []string{"a", "b", "c"}}},
		"four":                    {[][]uint64{{30}, {27}, {23}, {20}}, converge.Budget{NonCritical: 4, MaxUnavailable: 1}},
		"seven equal ones":        {[][]uint64{{1}, {1}, {1}, {1}, {1}, {1}, {1}}, converge.Budget{NonCritical: 7, MaxUnavailable: 2}},
		"one critical":            {[][]uint64{{100}, {50}, {10}, {10}, {10}}, converge.Budget{Critical: []string{"a"}, NonCritical: 4, MaxUnavailable: 1}},
		"all non-critical ones":   {[][]uint64{{100}, {1}, {1}}, converge.Budget{Critical: []string{"a"}, NonCritical: 2, MaxUnavailable: 2}},
		"an increasing stake":     {[][]uint64{{30, 60}, {27}, {23}, {20}}, converge.Budget{Critical: []string{"a"}, NonCritical: 3, MaxUnavailable: 1}},
		"a joining validator":     {[][]uint64{{30}, {27}, {23}, {0, 50}}, converge.Budget{Critical: []string{"a", "b", "d"}, NonCritical: 1, MaxUnavailable: 1}},
		"full nodes":              {[][]uint64{{30}, {0}, {27}, {23}, {20}, {0}}, converge.Budget{NonCritical: 4, FullNodes: []string{"b", "f"}, MaxUnavailable: 1}},
		"one with full nodes":     {[][]uint64{{5}, {0}}, converge.Budget{Critical: []string{"a"}, FullNodes: []string{"b"}}},
		"a full node joins":       {[][]uint64{{1}, {1}, {1}, {1}, {0, 1}}, converge.Budget{NonCritical: 5, MaxUnavailable: 1}},
		"a leaving validator":     {[][]uint64{{30}, {27}, {23}, {20}, {5, 0}}, converge.Budget{NonCritical: 5, MaxUnavailable: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			var ranges []converge.StakeRange
			for i, s := range tt.stakes {
				ranges = append(ranges, converge.NewStakeRange(string(rune('a'+i)), s...))
			}
			if got := converge.NewForecast(ranges).Budget(); fmt.Sprint(got) != fmt.Sprint(tt.want) {
				t.Errorf("got %+v, want %+v", got, tt.want)
			}
		})
	}
}

// The budget equals that of an exhaustive search.
func TestBudgetExhaustive(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var ranges []converge.StakeRange
		for i := range rapid.IntRange(1, 6).Draw(rt, "validators") {
			stakes := rapid.SliceOfN(rapid.Uint64Range(0, 12), 1, 3).Draw(rt, "stakes")
			ranges = append(ranges, converge.NewStakeRange(string(rune('a'+i)), stakes...))
		}
		var want converge.Budget
		for i, s := range ranges {
			switch {
			case s.High == 0:
				want.FullNodes = append(want.FullNodes, s.Name)
			case losesQuorum(ranges, 1<<i):
				want.Critical = append(want.Critical, s.Name)
			default:
				want.NonCritical++
			}
		}
		for k := 1; k <= want.NonCritical; k++ {
			if slices.ContainsFunc(nonCriticalSets(ranges, slices.Concat(want.Critical, want.FullNodes), k), func(offline int) bool { return losesQuorum(ranges, offline) }) {
				break
			}
			want.MaxUnavailable = k
		}
		if got := converge.NewForecast(ranges).Budget(); fmt.Sprint(got) != fmt.Sprint(want) {
			rt.Fatalf("of %+v: got %+v, want %+v", ranges, got, want)
		}
	})
}

// nonCriticalSets returns all sets of k non-critical validators, as bits.
func nonCriticalSets(ranges []converge.StakeRange, others []string, k int) []int {
	var out []int
	for set := range 1 << len(ranges) {
		n := 0
		for i, s := range ranges {
			if set>>i&1 == 0 {
				continue
			}
			n++
			if slices.Contains(others, s.Name) {
				n = len(ranges) + 1
			}
		}
		if n == k {
			out = append(out, set)
		}
	}
	return out
}

// losesQuorum reports whether the quorum is lost for some combination of stakes while the
// validators of a set are offline.
func losesQuorum(ranges []converge.StakeRange, offline int) bool {
	for combination := range 1 << len(ranges) {
		var online, total uint64
		for i, s := range ranges {
			stake := s.Low
			if combination>>i&1 == 1 {
				stake = s.High
			}
			total += stake
			if offline>>i&1 == 0 {
				online += stake
			}
		}
		if 3*online <= 2*total {
			return true
		}
	}
	return false
}

func TestBudgetOfNetwork(t *testing.T) {
	type budget = converge.Budget
	mayPause := func(l *loop) { *l.Spec.Disruption.AllowQuorumLoss = true }
	onlyA := []string{"a"}

	for name, tt := range map[string]struct {
		stakes []uint64
		change func(*loop)
		want   budget
	}{
		"a full node needs none": {
			[]uint64{9, 9, 9, 9, 0}, noChange, budget{NonCritical: 4, MaxUnavailable: 1, FullNodes: []string{"e"}},
		},
		"a full node that does not respond takes no eviction": {
			[]uint64{9, 9, 9, 9, 0}, func(l *loop) { l.node("e").CountsForQuorum = false },
			budget{NonCritical: 4, MaxUnavailable: 1, FullNodes: []string{"e"}},
		},
		"a banned validator is no full node": {[]uint64{9, 9, 9, 9, 9}, (*loop).banLast, budget{NonCritical: 5, MaxUnavailable: 1}},
		"nor is one that has left the chain": {
			[]uint64{9, 9, 9, 9, 0}, func(l *loop) { l.setStake("e", 0) }, budget{NonCritical: 5, MaxUnavailable: 1},
		},
		"nor is one that still votes": {
			[]uint64{9, 9, 9, 9, 9}, func(l *loop) { l.node("e").Stake = 0 }, budget{NonCritical: 5, MaxUnavailable: 1},
		},
		"a critical key without a node allows no eviction": {[]uint64{9, 9, 9, 9, 90}, (*loop).loseLastNode, budget{NonCritical: 5}},
		"a critical validator that does not respond takes no eviction": {
			[]uint64{90, 1, 1}, func(l *loop) { l.node("a").CountsForQuorum = false },
			budget{Critical: onlyA, NonCritical: 2, MaxUnavailable: 2},
		},
		"while it is down, another copy keeps running": {
			[]uint64{90, 1, 1}, func(l *loop) { takeDown(l.node("a")) }, budget{Critical: onlyA, NonCritical: 2, MaxUnavailable: 1},
		},
		"one that is critical only later can be down now": {
			[]uint64{9, 9, 9, 9, 9, 9, 9}, func(l *loop) { l.pool("a").OwnStake = 90 },
			budget{Critical: onlyA, NonCritical: 6, MaxUnavailable: 1},
		},
		"if the chain may pause, all take turns": {[]uint64{9, 9, 1}, mayPause, budget{NonCritical: 3, MaxUnavailable: 1}},
		"a single node waits for no other":       {[]uint64{9}, mayPause, budget{Critical: onlyA}},
		"a single validator takes turns with its full node": {
			[]uint64{9, 0}, mayPause, budget{NonCritical: 2, MaxUnavailable: 1, FullNodes: []string{"b"}, CoversFullNodes: true},
		},
	} {
		l := newLoop(tt.stakes...)
		tt.change(l)

		if got := *l.step().Budget; fmt.Sprint(got) != fmt.Sprint(tt.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
	}
}

func TestClosedBudget(t *testing.T) {
	for name, tt := range map[string]struct {
		change   func(*loop)
		isClosed bool
	}{
		"a pod has the last copy of its key": {func(l *loop) { l.node("a").CannotRestart = "no key" }, true},
		"that pod has ended": {
			func(l *loop) { l.node("a").CannotRestart, l.node("a").PodRunning = "no key", false }, false,
		},
		"a volume would end with its pod":  {func(l *loop) { l.node("a").VolumeLoss = "no claim" }, true},
		"no ready pod has reported stakes": {func(l *loop) { l.Chain = nil }, true},
		"they are still starting":          {func(l *loop) { l.Chain, l.IsStarting = nil, true }, false},
		"all are down": {func(l *loop) {
			l.Chain = nil
			for i := range l.Validators {
				takeDown(&l.Validators[i])
			}
		}, false},
	} {
		l := fourValidators()
		tt.change(l)

		if got := l.step().Budget.IsClosed; got != tt.isClosed {
			t.Errorf("%s: the budget is closed: %t, want %t", name, got, tt.isClosed)
		}
	}
}
