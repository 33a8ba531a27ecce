package preflight_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/internal/control/conditions"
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
		"the running image":          {beginTrial(true), 30},
		"an image that has started":  {started, 30},
		"a pod that has been denied": {rejected, 30},
	} {
		tt.trial.Begin(trialStart)
		got := firstSecond(func(now time.Time) bool {
			tt.trial.ObserveSilence("job", now)
			return tt.trial.HasEnded()
		})

		if _, err := tt.trial.Result(); got != tt.want || err == nil {
			t.Errorf("%s: ended after %d s, want %d; the obstacle is %v", name, got, tt.want, err)
		}
	}
}

// The texts are those in the sources of runc, crun and glibc.
func TestProgramThatCannotBeExecuted(t *testing.T) {
	for _, tt := range []struct {
		exitCode int32
		message  string
		hasRun   bool
	}{
		{255, "exec /node: exec format error\n", false},
		{255, "exec /node: no such file or directory\n", false},
		{1, "standard_init_linux.go:228: exec user process caused: exec format error", false},
		{1, "exec container process `/node`: Exec format error", false},
		{1, `{"msg":"exec container process (missing dynamic library?) ` + "`/node`" + `: No such file or directory","level":"error"}`, false},
		{127, "/node: error while loading shared libraries: libz.so.1: cannot open shared object file: No such file or directory", false},
		{1, "/node: /lib/x86_64-linux-gnu/libc.so.6: version `GLIBC_2.34' not found (required by /node)", false},
		{2, "flag provided but not defined: -version", true},
		{1, "open /etc/posnet/config.json: no such file or directory", true},
	} {
		pod := parse[corev1.Pod](t, "spec: {containers: [{name: node}]}, status: {containerStatuses: [{name: node}]}")
		pod.Status.ContainerStatuses[0].State.Terminated = &corev1.ContainerStateTerminated{ExitCode: tt.exitCode, Message: tt.message}

		trial := beginTrial(false)
		trial.ObservePod(pod, trialStart)
		if isOver, err := trial.Result(); isOver != tt.hasRun || (reasonOf(err) == conditions.ReasonCannotStart) == tt.hasRun {
			t.Errorf("%s: got %t and %v", tt.message, isOver, err)
		}
	}
}
