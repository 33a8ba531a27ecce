package converge_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
)

// The simulation finds budgets that allow too much. These must not allow too little.
func TestBudgets(t *testing.T) {
	seven := []uint64{9, 9, 9, 9, 9, 9, 9}

	for name, tt := range map[string]struct {
		stakes      []uint64
		change      func(*converge.State)
		critical    string
		unavailable int
	}{
		"seven validators": {stakes: seven, unavailable: 2},
		"a full node":      {stakes: []uint64{9, 9, 9, 9, 0}, unavailable: 1},
		"one is ready and does not vote": {
			stakes: seven, change: func(s *converge.State) { s.Validators[0].CountsForQuorum = false }, unavailable: 1,
		},
		"one is not ready, which Kubernetes counts": {
			stakes: seven, unavailable: 2,
			change: func(s *converge.State) { s.Validators[0].CountsForQuorum, s.Validators[0].PodReady = false, false },
		},
		"an invalid spec with a new validator": {
			stakes: []uint64{9, 9, 9, 9, 0}, unavailable: 1,
			change: func(s *converge.State) {
				s.IsFrozen = true
				s.Validators[4] = converge.Validator{Stake: 9, IsNew: true}
			},
		},
		"late polls":  {stakes: seven, change: func(s *converge.State) { s.Time = s.Time.Add(time.Hour) }, unavailable: 2},
		"a jail term": {stakes: []uint64{9, 9, 9, 9}, change: jailLast},
		"a jail term next to a critical validator": {
			stakes: []uint64{90, 9, 9, 9}, change: jailLast, critical: "a", unavailable: 3,
		},
		"equal raises wait for the epoch": {
			stakes: []uint64{9, 9, 9, 9}, unavailable: 1,
			change: func(s *converge.State) {
				for i := range s.Validators {
					s.Validators[i].Stake, s.Desired[i].Stake = 18, 18
					pool := &s.Chain.Staking.Validators[i]
					pool.ConfiguredStake, pool.PendingStake = 18, 9
				}
			},
		},
		"rewards, for which no block comes": {
			stakes: []uint64{100, 100, 100}, critical: "a b c",
			change: func(s *converge.State) { s.Chain.Staking.Validators[0].OwnStake++ },
		},
	} {
		s := healthyState(tt.stakes...)
		s.Spec.Disruption.AllowQuorumLoss = ptr.To(tt.critical == "") // otherwise, they have no budgets of their own
		if tt.change != nil {
			tt.change(s)
		}

		b := converge.Step(*s, &converge.Memory{}, converge.Cluster).Budget
		if strings.Join(b.Critical, " ") != tt.critical || b.MaxUnavailable != tt.unavailable || b.IsClosed ||
			s.IsFrozen && b.NonCritical != 4 {
			t.Errorf("%s: the budget is %+v", name, b)
		}
	}
}

func TestPoliciesDiffer(t *testing.T) {
	for name, change := range map[string]func(*converge.State){
		"a jail term": jailLast,
		"a stopped node": func(s *converge.State) {
			key := s.Validators[3].Key
			s.Validators[3] = converge.Validator{Name: "d", Key: key, Stake: 9, Applied: true, IsStopped: true}
		},
	} {
		s := healthyState(9, 9, 9, 9)
		outdate(s)
		s.Validators[3].Applied, s.Validators[3].Pod = true, converge.PodCurrent
		change(s)

		cluster := converge.Step(*s, &converge.Memory{}, converge.Cluster)
		if len(cluster.Release) > 0 || len(cluster.Blockers) > 0 || len(cluster.Progress) == 0 {
			t.Errorf("%s: a cluster does not wait: %+v", name, cluster)
		}
		if local := converge.Step(*s, &converge.Memory{}, converge.Local); !slices.Equal(local.Release, []string{"a"}) {
			t.Errorf("%s: a laptop waits: %+v", name, local)
		}
	}
}

func TestPostponedRestart(t *testing.T) {
	s := healthyState(9, 9, 9, 9)
	outdate(s)
	s.Postpone = func() (string, bool) { return "waiting for its turn", true }

	a := converge.Step(*s, &converge.Memory{}, converge.Cluster)
	if len(a.Release) > 0 || !a.Holds(s.Validators[0]) || !slices.Contains(a.Progress, "waiting for its turn") {
		t.Errorf("the actions are %+v", a)
	}
}

func TestReadyPodsThatNeverRespond(t *testing.T) {
	s := healthyState(9, 9, 9, 9)
	outdate(s)
	s.Validators[0].CountsForQuorum, s.Validators[1].CountsForQuorum = false, false

	var m converge.Memory
	if a := converge.Step(*s, &m, converge.Cluster); len(a.Release)+len(a.Blockers) > 0 {
		t.Errorf("at first, the actions are %+v", a)
	}

	s.Time = s.Time.Add(time.Hour)
	s.PollTime = s.Time
	a := converge.Step(*s, &m, converge.Cluster)
	if len(a.Release) > 0 || len(a.Blockers) != 1 || !strings.Contains(a.Blockers[0].Message, "spec.hibernate") {
		t.Errorf("after an hour, the actions are %+v", a)
	}
}

// A validator with a quorum of its own commits its removal alone.
func TestNodeLeavesWhenTheOthersHaveItsBlocks(t *testing.T) {
	s := healthyState(9, 9, 0)
	s.Validators[2].IsLeaving = true

	var memory converge.Memory
	for _, poll := range []struct {
		head, a, b uint64
		isRemoved  bool
	}{{11, 10, 10, false}, {11, 11, 10, false}, {20, 19, 11, true}} {
		s.Chain.Set.Height = poll.head + 1
		s.Validators[0].Height, s.Validators[1].Height, s.Validators[2].Height = poll.a, poll.b, poll.head

		if a := converge.Step(*s, &memory, converge.Cluster); (len(a.Remove) > 0) != poll.isRemoved || !poll.isRemoved && !a.Recheck {
			t.Errorf("%+v: got %+v", poll, a)
		}
	}
}

func TestHibernationDoesNotShortenTrial(t *testing.T) {
	for readyFor, wantHeld := range map[time.Duration]bool{59 * time.Second: true, time.Minute: false} {
		s := healthyState(9, 9, 9, 9)
		s.Spec.Hibernate, s.Spec.Disruption.MinReadySeconds = true, 60
		outdate(s)

		first := &s.Validators[0]
		first.Applied, first.IsReleased, first.Pod, first.ReadyFor = true, true, converge.PodCurrent, readyFor

		a := converge.Step(*s, &converge.Memory{}, converge.Policy{})
		if got := a.Holds(s.Validators[1]); got != wantHeld {
			t.Errorf("after %v, the next validator keeps its template: %t, want %t", readyFor, got, wantHeld)
		}
	}
}

func TestIdleChainIsExplained(t *testing.T) {
	for _, policy := range []converge.Policy{converge.Cluster, converge.Local} {
		s := healthyState(9, 9, 9, 9)
		s.Chain.Staking = nil
		s.Validators[3].Stake, s.Desired[3].Stake = 10, 10

		var memory converge.Memory
		for elapsed := time.Duration(0); elapsed < time.Minute; elapsed += 5 * time.Second {
			progress := strings.Join(converge.Step(*s, &memory, policy).Progress, "; ")
			if strings.Contains(progress, `run "`+policy.Command+` mine 2"`) != (elapsed >= 5*time.Second) {
				t.Errorf("after %v, the status says %q", elapsed, progress)
			}

			s.Time = s.Time.Add(5 * time.Second)
			s.PollTime = s.Time
		}
	}
}

func TestStepNeedsARecentPoll(t *testing.T) {
	stepCases{
		"there was no poll": {func(l *loop) { l.PollTime = time.Time{} }, outcome{hold: true}},
		"there is nothing to poll yet": {func(l *loop) {
			l.PollTime, l.Chain, l.IsStarting = time.Time{}, nil, true
			for i, v := range l.Validators {
				l.Validators[i] = converge.Validator{Name: v.Name, Stake: v.Stake, IsNew: true}
			}
		}, outcome{progress: "starting: a, b, c, d"}},
		"the poll is 15 s old": {func(l *loop) { l.Time = l.Time.Add(15 * time.Second) }, outcome{release: "a"}},
		"it is older":          {func(l *loop) { l.Time = l.Time.Add(16 * time.Second) }, outcome{progress: "waiting for a response of a"}},
	}.run(t, pendingRollout)
}

func TestInvalidSpecChangesNothing(t *testing.T) {
	l := pendingRollout()
	l.IsFrozen = true
	l.setStake("a", 10)

	outcome{hold: true}.check(t, l.step())
}

func TestNetworkWithoutNodesKeepsItsBudget(t *testing.T) {
	if b := newLoop().step().Budget; b != nil {
		t.Errorf("the budget is %+v", b)
	}
}

func TestStoppedNodes(t *testing.T) {
	stepCases{
		"it can start again": {noChange, outcome{stop: "b"}},
		"its key is lost":    {func(l *loop) { l.node("b").CannotRestart = "no key" }, outcome{}},
		"its claim is deleted": {
			func(l *loop) { l.node("b").VolumeLoss = "no claim" }, outcome{blocker: conditions.ReasonVolumeDeleted},
		},
	}.run(t, func() *loop {
		l := fourValidators()
		l.node("b").IsStopped = true
		return l
	})
}

func TestStartAndStopAreReported(t *testing.T) {
	for want, change := range map[string]func(*loop){
		"":                  noChange,
		"starting: b":       func(l *loop) { l.IsStarting = true },
		"stopping: a, c, d": func(l *loop) { l.Spec.Hibernate = true },
	} {
		l := fourValidators()
		takeDown(l.node("b"))
		l.node("b").Pod = converge.PodNone
		change(l)

		if a := l.step(); strings.Join(a.Progress, "; ") != want || a.Recheck || a.IsRollingOut {
			t.Errorf("got %+v, want only the progress %q", a, want)
		}
	}

	l := fourValidators()
	l.IsStarting = true
	if got := l.step().Progress; len(got) > 0 {
		t.Errorf("all are online, but the status says %q", got)
	}
}

func TestHibernates(t *testing.T) {
	const running, hibernated = v1alpha1.PhaseRunning, v1alpha1.PhaseHibernated
	type spec = v1alpha1.PosNetworkSpec

	for name, tt := range map[string]struct {
		spec                 spec
		before               v1alpha1.Phase
		stops, hasPods, want bool
	}{
		"the nodes are stopping":     {spec: spec{Hibernate: true}, before: running, stops: true, hasPods: true, want: true},
		"the hibernation is blocked": {spec: spec{Hibernate: true}, before: running, hasPods: true},
		"the network is paused":      {spec: spec{Hibernate: true, Paused: true}, before: running, stops: true, hasPods: true},
		"a test stops a node":        {before: running, stops: true, hasPods: true},
		"all pods have ended":        {spec: spec{Hibernate: true}, before: running, want: true},
		"it resumes, without a pod":  {before: hibernated, want: true},
		"it resumes, with a pod":     {before: hibernated, hasPods: true},
		"it has lost its pods":       {before: running},
	} {
		var a converge.Actions
		if tt.stops {
			a.Stop = []string{"a"}
		}

		if got := a.Hibernates(&tt.spec, tt.before, tt.hasPods); got != tt.want {
			t.Errorf("%s: got %t, want %t", name, got, tt.want)
		}
	}
}
