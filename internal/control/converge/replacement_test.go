package converge_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
)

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

// votingNetwork is a network whose validators a, b, c and so on all vote.
type votingNetwork struct{ v1alpha1.PosNetwork }

func newVotingNetwork(count int) *votingNetwork {
	n := &votingNetwork{}
	n.Status.Height = 10
	for i := range count {
		n.Status.ValidatorStatuses = append(n.Status.ValidatorStatuses, v1alpha1.ValidatorStatus{
			Name: string(rune('a' + i)), Stake: 1, EffectiveStake: 1, Online: true, Voting: true, Height: 10,
		})
	}

	return n
}

func (n *votingNetwork) node(name string) *v1alpha1.ValidatorStatus {
	return &n.Status.ValidatorStatuses[name[0]-'a']
}

// each changes the nodes with these names, one letter each.
func (n *votingNetwork) each(names string, change func(*v1alpha1.ValidatorStatus)) {
	for _, name := range names {
		change(n.node(string(name)))
	}
}

func (n *votingNetwork) replaceA() converge.Replacement {
	r, _ := converge.NewReplacement(&n.PosNetwork, "a")

	return r
}

func TestReplacementNeedsAKnownValidator(t *testing.T) {
	for name, want := range map[string]bool{"b": true, "c": false} {
		if r, ok := converge.NewReplacement(&newVotingNetwork(2).PosNetwork, name); ok != want || ok && r.Name() != name {
			t.Errorf("%s: got the plan for %q and %t", name, r.Name(), ok)
		}
	}
}

func TestReplacementIsRefusedIfItCannotHelp(t *testing.T) {
	stall := func(status metav1.ConditionStatus, reason string) func(*votingNetwork) {
		return func(n *votingNetwork) {
			stalled := metav1.Condition{Type: v1alpha1.ConditionStalled, Status: status, Reason: reason, Message: "the cause"}
			n.Status.Conditions = []metav1.Condition{stalled}
		}
	}
	jail := func(pool v1alpha1.ValidatorStaking) func(*votingNetwork) {
		pool.State = v1alpha1.ValidatorJailed
		return func(n *votingNetwork) { n.node("a").Staking = pool }
	}

	for name, tt := range map[string]struct {
		change func(*votingNetwork)
		want   string
	}{
		"a pause":                 {func(n *votingNetwork) { n.Spec.Paused = true }, "is paused or hibernated"},
		"a hibernation":           {func(n *votingNetwork) { n.Spec.Hibernate = true }, "is paused or hibernated"},
		"an outdated status":      {func(n *votingNetwork) { n.Generation++ }, "has not reported on the newest manifest"},
		"an invalid spec":         {stall(metav1.ConditionTrue, conditions.ReasonInvalidSpec), "a could not start again: the cause"},
		"an unsupported protocol": {stall(metav1.ConditionTrue, conditions.ReasonUnsupportedProtocol), "the cause"},
		"a lost genesis":          {stall(metav1.ConditionTrue, conditions.ReasonGenesisLost), "the cause"},
		"a stall that has ended":  {stall(metav1.ConditionFalse, conditions.ReasonInvalidSpec), ""},
		"a crash":                 {stall(metav1.ConditionTrue, conditions.ReasonCrashing), ""},
		"an empty pool in jail":   {jail(v1alpha1.ValidatorStaking{}), "slashed to zero"},
		"a pool with tokens":      {jail(v1alpha1.ValidatorStaking{OwnStake: 5, DelegatedStake: 5}), ""},
	} {
		n := newVotingNetwork(4)
		tt.change(n)

		got := ""
		if err := n.replaceA().Check(); err != nil {
			got = err.Error()
		}
		if !matches(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestRiskOfVotingTwice(t *testing.T) {
	type status = v1alpha1.ValidatorStatus
	isNew := func(v *status) { v.DrawFrom = 16 }
	lacksVoting := func(v *status) { v.Voting = false }

	for name, tt := range map[string]struct {
		change func(*votingNetwork)
		want   string
	}{
		"no stakes are known": {
			func(n *votingNetwork) { n.each("abcd", func(v *status) { v.EffectiveStake = 0 }) }, "no node has reported",
		},
		"all others are new":     {func(n *votingNetwork) { n.each("bcd", isNew) }, "are new, and cannot propose yet"},
		"another one can draw":   {func(n *votingNetwork) { n.each("cd", isNew) }, ""},
		"another one is leaving": {func(n *votingNetwork) { n.node("b").Stake = 0 }, "have 2 of 3 stake"},
		"all are leaving":        {func(n *votingNetwork) { n.each("abcd", func(v *status) { v.Stake = 0 }) }, ""},
		"it has no vote, and the others lack a quorum": {func(n *votingNetwork) {
			n.node("a").EffectiveStake = 0
			n.node("b").Voting = false
		}, ""},
		"it has no vote, and the others lack a proposer": {func(n *votingNetwork) {
			n.node("a").EffectiveStake = 0
			n.node("b").Voting = false
			n.each("cd", func(v *status) { v.DrawFrom, v.EffectiveStake = 16, 9 })
		}, ""},
		"the status omits who votes": {func(n *votingNetwork) { n.each("abcd", lacksVoting) }, "have 0 of 4 stake"},
	} {
		n := newVotingNetwork(4)
		tt.change(n)

		if got := n.replaceA().Risk(); !matches(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

// In each case, the status counts neither a nor b as voting.
func TestLateVoter(t *testing.T) {
	type status = v1alpha1.ValidatorStatus

	for name, tt := range map[string]struct {
		change func(b *status)
		want   string
	}{
		"it seems healthy": {func(*status) {}, "b"},
		"it votes again":   {func(b *status) { b.Voting = true }, ""},
		"it is offline":    {func(b *status) { b.Online = false }, ""},
		"it is absent":     {func(b *status) { b.Absence = "Silent" }, ""},
		"it has no stake":  {func(b *status) { b.EffectiveStake = 0 }, ""},
	} {
		n := newVotingNetwork(4)
		n.each("ab", func(v *status) { v.Voting = false })
		tt.change(n.node("b"))

		if got := n.replaceA().LateVoter(); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestReplacementLeavesACopy(t *testing.T) {
	for name, tt := range map[string]struct {
		other v1alpha1.ValidatorStatus
		want  bool
	}{
		"a full node has the head": {v1alpha1.ValidatorStatus{Online: true, Height: 10}, true},
		"it lacks a block":         {v1alpha1.ValidatorStatus{Online: true, Height: 9}, false},
		"it is offline":            {v1alpha1.ValidatorStatus{Height: 10}, false},
		"a voter lacks a block":    {v1alpha1.ValidatorStatus{Online: true, Voting: true, Height: 9}, true},
	} {
		n := newVotingNetwork(1)
		n.Status.ValidatorStatuses = append(n.Status.ValidatorStatuses, tt.other)

		if got := n.replaceA().LeavesCopy(); got != tt.want {
			t.Errorf("%s: got %t, want %t", name, got, tt.want)
		}
	}
}

func TestDeletionIsOverdueAfterThirtySeconds(t *testing.T) {
	deletion := metav1.Unix(1000, 0)

	for age, want := range map[time.Duration]bool{30 * time.Second: false, 31 * time.Second: true} {
		if got := converge.IsDeletionOverdue(&deletion, deletion.Add(age)); got != want {
			t.Errorf("after %v: got %t, want %t", age, got, want)
		}
	}

	if converge.IsDeletionOverdue(nil, deletion.Time) {
		t.Error("a pod that is not deleted is overdue")
	}
}

func TestRiskOfASecondProcess(t *testing.T) {
	type states = map[string]converge.HostState
	const alive, lost = converge.HostAlive, converge.HostLost

	for name, tt := range map[string]struct {
		lastHost, podHost string
		states            states
		hosts, want       string
	}{
		"it has never had a host":         {},
		"its host is alive":               {"x", "x", states{"x": alive}, "x", ""},
		"its host is lost":                {"x", "x", states{"x": lost}, "x", "host x does not respond, and a may still run"},
		"its pod waits for the process":   {"x", "x", nil, "x", ""},
		"no pod waits for it":             {"x", "", nil, "x", "a may still run and vote on host x, whose heartbeat cannot be read"},
		"it has left a host that lives":   {"x", "y", states{"x": alive}, "x y", ""},
		"it has left a host that is lost": {"x", "y", states{"x": lost, "y": alive}, "x y", "host x does not respond"},
		"its new host is lost":            {"x", "y", states{"x": alive, "y": lost}, "x y", "host y does not respond"},
	} {
		n := newVotingNetwork(4)
		n.node("a").Host = tt.lastHost
		r := n.replaceA()

		if got := strings.Join(r.Hosts(tt.podHost), " "); got != tt.hosts {
			t.Errorf("%s: the hosts are %q, want %q", name, got, tt.hosts)
		}
		if got := r.HostRisk(tt.podHost, tt.states); !matches(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
