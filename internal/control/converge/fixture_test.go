package converge_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// healthyState returns a network with staking whose validators a, b, c and so on count, and are up to date.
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
			Name: name, Key: key, Stake: stake, CountsForQuorum: true, HasRun: true,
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

func takeDown(v *converge.Validator) {
	v.CountsForQuorum, v.PodReady, v.PodRunning = false, false, false
}

// crash makes the pod fail for a reason that does not end by itself.
func crash(v *converge.Validator) {
	takeDown(v)
	v.Failure = conditions.Issue{Reason: conditions.ReasonCrashing, Message: v.Name + " crashes"}
}

// update gives the validator a new pod with the desired template.
func update(v *converge.Validator) {
	v.Applied, v.Pod = true, converge.PodCurrent
	v.Instance += "+"
}

// loop runs steps on a state that a test changes between them.
type loop struct {
	*converge.State
	memory converge.Memory
	policy converge.Policy
}

// newLoop returns the operator's loop for a healthyState whose chain must not pause.
func newLoop(stakes ...uint64) *loop {
	l := &loop{State: healthyState(stakes...), policy: converge.Cluster}
	l.Spec.Disruption.AllowQuorumLoss = ptr.To(false)

	return l
}

func (l *loop) step() converge.Actions { return converge.Step(*l.State, &l.memory, l.policy) }

// stepAfter lets time pass, and takes a step with a new poll.
func (l *loop) stepAfter(d time.Duration) converge.Actions {
	l.Time = l.Time.Add(d)
	l.PollTime = l.Time

	return l.step()
}

func (l *loop) node(name string) *converge.Validator { return &l.Validators[name[0]-'a'] }

func (l *loop) pool(name string) *message.StakingValidator {
	return &l.Chain.Staking.Validators[name[0]-'a']
}

// setStake edits the spec. With 0, the validator leaves it.
func (l *loop) setStake(name string, stake uint64) {
	l.node(name).Stake = stake
	l.node(name).IsLeaving = stake == 0

	l.Desired = nil
	for _, v := range l.Validators {
		if v.Stake > 0 {
			l.Desired = append(l.Desired, genesis.Validator{Name: v.Name, Key: v.Key, Stake: v.Stake})
		}
	}
}

// banLast is like jailLast, for a ban.
func (l *loop) banLast() {
	jailLast(l.State)

	pool := &l.Chain.Staking.Validators[len(l.Validators)-1]
	pool.State, pool.BannedAt = message.ValidatorBanned, 1
}

// loseLastNode leaves the key of the last validator on the chain, and no authority that could remove it.
func (l *loop) loseLastNode() {
	l.Validators = l.Validators[:len(l.Validators)-1]
	l.Desired = l.Desired[:len(l.Desired)-1]
	l.HasAuthority = false
}

// record returns the stake record that changes the stake of a validator.
func (l *loop) record(name string, from, to uint64) topology.StakeChange {
	return topology.StakeChange{Name: name, Key: l.node(name).Key, OldStake: from, Stake: to}
}

// outcome is what a step must do. Names are separated by spaces. A field that is left out requires that nothing of
// its kind happens, except for progress.
type outcome struct {
	hold                  bool
	release, stop, remove string
	records               string // such as "a 9 excused, b 0": the validator, its stake, and whether it is in maintenance
	blocker               string // a part of "reason: message" of the only blocker
	progress              string // a part of the clauses
}

func (want outcome) check(t *testing.T, a converge.Actions) {
	t.Helper()

	var records, blockers []string
	for _, c := range a.Records {
		text := fmt.Sprintf("%s %d", c.Name, c.Stake)
		if c.Maintenance {
			text += " excused"
		}
		records = append(records, text)
	}
	for _, issue := range a.Blockers {
		blockers = append(blockers, issue.Reason+": "+issue.Message)
	}

	got := outcome{
		hold: a.Hold, release: strings.Join(a.Release, " "), stop: strings.Join(a.Stop, " "), remove: strings.Join(a.Remove, " "),
		records: strings.Join(records, ", "), blocker: strings.Join(blockers, "; "), progress: strings.Join(a.Progress, "; "),
	}
	if len(blockers) == 1 && matches(got.blocker, want.blocker) {
		got.blocker = want.blocker
	}
	if strings.Contains(got.progress, want.progress) {
		got.progress = want.progress
	}

	if got != want {
		t.Errorf("\n got %+v\nwant %+v", got, want)
	}
}

// matches reports whether a text contains a part. Only an empty text matches an empty part.
func matches(text, part string) bool {
	return strings.Contains(text, part) && (part != "" || text == "")
}

// stepCases are changes of a network, each with the outcome of the next step.
type stepCases map[string]struct {
	change func(*loop)
	want   outcome
}

// run checks each case with a new loop from setup.
func (cases stepCases) run(t *testing.T, setup func() *loop) {
	for name, tt := range cases {
		t.Run(name, func(t *testing.T) {
			l := setup()
			tt.change(l)
			tt.want.check(t, l.step())
		})
	}
}

func noChange(*loop) {}

func fourValidators() *loop { return newLoop(9, 9, 9, 9) }

func sevenValidators() *loop { return newLoop(9, 9, 9, 9, 9, 9, 9) }

// pendingRollout returns four validators that all have an earlier template. The first to restart is a.
func pendingRollout() *loop {
	l := fourValidators()
	outdate(l.State)

	return l
}
