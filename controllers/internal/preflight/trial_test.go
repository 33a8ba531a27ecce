package preflight_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/internal/preflight"
)

var trialStart = time.Unix(1e9, 0)

func beginTrial(isGated bool) *preflight.Trial {
	trial := &preflight.Trial{IsGated: isGated}
	trial.Begin(trialStart)

	return trial
}

// firstSecond returns when a condition begins to hold, or -1 if it does not within an hour.
func firstSecond(holds func(now time.Time) bool) int {
	for second := range 3600 {
		if holds(trialStart.Add(time.Duration(second) * time.Second)) {
			return second
		}
	}
	return -1
}

func TestWhenAnAttemptIsDue(t *testing.T) {
	if !new(preflight.Trial).IsDue(trialStart) {
		t.Error("a trial without an attempt is not due")
	}

	admitted := beginTrial(true)
	admitted.ObservePod(&corev1.Pod{}, trialStart)
	rejected := beginTrial(true)
	rejected.ObserveRejection("job", "a webhook denied the request", trialStart)

	for name, tt := range map[string]struct {
		trial *preflight.Trial
		want  int
	}{
		"an abandoned admission":   {beginTrial(true), 60},
		"an image that may arrive": {beginTrial(false), -1},
		"an admitted pod":          {admitted, 60},
		"a rejected pod":           {rejected, 15},
	} {
		if got := firstSecond(tt.trial.IsDue); got != tt.want {
			t.Errorf("%s: due after %d s, want %d", name, got, tt.want)
		}
	}
}

func TestWhenSilenceEndsAnAttempt(t *testing.T) {
	started := beginTrial(false)
	started.ObservePod(parse[corev1.Pod](t, "spec: {containers: [{name: node}]}, status: {"+statusWith(running)+"}"), trialStart)
	rejected := beginTrial(false)
	rejected.ObserveRejection("job", "a webhook denied the request", trialStart)

	for name, tt := range map[string]struct {
		trial *preflight.Trial
		want  int
	}{
		"a new image":                {beginTrial(false), 300},
		"the running image":          {beginTrial(true), 10},
		"an image that has started":  {started, 10},
		"a pod that has been denied": {rejected, 10},
	} {
		tt.trial.Begin(trialStart)
		got := firstSecond(func(now time.Time) bool {
			tt.trial.ObserveSilence(now)
			return tt.trial.HasEnded()
		})

		if _, hasDoubt := tt.trial.Doubt(); got != tt.want || !hasDoubt {
			t.Errorf("%s: ended after %d s, want %d; with a warning: %v", name, got, tt.want, hasDoubt)
		}
	}
}

func TestNextOperatorRecallsOnlyTheRejectionOfItsJob(t *testing.T) {
	first := beginTrial(false)
	first.ObserveRejection("job", "a webhook denied the request", trialStart)
	_, rejection := first.Result()

	stalled := &v1alpha1.PosNetwork{}
	stalled.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionStalled, Reason: reasonOf(rejection), Message: rejection.Error()},
	}

	for name, tt := range map[string]struct {
		network   *v1alpha1.PosNetwork
		job, want string
	}{
		"its Job":     {stalled, "job", conditions.ReasonObjectRejected},
		"another Job": {stalled, "other", ""},
		"no status":   {&v1alpha1.PosNetwork{}, "job", ""},
	} {
		var next preflight.Trial
		next.Recall(tt.network, tt.job)

		if _, err := next.Result(); reasonOf(err) != tt.want {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
