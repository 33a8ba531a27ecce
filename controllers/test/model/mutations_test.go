package model

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/convergetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// budgetOfRanges calls a validator critical by the worst case of all weights that each one can have.
func budgetOfRanges(s converge.State, a *converge.Actions) {
	if a.Budget == nil || a.Budget.IsClosed || s.Chain == nil || s.Chain.Staking == nil {
		return
	}

	var set []converge.StakeRange
	var lowest uint64
	for _, v := range s.Validators {
		pool := s.Chain.Find(v.Key)
		r := converge.NewStakeRange(v.Name,
			pool.EffectiveStake, pool.NextStake, pool.OwnStake+pool.DelegatedStake, s.Chain.Weight(v.Key, v.Stake))
		set = append(set, r)
		lowest += r.Low
	}

	b := converge.Budget{FullNodes: a.Budget.FullNodes}
	for _, r := range set {
		if others := lowest - r.Low; r.High > 0 && !quorum.IsReached(others, others+r.High) {
			b.Critical = append(b.Critical, r.Name)
		} else if !slices.Contains(b.FullNodes, r.Name) {
			b.NonCritical++
		}
	}
	if len(b.Critical) > len(a.Budget.Critical) {
		a.Budget = &b
	}
}

func withoutDrawFrom(s *converge.State) {
	if s.Chain == nil {
		return
	}

	s.Chain = new(*s.Chain)
	s.Chain.Set.Validators = slices.Clone(s.Chain.Set.Validators)
	for i := range s.Chain.Set.Validators {
		s.Chain.Set.Validators[i].DrawFrom = 0
	}
}

func changeValidators(change func(*converge.Validator)) func(*converge.State) {
	return func(s *converge.State) {
		for i := range s.Validators {
			change(&s.Validators[i])
		}
	}
}

func withoutStalled(reason string) func(*v1alpha1.PosNetworkStatus) {
	return func(s *v1alpha1.PosNetworkStatus) {
		if c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionStalled); c.Reason == reason {
			c.Status = metav1.ConditionFalse
		}
	}
}

// Each mutation is a defect that an operator has had. No seed is chosen for it.
func TestModelFindsMutations(t *testing.T) {
	suitetest.FullOnly(t, "it needs hundreds of seeds")
	const maxSeeds uint64 = 2000

	t.Run("a reset lists snapshots from the cache", findCachedSnapshots)

	for name, tt := range map[string]struct {
		theme    convergetest.Theme // of the seeds that are searched, to save time
		mutation convergetest.Mutation
		want     []string // parts of the violation
	}{
		"new validators count as proposers": {
			convergetest.Stakes,
			convergetest.Mutation{State: withoutDrawFrom}, []string{"invariant 1"},
		},
		"a lost key does not prevent a restart": {
			convergetest.Mixed,
			convergetest.Mutation{
				State: func(s *converge.State) {
					for i := range s.Validators {
						if v := &s.Validators[i]; v.Pod == converge.PodOld && !s.Spec.Hibernate {
							v.CannotRestart = ""
						}
					}
				},
			},
			[]string{"invariant 2", "the restart of", "the last process with its key"},
		},
		"a lost key does not prevent an eviction": {
			convergetest.Evictions,
			convergetest.Mutation{Actions: func(_ converge.State, a *converge.Actions) {
				if a.Budget != nil {
					a.Budget.IsClosed = false
				}
			}},
			[]string{"invariant 2", "the eviction of", "the last process with its key"},
		},
		"uncertain stakes open the budgets": {
			convergetest.Evictions,
			convergetest.Mutation{Actions: budgetOfRanges},
			[]string{"invariant 1", "the eviction of"},
		},
		"nodes are offline until the first poll": {
			convergetest.Rollouts,
			convergetest.Mutation{State: func(s *converge.State) {
				if s.PollTime.IsZero() && !s.Jails {
					s.PollTime = s.Time
					for i := range s.Validators {
						s.Validators[i].Unknown, s.Validators[i].PodReady = false, false
					}
				}
			}},
			[]string{"invariant 1", "the restart of"},
		},
		"records follow one that the chain rejects": {
			convergetest.Stakes,
			convergetest.Mutation{Actions: func(s converge.State, a *converge.Actions) {
				if len(a.Records) > 0 && !s.Spec.Hibernate {
					raises := slices.DeleteFunc(s.Chain.Changes(s.Desired), func(c topology.StakeChange) bool {
						return c.Key == a.Records[len(a.Records)-1].Key || c.OldStake == 0 || c.Stake <= c.OldStake
					})
					a.Records = append(a.Records, raises...)
				}
			}},
			[]string{"invariant 3", "which was reverted"},
		},
		"a stuck pod gets a template that fails": {
			convergetest.Rollouts,
			convergetest.Mutation{State: changeValidators(func(v *converge.Validator) { v.IsReleased = v.IsReleased || v.FailureMayEnd })},
			[]string{"invariant 5", "missing-"},
		},
		"there is no pause between restarts": {
			convergetest.Rollouts,
			convergetest.Mutation{State: changeValidators(func(v *converge.Validator) { v.ReadyFor = time.Hour })},
			[]string{"invariant 5", "crashing-"},
		},
		"a deleted claim goes unnoticed": {
			convergetest.Mixed,
			convergetest.Mutation{State: changeValidators(func(v *converge.Validator) { v.VolumeLoss = "" })},
			[]string{"invariant 6", "the restart of"},
		},
		"StatefulSets follow the edits of others at once": {
			convergetest.Rollouts,
			convergetest.Mutation{Actions: func(s converge.State, a *converge.Actions) {
				for _, v := range s.Validators {
					a.Trial = append(a.Trial, v.Name)
				}
			}},
			[]string{"invariant 1", "the restart of"},
		},
		"a host is known only by its pod": {
			convergetest.LostHosts,
			convergetest.Mutation{Status: func(s *v1alpha1.PosNetworkStatus) {
				for i := range s.ValidatorStatuses {
					s.ValidatorStatuses[i].Host = ""
				}
			}},
			[]string{"invariant 7"},
		},
		"a status has no age": {
			convergetest.Rollouts,
			convergetest.Mutation{Status: func(s *v1alpha1.PosNetworkStatus) { s.LastHeartbeatTime = nil }},
			[]string{"invariant 4", "s old"},
		},
		"budgets judge single validators": {
			convergetest.Mixed,
			convergetest.Mutation{State: changeValidators(func(v *converge.Validator) { v.Placement.Volume = hosts.NoVolume })},
			[]string{"invariant 8"},
		},
		"each pod without a host means a drain": {
			convergetest.Evictions,
			convergetest.Mutation{State: changeValidators(func(v *converge.Validator) {
				if v.Placement.Pod.IsUnschedulable {
					v.Placement.Host.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnschedulable}}
				}
			})},
			[]string{"invariant 1", "the eviction of"},
		},
		"a rollout ignores cordons": {
			convergetest.Mixed,
			convergetest.Mutation{State: changeValidators(func(v *converge.Validator) { v.Placement.Host.Taints = nil })},
			[]string{"invariant 2", "cannot return"},
		},
		"a drain evicts pods that are not ready": {
			convergetest.Moves,
			convergetest.Mutation{Actions: func(_ converge.State, a *converge.Actions) {
				if a.Budget != nil {
					a.Budget.HoldsUnready = false
				}
			}},
			[]string{"invariant 10", "evicted with its volume"},
		},
		"no exit of a process is noticed": {
			convergetest.Moves,
			convergetest.Mutation{State: changeValidators(func(v *converge.Validator) { v.Placement.HasExited = false })},
			[]string{"NodeLost", "does not exist"},
		},
		"the next pod starts before the drainer has tried again": {
			convergetest.Moves,
			convergetest.Mutation{Actions: func(_ converge.State, a *converge.Actions) { a.DelayClaim = nil }},
			[]string{"invariant 8", "does not end"},
		},
		"a locked key is free once its claim is gone": {
			convergetest.Moves,
			convergetest.Mutation{Placement: func(p *hosts.Placement) { p.HasExited = p.HasExited || p.Volume == hosts.NoVolume }},
			[]string{"invariant 7", "while its process may run"},
		},
		"a move ignores old blocks": {
			convergetest.Moves,
			convergetest.Mutation{State: changeValidators(func(v *converge.Validator) {
				v.OldestBlock, v.ExecutedFrom, v.Backfill = 1, 1, nil
			})},
			[]string{"invariant 6", "within keepBlocks"},
		},
		"a long wait means a lost host": {
			convergetest.Mixed,
			convergetest.Mutation{State: changeValidators(func(v *converge.Validator) {
				if v.Failure.Reason == conditions.ReasonUnschedulable && !v.FailureMayEnd {
					v.Failure.Reason = conditions.ReasonNodeLost
				}
			})},
			[]string{"invariant 4", "no Node shows a loss"},
		},
		"blocked polls mean a halt": {
			convergetest.Mixed,
			convergetest.Mutation{Status: func(s *v1alpha1.PosNetworkStatus) {
				if c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionQuorumLost); c.Status == metav1.ConditionUnknown {
					c.Status = metav1.ConditionTrue
				}
			}},
			[]string{"invariant 4", "the chain has its quorum"},
		},
		"critical validators are evicted together": {
			convergetest.Mixed,
			convergetest.Mutation{Actions: func(s converge.State, a *converge.Actions) {
				if a.Budget != nil && len(s.Validators) == 2 && *s.Spec.Disruption.AllowQuorumLoss {
					a.Budget.MaxUnavailable = a.Budget.NonCritical
				}
			}},
			[]string{"invariant 6", "copies of the chain"},
		},
		"later validators are in no term": {
			convergetest.Stakes,
			convergetest.Mutation{LacksTerm: func(t corev1.PodAffinityTerm) bool { return t.LabelSelector.MatchLabels[v1alpha1.LabelRole] != "" }},
			[]string{"invariant 9", "is empty"},
		},
		"zones are in no term": {
			convergetest.Mixed,
			convergetest.Mutation{LacksTerm: func(t corev1.PodAffinityTerm) bool { return t.TopologyKey == corev1.LabelTopologyZone }},
			[]string{"invariant 9", "the zone"},
		},
		"the phase follows the spec": {
			convergetest.Mixed,
			convergetest.Mutation{Status: func(s *v1alpha1.PosNetworkStatus) {
				if strings.Contains(s.Conditions[0].Message, "stopping: ") {
					s.Phase = v1alpha1.PhaseHibernated
				}
			}},
			[]string{"invariant 4", "the phase is Hibernated"},
		},
		"a ban is progress": {
			convergetest.Stakes,
			convergetest.Mutation{Status: withoutStalled(v1alpha1.ConditionValidatorBanned)},
			[]string{"invariant 3", "neither ready nor stalled: ValidatorBanned"},
		},
		"a lost authority does not prevent a restart": {
			convergetest.Mixed,
			convergetest.Mutation{State: func(s *converge.State) { s.Jails = s.Jails && s.HasAuthority }},
			[]string{"invariant 2", "counts as an absence"},
		},
		"waiting for a node is a blocker": {
			convergetest.Mixed,
			convergetest.Mutation{Status: func(s *v1alpha1.PosNetworkStatus) {
				if strings.Contains(s.Conditions[0].Message, "; waiting for ") {
					meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionStalled).Status = metav1.ConditionTrue
				}
			}},
			[]string{"invariant 4", "waiting helps"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			for seed := range maxSeeds {
				if convergetest.ThemeOf(seed) != tt.theme {
					continue
				}

				v := convergetest.Run(convergetest.Options{Operator: modelOperator, Seed: seed, Mutation: tt.mutation})
				lacks := func(part string) bool { return !strings.Contains(strings.SplitN(v.Error(), "\n", 2)[0], part) }
				if v != nil && !slices.ContainsFunc(tt.want, lacks) {
					t.Logf("seed %d: %s", seed, v.Message)
					return
				}
			}
			t.Errorf("none of %d seeds finds the defect", maxSeeds)
		})
	}
}

// cachedSnapshots is a reader of the API server that lists snapshots from the cache.
type cachedSnapshots struct {
	client.Reader
	cache client.Reader
}

func (r cachedSnapshots) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if _, isOfSnapshots := list.(*v1alpha1.PosSnapshotList); isOfSnapshots {
		return r.cache.List(ctx, list, options...)
	}
	return r.Reader.List(ctx, list, options...)
}

// findCachedSnapshots searches only the lags, as TestEachKindCanLag does in the first tier.
func findCachedSnapshots(t *testing.T) {
	mutated := modelOperator
	mutated.Start = func(e convergetest.Environment) convergetest.Process {
		e.APIReader = cachedSnapshots{Reader: e.APIReader, cache: e.Client}
		return startModelProcess(e)
	}

	for _, scenario := range convergetest.OtherScenarios {
		o := convergetest.Options{Operator: mutated, Scenario: scenario}
		_, lags, _ := convergetest.Failures(o)

		for _, o.Failure = range lags {
			if v := convergetest.Run(o); v != nil && strings.Contains(v.Message, "before its snapshot is taken") {
				t.Logf("%s, with %v: %s", scenario.Name, o.Failure, v.Message)
				return
			}
		}
	}
	t.Error("no lag finds the defect")
}
