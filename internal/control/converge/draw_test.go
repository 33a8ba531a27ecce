package converge_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/converge"
)

// grownState returns a network of seven equal validators, of which only the first ones can propose.
func grownState(founders int) *converge.State {
	s := healthyState(9, 9, 9, 9, 9, 9, 9)
	for i := founders; i < len(s.Validators); i++ {
		s.Chain.Set.Validators[i].DrawFrom = 16
	}

	return s
}

func TestBudgetKeepsAProposer(t *testing.T) {
	for founders, want := range []int{2, 0, 1, 2} {
		b := converge.Step(*grownState(founders), &converge.Memory{}, converge.Cluster).Budget
		if b.MaxUnavailable != want || len(b.Critical) > 0 {
			t.Errorf("%d founders: got %+v, want %d unavailable", founders, b, want)
		}
	}
}

// Nodes of 0.2.0 make no blocks for new validators, and the rollout may be their upgrade.
func TestLastProposerRestartsIfNoBlockComes(t *testing.T) {
	s := grownState(1)
	outdate(s)

	var memory converge.Memory
	if a := converge.Step(*s, &memory, converge.Cluster); len(a.Release) > 0 || len(a.Blockers) > 0 {
		t.Fatalf("while blocks can come: %+v", a)
	}

	s.Time = s.Time.Add(time.Minute)
	s.PollTime = s.Time
	for i := 1; i < len(s.Validators); i++ {
		s.Validators[i].Applied, s.Validators[i].Pod = true, converge.PodCurrent
	}
	if a := converge.Step(*s, &memory, converge.Cluster); a.ChainPausedBy != "a" || a.Budget.MaxUnavailable == 0 {
		t.Errorf("after a minute without a block: %+v", a)
	}
}

func TestRemovalKeepsAProposer(t *testing.T) {
	for _, isOtherOnline := range []bool{false, true} {
		s := grownState(2)
		s.Desired = s.Desired[1:]
		s.Validators[0].Stake, s.Validators[0].IsLeaving = 0, true
		s.Validators[1].Online = isOtherOnline

		a := converge.Step(*s, &converge.Memory{}, converge.Cluster)
		waits := strings.Contains(strings.Join(a.Progress, "; "), "once the new validators can propose")
		if (len(a.Records) > 0) != isOtherOnline || waits == isOtherOnline {
			t.Errorf("other founder online: %v: %+v", isOtherOnline, a)
		}
	}
}
