package converge_test

import (
	"testing"

	"github.com/posnet/posnet/internal/control/converge"
)

func TestEachCauseBlocksOnce(t *testing.T) {
	fail := func(v *converge.Validator, message string) {
		v.Applied, v.Pod = true, converge.PodCurrent
		v.Online, v.PodReady, v.PodRunning = false, false, false
		v.Failure.Message = message
	}

	for name, tt := range map[string]struct {
		change func(*converge.State)
		want   int
	}{
		"one message contains another": {want: 2, change: func(s *converge.State) {
			fail(&s.Validators[0], "no image v10")
			fail(&s.Validators[1], "no image v1")
		}},
		"a common cause": {want: 1, change: func(s *converge.State) {
			fail(&s.Validators[0], "no quota")
			fail(&s.Validators[1], "no quota")
		}},
		"a failed rollout": {want: 1, change: func(s *converge.State) {
			outdate(s)
			fail(&s.Validators[0], "no image")
		}},
		"a refused restart": {want: 1, change: func(s *converge.State) {
			v := &s.Validators[0]
			v.Applied, v.Pod, v.VolumeLoss = false, converge.PodOld, "no claim"
		}},
		"a refused hibernation": {want: 1, change: func(s *converge.State) {
			s.Spec.Hibernate, s.Validators[0].VolumeLoss = true, "no claim"
		}},
		"a paused hibernation": {want: 1, change: func(s *converge.State) {
			s.Spec.Paused, s.Spec.Hibernate, s.Validators[0].VolumeLoss = true, true, "no claim"
		}},
	} {
		s := healthyState(9, 9, 9, 9)
		tt.change(s)

		if got := converge.Step(*s, &converge.Memory{}, converge.Policy{}).Blockers; len(got) != tt.want {
			t.Errorf("%s: got %q, want %d blockers", name, got, tt.want)
		}
	}
}
