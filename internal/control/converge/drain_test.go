package converge_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/internal/control/converge"
)

func takeDown(v *converge.Validator) { v.Online, v.PodReady, v.PodRunning = false, false, false }

// In each case, a has been evicted from x, which has its volume.
func TestDrains(t *testing.T) {
	for name, tt := range map[string]struct {
		stakes                 []uint64
		hosts                  string
		mayPause, isLastDown   bool
		wantDrained, wantCause string
	}{
		"less than a third":    {stakes: []uint64{10, 10, 20, 30, 30}, hosts: "xxyzw", wantDrained: "b"},
		"the chain may pause":  {stakes: []uint64{20, 23, 27, 30}, hosts: "xxyz", mayPause: true, wantDrained: "b"},
		"it must not":          {stakes: []uint64{20, 23, 27, 30}, hosts: "xxyz", wantCause: "allowQuorumLoss"},
		"another host is down": {stakes: []uint64{20, 23, 27, 30}, hosts: "xxyz", mayPause: true, isLastDown: true, wantCause: "bring back d"},
		"the last copy":        {stakes: []uint64{20, 23}, hosts: "xx", mayPause: true, wantCause: "hibernate"},
	} {
		s := healthyState(tt.stakes...)
		s.Spec.Disruption.AllowQuorumLoss = &tt.mayPause
		for i, host := range tt.hosts {
			s.Validators[i].Host = string(host)
		}
		takeDown(&s.Validators[0])
		s.Validators[0].AwaitsHost = true
		if tt.isLastDown {
			takeDown(&s.Validators[len(s.Validators)-1])
		}

		a := converge.Step(*s, &converge.Memory{}, converge.Cluster)
		if strings.Join(a.Budget.Drained, " ") != tt.wantDrained || tt.wantDrained != "" && a.Budget.MaxUnavailable != 0 {
			t.Errorf("%s: the budget is %+v", name, a.Budget)
		}

		progress := strings.Join(a.Progress, "; ")
		if strings.Contains(progress, "node x waits for b") != (tt.wantCause != "") || !strings.Contains(progress, tt.wantCause) {
			t.Errorf("%s: the status says %q", name, progress)
		}
	}
}

func TestEvictionsLeaveACopy(t *testing.T) {
	for _, tt := range []struct {
		stakes       []uint64
		minAvailable int
	}{
		{[]uint64{5, 5, 5}, 2}, {[]uint64{5, 5}, 1}, {[]uint64{90, 1, 1}, 1}, {[]uint64{5, 0, 0}, 1},
	} {
		b := converge.Step(*healthyState(tt.stakes...), &converge.Memory{}, converge.Cluster).Budget
		if b.NonCritical != len(tt.stakes) || b.NonCritical-b.MaxUnavailable != tt.minAvailable || len(b.Critical) > 0 {
			t.Errorf("the stakes %v have the budget %+v", tt.stakes, b)
		}
	}
}

func TestLostHostIsNoFaultOfTheTemplate(t *testing.T) {
	for _, reason := range []string{conditions.ReasonNodeLost, conditions.ReasonUnschedulable} {
		s := healthyState(9, 9, 9, 9)
		outdate(s)

		v := &s.Validators[0]
		takeDown(v)
		v.Applied, v.Pod, v.AwaitsHost = true, converge.PodCurrent, reason == conditions.ReasonUnschedulable
		v.Failure = conditions.Issue{Reason: reason, Message: "x is away"}

		a := converge.Step(*s, &converge.Memory{}, converge.Cluster)
		if len(a.Blockers) != 1 || a.Blockers[0] != v.Failure || len(a.Release) > 0 {
			t.Errorf("the blockers are %v, and %v restart", a.Blockers, a.Release)
		}
	}
}
