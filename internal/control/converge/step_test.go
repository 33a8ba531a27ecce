package converge_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifests/stakeplan"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// healthyState returns a network with staking whose validators a, b, c and so on are online and up to date.
func healthyState(stakes ...uint64) *converge.State {
	now := time.Unix(1000, 0)
	s := &converge.State{
		Time: now, PollTime: now, HasAuthority: true, Spec: &v1alpha1.PosNetworkSpec{},
		Chain: &stakeplan.Chain{Staking: &message.Staking{}},
	}
	s.Spec.Disruption.AllowQuorumLoss = ptr.To(true)

	for i, stake := range stakes {
		name, key := string(rune('a'+i)), types.PublicKey{byte(i + 1)}
		s.Validators = append(s.Validators, converge.Validator{
			Name: name, Key: key, Stake: stake, Online: true, HasRun: true,
			Applied: true, Pod: converge.PodCurrent, PodRunning: true, PodReady: true,
		})
		if stake == 0 {
			continue
		}

		s.Desired = append(s.Desired, genesis.Validator{Name: name, Key: key, Stake: stake})
		s.Chain.Set.Validators = append(s.Chain.Set.Validators,
			message.Validator{Name: name, Key: key, Stake: stake, EffectiveStake: stake})
		s.Chain.Staking.Validators = append(s.Chain.Staking.Validators, message.StakingValidator{
			Name: name, Key: key, State: message.ValidatorActive,
			ConfiguredStake: stake, OwnStake: stake, EffectiveStake: stake, NextStake: stake,
		})
	}

	return s
}

func jailLast(s *converge.State) {
	last := len(s.Validators) - 1
	pool := &s.Chain.Staking.Validators[last]
	pool.State, pool.EffectiveStake, pool.NextStake = message.ValidatorJailed, 0, 0
	s.Chain.Set.Validators = s.Chain.Set.Validators[:last]
}

func outdate(s *converge.State) {
	for i := range s.Validators {
		s.Validators[i].Applied, s.Validators[i].Pod = false, converge.PodOld
	}
}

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
			stakes: seven, change: func(s *converge.State) { s.Validators[0].Online = false }, unavailable: 1,
		},
		"one is not ready, which Kubernetes counts": {
			stakes: seven, unavailable: 2,
			change: func(s *converge.State) { s.Validators[0].Online, s.Validators[0].PodReady = false, false },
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
	s.Postpone = func() string { return "waiting for its turn" }

	a := converge.Step(*s, &converge.Memory{}, converge.Cluster)
	if len(a.Release) > 0 || !a.Holds(s.Validators[0]) || !slices.Contains(a.Progress, "waiting for its turn") {
		t.Errorf("the actions are %+v", a)
	}
}

func TestReadyPodsThatNeverRespond(t *testing.T) {
	s := healthyState(9, 9, 9, 9)
	outdate(s)
	s.Validators[0].Online, s.Validators[1].Online = false, false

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

func TestReplacement(t *testing.T) {
	type status = v1alpha1.ValidatorStatus

	for name, tt := range map[string]struct {
		change        func(target, other *status)
		refusal, risk string
	}{
		"all vote":              {change: func(_, _ *status) {}},
		"another does not vote": {change: func(_, other *status) { other.Voting = false }, risk: "2 of 4 stake"},
		"a lost key": {
			change: func(v, _ *status) { v.CannotRestart = "no key" }, refusal: "start again: no key",
		},
		"a ban": {
			change: func(v, _ *status) { v.Staking.State = v1alpha1.ValidatorBanned }, refusal: "is a replica",
		},
		"a jail term": {
			change: func(v, _ *status) { v.Staking.State, v.Staking.OwnStake = v1alpha1.ValidatorJailed, 1 },
		},
	} {
		n := &v1alpha1.PosNetwork{}
		for _, validator := range []string{"a", "b", "c", "d"} {
			n.Status.ValidatorStatuses = append(n.Status.ValidatorStatuses,
				status{Name: validator, EffectiveStake: 1, Online: true, Voting: true})
		}
		tt.change(&n.Status.ValidatorStatuses[0], &n.Status.ValidatorStatuses[1])

		r, _ := converge.NewReplacement(n, "a")
		err := r.Check()
		if (err != nil) != (tt.refusal != "") || err != nil && !strings.Contains(err.Error(), tt.refusal) {
			t.Errorf("%s: the error is %v", name, err)
		}
		if risk := r.Risk(); (risk != "") != (tt.risk != "") || !strings.Contains(risk, tt.risk) {
			t.Errorf("%s: the risk is %q", name, risk)
		}

		later := n.DeepCopy()
		later.Status.ValidatorStatuses[0].Voting = false
		if r.IsDone(later) || !r.IsDone(n) {
			t.Errorf("%s: the replacement does not wait for a vote", name)
		}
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
			if strings.Contains(progress, `run "`+policy.Command+` mine 2"`) != (elapsed > 30*time.Second) {
				t.Errorf("after %v, the status says %q", elapsed, progress)
			}

			s.Time = s.Time.Add(5 * time.Second)
			s.PollTime = s.Time
		}
	}
}
