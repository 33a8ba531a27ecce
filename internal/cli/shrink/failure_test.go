package shrink

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// idleFailure returns the status of a test that has ended in a pause of 5 s, with a quorum and no block to build.
func idleFailure(t *testing.T) *v1alpha1.PosTestStatus {
	s := parse[v1alpha1.PosTestStatus](t, `
		  checks: [{name: until, description: blocks > 2, result: Violated, evidence: "alice has 2 blocks", zeroInputs: lag}],
		  nodes: [{name: alice, stake: 67, responds: true, step: idle}, {name: bob, stake: 33, step: propose}],
		  steps: [{maxBlockTime: 1m}, {maxBlockTime: 5s}],
		  timeline: [{totalStake: 100}, {connectedStake: 67, totalStake: 100}]`)
	setPause(s, 5*time.Second)

	return s
}

func setPause(s *v1alpha1.PosTestStatus, pause time.Duration) {
	blockTime := time.Unix(1000, 0)
	s.Network = &v1alpha1.TestedNetwork{BlockTime: metav1.NewMicroTime(blockTime), Time: metav1.NewMicroTime(blockTime.Add(pause))}
}

func TestWhatMakesAnotherFailure(t *testing.T) {
	type status = v1alpha1.PosTestStatus

	for name, tt := range map[string]struct {
		change func(*status)
		isSame bool
	}{
		"another step":                   {func(s *status) { s.Checks[0].Step = "b" }, true},
		"another node, number or plural": {func(s *status) { s.Checks[0].Evidence = "bob, alice: has 1 block" }, true},
		"details in parentheses":         {func(s *status) { s.Checks[0].Evidence += " (stop: bob)" }, true},
		"a further clause":               {func(s *status) { s.Checks[0].Evidence += "; it is slow" }, true},
		"other words":                    {func(s *status) { s.Checks[0].Evidence = "alice has 2 peers" }, false},
		"another check":                  {func(s *status) { s.Checks[0].Name = "after" }, false},
		"another expression":             {func(s *status) { s.Checks[0].Description = "blocks > 3" }, false},
		"other inputs that are zero":     {func(s *status) { s.Checks[0].ZeroInputs = "blocks" }, false},
		"no violation":                   {func(s *status) { s.Checks[0].Result = v1alpha1.CheckHeld }, false},
		"no quorum at the end":           {func(s *status) { s.Timeline[1].ConnectedStake = 66 }, false},
		"no timeline":                    {func(s *status) { s.Timeline = nil }, true},
		"a validator that is not idle":   {func(s *status) { s.Nodes[1].Responds = true }, false},
		"a full node that is not idle":   {func(s *status) { s.Nodes[1].Responds, s.Nodes[1].Stake = true, 0 }, true},
		"an earlier, longer pause":       {func(s *status) { setPause(s, 4*time.Second) }, false},
		"no step":                        {func(s *status) { s.Steps = nil }, false},
	} {
		changed := idleFailure(t)
		tt.change(changed)

		if got, original := failureOf(changed), failureOf(idleFailure(t)); (got == original) != tt.isSame {
			t.Errorf("%s: %+v became %+v", name, original, got)
		}
	}
}

func TestChainIsIdleAfterASecond(t *testing.T) {
	for pause, want := range map[time.Duration]bool{999 * time.Millisecond: false, time.Second: true} {
		s := idleFailure(t)
		s.Steps[1].MaxBlockTime.Duration = pause
		setPause(s, pause)

		if got := failureOf(s).isIdle; got != want {
			t.Errorf("after %v, idle is %v", pause, got)
		}
	}
}
