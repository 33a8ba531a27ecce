package reset_test

import (
	"errors"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/internal/control/reset"
)

func TestStep(t *testing.T) {
	type change = func(*reset.Facts)
	prepare := func(f *reset.Facts) { f.IsPrepared, f.PreparedID = true, "next" }
	commit := func(f *reset.Facts) { f.Network.Status = f.Committed("next") }
	pause := func(f *reset.Facts) { f.Network.Spec.Paused = true }
	withdraw := func(f *reset.Facts) { f.Network.Spec.Reset = nil }
	recreate := func(f *reset.Facts) { f.Network.Status = v1alpha1.PosNetworkStatus{} }
	deleteAll := func(f *reset.Facts) { f.HasOldObjects = false }
	run := func(f *reset.Facts) { f.ChainID = "next" }
	complete := func(f *reset.Facts) { f.Network.Status.Reset.State = v1alpha1.ResetComplete }

	for name, tt := range map[string]struct {
		changes []change
		step    reset.Step
		state   v1alpha1.ResetState
	}{
		"a request":               {nil, reset.Prepare, v1alpha1.ResetWaiting},
		"none":                    {[]change{withdraw}, reset.None, ""},
		"for another chain":       {[]change{run}, reset.None, v1alpha1.ResetIgnored},
		"for an earlier one":      {[]change{func(f *reset.Facts) { f.Discarded = f.NextDiscarded() }, run}, reset.None, v1alpha1.ResetComplete},
		"before the first status": {[]change{recreate}, reset.None, v1alpha1.ResetComplete},
		"paused":                  {[]change{pause}, reset.Wait, v1alpha1.ResetWaiting},
		"not committed":           {[]change{prepare}, reset.Abandon, v1alpha1.ResetWaiting},
		"committed":               {[]change{prepare, commit}, reset.Delete, v1alpha1.ResetRunning},
		"then paused":             {[]change{prepare, commit, pause}, reset.Wait, v1alpha1.ResetRunning},
		"withdrawn too late":      {[]change{prepare, commit, withdraw}, reset.Delete, v1alpha1.ResetRunning},
		"all is deleted":          {[]change{prepare, commit, deleteAll}, reset.Install, v1alpha1.ResetRunning},
		"installed":               {[]change{commit, run}, reset.None, v1alpha1.ResetComplete},
		"the Secret is lost":      {[]change{commit}, reset.Prepare, v1alpha1.ResetWaiting},
		"the Secret is restored":  {[]change{commit, run, complete, prepare}, reset.Abandon, v1alpha1.ResetComplete},
		"that of another reset":   {[]change{prepare, commit, func(f *reset.Facts) { f.PreparedID = "x" }}, reset.Abandon, v1alpha1.ResetWaiting},
		"the chain is restored":   {[]change{commit, complete}, reset.None, v1alpha1.ResetComplete},
	} {
		f := reset.Facts{Network: &v1alpha1.PosNetwork{}, ChainID: "old", HasOldObjects: true}
		f.Network.Spec.Reset = &v1alpha1.Reset{NetworkID: "old"}
		f.Network.Status.NetworkID = "old"
		for _, apply := range tt.changes {
			apply(&f)
		}

		var state v1alpha1.ResetState
		if status := f.Status(); status != nil {
			state = status.State
		}
		if f.Step() != tt.step || state != tt.state {
			t.Errorf("%s: got step %d and state %q", name, f.Step(), state)
		}
	}
}

func TestDiscardedIsLimited(t *testing.T) {
	got := reset.Facts{ChainID: "newest", Discarded: make([]string, reset.MaxDiscarded)}.NextDiscarded()
	if len(got) != reset.MaxDiscarded || got[0] != "newest" {
		t.Errorf("got %q", got)
	}
}

func TestMustForce(t *testing.T) {
	for health, isLost := range map[hosts.Health]bool{hosts.Unknown: false, hosts.Ready: false, hosts.Silent: true, hosts.Gone: true} {
		for _, isStuck := range []bool{false, true} {
			p := hosts.Placement{Pod: hosts.Pod{IsScheduled: true, IsStuck: isStuck}, Host: hosts.Host{Health: health}}
			if got := reset.MustForce(p); got != (isLost || isStuck) {
				t.Errorf("%+v: got %t", p, got)
			}
		}
	}
}

func TestCheckSnapshots(t *testing.T) {
	now := time.Unix(1e9, 0)

	for name, tt := range map[string]struct {
		change func(*v1alpha1.PosSnapshot)
		reason string
	}{
		"open":            {func(*v1alpha1.PosSnapshot) {}, conditions.ReasonWaitingForSnapshot},
		"saved":           {func(s *v1alpha1.PosSnapshot) { s.Status.Hash = "x" }, ""},
		"another network": {func(s *v1alpha1.PosSnapshot) { s.Spec.Network = "beta" }, ""},
		"deleted":         {func(s *v1alpha1.PosSnapshot) { s.DeletionTimestamp = &s.CreationTimestamp }, ""},
		"overdue":         {func(s *v1alpha1.PosSnapshot) { s.CreationTimestamp.Time = now.Add(-time.Hour) }, conditions.ReasonResetBlocked},
		"stalled": {func(s *v1alpha1.PosSnapshot) {
			s.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue}}
		}, conditions.ReasonResetBlocked},
	} {
		s := v1alpha1.PosSnapshot{Spec: v1alpha1.PosSnapshotSpec{Network: "alpha"}}
		s.CreationTimestamp.Time = now
		tt.change(&s)

		if issue, _ := errors.AsType[conditions.Issue](reset.CheckSnapshots("alpha", []v1alpha1.PosSnapshot{s}, now)); issue.Reason != tt.reason {
			t.Errorf("%s: got %+v", name, issue)
		}
	}
}
