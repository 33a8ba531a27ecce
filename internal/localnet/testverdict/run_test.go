package testverdict

import (
	"errors"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

type failedStart struct{ isPortTaken bool }

func (failedStart) Error() string       { return "cannot start" }
func (e failedStart) IsPortTaken() bool { return e.isPortTaken }

func TestShouldRetry(t *testing.T) {
	taken := errors.Join(failedStart{isPortTaken: true})

	for name, tt := range map[string]struct {
		status  v1alpha1.PosTestStatus
		err     error
		attempt int
		want    bool
	}{
		"a port is taken":       {err: taken, attempt: 1, want: true},
		"for the second time":   {err: taken, attempt: 2, want: true},
		"for the third time":    {err: taken, attempt: 3},
		"there is a verdict":    {status: v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictFailed}, err: taken, attempt: 1},
		"a start fails":         {err: failedStart{}, attempt: 1},
		"something else fails":  {err: errors.New("disk full"), attempt: 1},
		"the attempt succeeded": {attempt: 1},
	} {
		if got := ShouldRetry(&tt.status, tt.err, tt.attempt); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestShutdownError(t *testing.T) {
	crash := errors.New("panic")

	for name, tt := range map[string]struct {
		status v1alpha1.PosTestStatus
		want   error
	}{
		"passed":     {v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictPassed}, crash},
		"error":      {v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictError}, crash},
		"no verdict": {v1alpha1.PosTestStatus{}, crash},
		"failed":     {v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictFailed}, nil},
	} {
		if got := ShutdownError(&tt.status, crash); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestIsNetworkReady(t *testing.T) {
	observe := func(ready metav1.ConditionStatus) *nettest.Observation {
		n := &v1alpha1.PosNetwork{}
		n.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: ready}}
		return &nettest.Observation{Network: n}
	}

	for name, tt := range map[string]struct {
		observation *nettest.Observation
		want        bool
	}{
		"ready":       {observe(metav1.ConditionTrue), true},
		"not ready":   {observe(metav1.ConditionFalse), false},
		"unknown":     {observe(metav1.ConditionUnknown), false},
		"interrupted": {nil, false},
	} {
		if got := IsNetworkReady(tt.observation); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestHasCrash(t *testing.T) {
	for crashes, want := range map[int]bool{0: false, 1: true} {
		if got := HasCrash(map[string]nettest.Process{"a": {}, "b": {Crashes: crashes}}); got != want {
			t.Errorf("%d crashes: got %v", crashes, got)
		}
	}
}

func TestCompareRounds(t *testing.T) {
	var empty, begun v1alpha1.PosTestStatus
	begun.Steps = make([]v1alpha1.TestStepStatus, 1)
	failed := v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictFailed}

	for name, tt := range map[string]struct {
		previous, next v1alpha1.PosTestStatus
		want           Overlap
	}{
		"the next round waits":        {begun, empty, Continues},
		"the next round begins":       {begun, begun, Ends},
		"the check fails":             {failed, empty, Overrules},
		"it fails as the next begins": {failed, begun, Overrules},
	} {
		if got := CompareRounds(&tt.previous, &tt.next); got != tt.want {
			t.Errorf("%s: got %d, want %d", name, got, tt.want)
		}
	}
}
