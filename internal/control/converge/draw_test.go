package converge_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/node/rpc/message"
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

// The nodes may make no blocks for new validators, and the rollout may be what repairs them.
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
	for _, otherCounts := range []bool{false, true} {
		s := grownState(2)
		s.Desired = s.Desired[1:]
		s.Validators[0].Stake, s.Validators[0].IsLeaving = 0, true
		s.Validators[1].CountsForQuorum = otherCounts

		a := converge.Step(*s, &converge.Memory{}, converge.Cluster)
		waits := strings.Contains(strings.Join(a.Progress, "; "), "once the new validators can propose")
		if (len(a.Records) > 0) != otherCounts || waits == otherCounts {
			t.Errorf("other founder online: %v: %+v", otherCounts, a)
		}
	}
}

// A jailed validator can return at any time. If all others are new, it is then alone in the draw.
func TestJailedValidatorMayBecomeTheOnlyProposer(t *testing.T) {
	for height, want := range map[uint64]int{15: 0, 16: 1} {
		s := grownState(0)
		s.Chain.Set.Height = height
		jailLast(s)

		if b := converge.Step(*s, &converge.Memory{}, converge.Cluster).Budget; b.MaxUnavailable != want {
			t.Errorf("at height %d: got %+v, want %d unavailable", height, b, want)
		}
	}
}

func TestLastProposerWaitsIfTheChainMustNotPause(t *testing.T) {
	l := &loop{State: grownState(1), policy: converge.Cluster}
	*l.Spec.Disruption.AllowQuorumLoss = false
	l.node("a").Applied, l.node("a").Pod = false, converge.PodOld

	outcome{progress: "Waiting until the new validators can propose"}.check(t, l.step())
	outcome{blocker: "the new validators cannot propose yet, and no block comes: restarting a"}.check(t, l.stepAfter(time.Minute))
}

func TestFullNodeIsNoProposer(t *testing.T) {
	l := newLoop(9, 9, 9, 9, 0)
	for i := range l.Chain.Set.Validators {
		l.Chain.Set.Validators[i].DrawFrom = 16
	}
	l.node("a").Applied, l.node("a").Pod = false, converge.PodOld
	l.node("e").IsStranded = true
	takeDown(l.node("e"))

	outcome{release: "a"}.check(t, l.step())
}

func TestLastProposerCanChangeItsStake(t *testing.T) {
	l := &loop{State: grownState(2), policy: converge.Cluster}
	l.node("b").CountsForQuorum = false
	l.setStake("a", 10)

	outcome{records: "a 10"}.check(t, l.step())
}

// The banned a stays in the set, because b does not sign. With the signatures of c, it would leave before c may propose.
func TestJoinKeepsABannedProposer(t *testing.T) {
	l := newLoop(50, 1, 50)
	l.Chain.Set.Validators = l.Chain.Set.Validators[:2]
	l.Chain.Staking.Validators = l.Chain.Staking.Validators[:2]
	l.pool("a").State, l.pool("a").BannedAt = message.ValidatorBanned, 1

	l.node("b").CountsForQuorum = false
	if records := l.step().Records; len(records) > 0 {
		t.Errorf("%v can leave only b in the draw", records)
	}

	l.node("b").CountsForQuorum = true
	outcome{records: "c 50"}.check(t, l.step())
}
