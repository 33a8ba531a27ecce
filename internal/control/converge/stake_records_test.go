package converge_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// pendingRaise returns four validators, of which the spec raises a from 9 to 10.
func pendingRaise() *loop {
	l := fourValidators()
	l.setStake("a", 10)

	return l
}

func (l *loop) reject(name string, from, to uint64) {
	l.Submissions.Rejected = append(l.Submissions.Rejected, stakeplan.Rejection{StakeChange: l.record(name, from, to), Reason: "no funds"})
}

func TestRecordsForARaise(t *testing.T) {
	stepCases{
		"it is submitted":                {noChange, outcome{records: "a 10", progress: "the stake of a changes from 9 to 10"}},
		"a pause only reports it":        {func(l *loop) { l.Spec.Paused = true }, outcome{progress: "the stake of a changes"}},
		"a hibernation puts it off":      {func(l *loop) { l.Spec.Hibernate = true }, outcome{stop: "a b c d"}},
		"the chain is unknown":           {func(l *loop) { l.Chain = nil }, outcome{}},
		"with staking, one at a time":    {func(l *loop) { l.setStake("b", 10) }, outcome{records: "a 10"}},
		"changes of settings come first": {func(l *loop) { l.Desired[1].CommissionPercent = 5 }, outcome{records: "b 9, a 10"}},
		"without staking, all at once": {func(l *loop) {
			l.Chain.Staking = nil
			l.setStake("b", 10)
		}, outcome{records: "a 10, b 10"}},
		"the authority is lost": {
			func(l *loop) { l.HasAuthority = false },
			outcome{blocker: conditions.ReasonAuthorityLost + ": the stake of a changes from 9 to 10: blocked"},
		},
		"it cannot be submitted": {
			func(l *loop) { l.SubmitError = "no route" },
			outcome{records: "a 10", blocker: conditions.ReasonStakeChangeFailed + ": no route"},
		},
		"the quorum is offline, which is the cause": {func(l *loop) {
			l.SubmitError = "no route"
			takeDown(l.node("c"))
			takeDown(l.node("d"))
		}, outcome{progress: "blocked until a quorum is online"}},
	}.run(t, pendingRaise)
}

func TestStakeChangesAreWithheldWithoutTheBudget(t *testing.T) {
	l := pendingRaise()
	l.Desired[1].CommissionPercent = 5

	a := l.step()
	a.WithholdStakeChanges()
	outcome{records: "b 9"}.check(t, a)
}

// In each case, the chain has rejected the raise of a before the previous step.
func TestRejectedRecord(t *testing.T) {
	const blocker = conditions.ReasonStakeChangeRejected + ": the chain rejected the stake change of a: no funds"

	stepCases{
		"it is tried again":       {noChange, outcome{records: "a 10", blocker: blocker}},
		"it is rejected again":    {func(l *loop) { l.reject("a", 9, 10) }, outcome{records: "a 10", blocker: blocker}},
		"other changes are first": {func(l *loop) { l.setStake("b", 10) }, outcome{records: "b 10", blocker: blocker}},
		"so is maintenance":       {func(l *loop) { l.pool("b").Maintenance = true }, outcome{records: "b 9", blocker: blocker}},
		"an edit ends it":         {func(l *loop) { l.setStake("a", 11) }, outcome{records: "a 11"}},
		"a revert ends it":        {func(l *loop) { l.setStake("a", 9) }, outcome{}},
		"another change is withheld": {func(l *loop) {
			l.setStake("b", 10)
			l.Submissions.Pending = []topology.StakeChange{l.record("c", 9, 10)}
		}, outcome{blocker: blocker}},
	}.run(t, func() *loop {
		l := pendingRaise()
		l.reject("a", 9, 10)
		l.Spec.Paused = true // so that no retry is on its way
		l.step()

		l.Spec.Paused = false
		l.Submissions.Rejected = nil
		return l
	})
}

func TestRejectedRecordsAreTriedOneAtATime(t *testing.T) {
	l := pendingRaise()
	l.setStake("b", 10)
	l.reject("a", 9, 10)
	l.reject("b", 9, 10)

	if a := l.step(); len(a.Records) != 1 || len(a.Blockers) != 2 {
		t.Errorf("got %+v, want one record and two blockers", a)
	}
}

// In each case, the raise of a was submitted, and the spec then raises b, too.
func TestChangeWaitsForAnEarlierOne(t *testing.T) {
	revert := func(l *loop) { l.setStake("a", 9) }

	for name, tt := range map[string]struct {
		change  func(*loop)
		elapsed time.Duration
		want    string
	}{
		"the earlier one is repeated":  {noChange, 0, "a 10"},
		"it is on the chain":           {func(l *loop) { l.pool("a").ConfiguredStake = 10 }, 0, "b 10"},
		"it may come despite a revert": {revert, 10 * time.Second, ""},
		"no poll has shown it":         {revert, 11 * time.Second, "b 10"},
		"it is pending": {func(l *loop) {
			revert(l)
			l.Submissions.Pending = []topology.StakeChange{l.record("a", 9, 10)}
		}, 11 * time.Second, ""},
		"a change of settings does not wait": {func(l *loop) {
			revert(l)
			l.Desired[2].CommissionPercent = 5
		}, 0, "c 9"},
	} {
		t.Run(name, func(t *testing.T) {
			l := pendingRaise()
			l.step()

			l.setStake("b", 10)
			tt.change(l)
			outcome{records: tt.want}.check(t, l.stepAfter(tt.elapsed))
		})
	}
}

// In each case, the spec removes a, the only validator that votes.
func TestStakeChangeBlocksUnlessWaitingHelps(t *testing.T) {
	const cause = "a leaves with its stake of 9: blocked, because all other validators are jailed or banned"
	blocked := outcome{blocker: conditions.ReasonStakeChangeBlocked + ": " + cause}

	stepCases{
		"b returns from jail":      {noChange, outcome{progress: cause}},
		"b is slashed to zero":     {func(l *loop) { l.pool("b").OwnStake = 0 }, blocked},
		"b is banned, and is down": {func(l *loop) { l.pool("b").BannedAt, l.node("b").CountsForQuorum = 1, false }, blocked},
		"no quorum vouches for that": {
			func(l *loop) { l.pool("b").BannedAt, l.node("a").CountsForQuorum = 1, false },
			outcome{progress: "blocked until a quorum is online"},
		},
	}.run(t, func() *loop {
		l := newLoop(9, 9)
		jailLast(l.State)
		l.setStake("a", 0)
		return l
	})
}

func TestRaiseOfOfflineValidatorWaitsForIt(t *testing.T) {
	l := fourValidators()
	l.setStake("d", 20)
	takeDown(l.node("d"))

	outcome{progress: "wait for validators to be online: d"}.check(t, l.step())
}

// In each case, e has left the spec, and the poll shows a chain without it.
func TestNodeIsRemovedWhenNothingCanBringItBack(t *testing.T) {
	leaving := outcome{progress: "e is leaving"}

	stepCases{
		"it has left": {noChange, outcome{remove: "e"}},
		"its old pod needs no turn": {
			func(l *loop) { l.node("e").Applied, l.node("e").Pod = false, converge.PodOld }, outcome{remove: "e"},
		},
		"it stays as a full node": {func(l *loop) { l.node("e").IsLeaving = false }, outcome{}},
		"the spec is invalid":     {func(l *loop) { l.IsFrozen = true }, outcome{hold: true}},
		"the chain is unknown":    {func(l *loop) { l.Chain = nil }, leaving},
		"the pool is unknown":     {func(l *loop) { l.Submissions.MayLackEarlier = true }, leaving},
		"its record is pending":   {func(l *loop) { l.Submissions.Pending = []topology.StakeChange{l.record("e", 0, 9)} }, leaving},
		"a quorum is online":      {func(l *loop) { l.node("a").CountsForQuorum = false }, outcome{remove: "e"}},
		"no quorum is online":     {func(l *loop) { l.node("a").CountsForQuorum, l.node("b").CountsForQuorum = false, false }, leaving},
		"no quorum keeps its blocks": {
			func(l *loop) { l.node("a").CountsForQuorum, l.node("b").VolumeLoss = false, "no claim" },
			outcome{blocker: "no claim", progress: "e is leaving"},
		},
	}.run(t, func() *loop {
		l := newLoop(9, 9, 9, 9, 0)
		l.setStake("e", 0)
		return l
	})
}

func TestLeavingIsReportedAfterTheRecord(t *testing.T) {
	l := newLoop(9, 9, 9, 9, 9)
	l.setStake("e", 0)
	isReported := func() bool { return slices.Contains(l.step().Progress, "e is leaving") }

	if isReported() {
		t.Error("e is leaving before its record is committed")
	}

	l.pool("e").ConfiguredStake, l.pool("e").NextStake = 0, 0 // it votes for one more height
	outcome{progress: "e is leaving"}.check(t, l.step())

	l.Spec.Hibernate = true
	if isReported() {
		t.Error("e is leaving while the chain hibernates")
	}
}

func TestRemovedNodeDoesNotCountForARestart(t *testing.T) {
	l := newLoop(9, 9, 9, 9, 0)
	l.setStake("e", 0)
	outdate(l.State)
	l.Validators[0], l.Validators[4] = l.Validators[4], l.Validators[0]

	a := l.step()
	outcome{release: "a", remove: "e", progress: "0 of 4"}.check(t, a)
	if a.Recheck {
		t.Error("another step is requested, although nothing waits")
	}
}

// The driver keeps its pod, so the network does not match its spec.
func TestPauseKeepsARemovalPending(t *testing.T) {
	l := newLoop(9, 9, 9, 9, 0)
	l.setStake("e", 0)
	outcome{remove: "e"}.check(t, l.step())

	l.Spec.Paused = true
	outcome{remove: "e", progress: "removing: e"}.check(t, l.step())
}

// In each case, a change has waited for a block for a minute.
func TestMiningIsAdvisedOnlyIfItHelps(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*loop)
		want   bool
	}{
		"a validator is leaving": {func(l *loop) { l.setStake("d", 0) }, true},
		"no edit waits":          {func(l *loop) { l.setStake("d", 1) }, false},
		"the quorum is offline": {func(l *loop) {
			l.setStake("d", 0)
			takeDown(l.node("a"))
			takeDown(l.node("b"))
		}, false},
		"with staking, the rule manual holds back the epoch": {func(l *loop) {
			l.setStake("d", 0)
			l.Chain.Staking = fourValidators().Chain.Staking
			l.pool("d").ConfiguredStake, l.pool("d").NextStake = 0, 0
		}, true},
	} {
		l := fourValidators()
		l.Chain.Staking = nil
		l.Chain.Set.Validators[3].Stake = 0
		l.setStake("d", 0)
		l.step()

		tt.change(l)
		l.Chain.Set.Validators[3].Stake = l.node("d").Stake
		if got := strings.Join(l.stepAfter(time.Minute).Progress, "; "); strings.Contains(got, "kubectl posnet mine") != tt.want {
			t.Errorf("%s: the status says %q", name, got)
		}
	}
}
