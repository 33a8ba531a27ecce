package testcommand

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Whatever the clock of the runner shows, the result is the true one, except within the delay of the statuses.
func TestExposureIsTrueWithAnyClock(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		draw := func(name string, low, high int) time.Duration {
			return time.Duration(rapid.IntRange(low, high).Draw(t, name)) * time.Millisecond
		}
		local := func(d time.Duration) time.Time { return time.Unix(1e9, 0).Add(d) }
		skew, delay := draw("skew", -1e7, 1e7), draw("delay", 0, 300)
		stepStart, stepLength := draw("step start", 0, 4000), draw("step length", 0, 4000)
		start, length := draw("start", 0, 8000), draw("length", 0, 8000)

		var clock runnerClock
		for i, extra := range rapid.Permutation([]time.Duration{0, time.Second, time.Minute}).Draw(t, "delays") {
			at := time.Duration(i) * time.Hour
			clock.observe(local(at+skew), local(at+delay+extra))
		}

		steps := []v1alpha1.TestStep{{Name: "calm"}, {Name: "fault", Stop: []string{"a"}}}
		ran := []v1alpha1.TestStepStatus{{Name: "fault"}, {
			Name: "fault", StartTime: &metav1.MicroTime{Time: local(stepStart + skew)},
			Duration: metav1.Duration{Duration: stepLength},
		}}
		check := v1alpha1.TestCheck{Result: v1alpha1.CheckHeld}
		lifetime := period{clock.convert(local(start)), clock.convert(local(start + length))}
		activity{lifetime, map[string][]period{"b": {lifetime}}}.qualify(&check, steps, ran)

		overlap := min(start+length, stepStart+stepLength) - max(start, stepStart)
		needed := min(time.Second, stepLength/2)
		isHeld := check.Result == v1alpha1.CheckHeld
		if isHeld && (overlap < needed-delay || length < needed) || !isHeld && overlap >= needed+delay {
			t.Fatalf("%v under the fault: %+v", overlap, check)
		}
	})
}
