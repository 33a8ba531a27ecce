package lifecycle

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
)

var faultTime = time.Unix(1_800_000_000, 0)

// holding returns a state in which faults of one minute have stopped a and b, and have disconnected c.
func holding() *FaultState {
	s := &FaultState{Held: []string{"a", "b"}}
	for _, fault := range []string{"stop a", "stop b", "disconnect c"} {
		s.Request(append(s.Requests, livefault.NewRequest(fault, faultTime, time.Minute)))
	}
	return s
}

func TestDriverStaysBusy(t *testing.T) {
	for name, tt := range map[string]struct {
		state          FaultState
		reported       int
		isSilent, want bool
	}{
		"all faults have ended":         {state: FaultState{IsBusy: true}},
		"a fault is reported":           {reported: 1, want: true},
		"a validator must start again":  {state: FaultState{Held: []string{"a"}}, want: true},
		"a silent node may have orders": {state: FaultState{IsBusy: true}, isSilent: true, want: true},
		"a silent node never had any":   {isSilent: true},
	} {
		tt.state.Observe(make([]v1alpha1.FaultStatus, tt.reported), tt.isSilent)
		if tt.state.IsBusy != tt.want {
			t.Errorf("%s: got %v", name, tt.state.IsBusy)
		}
	}
}

func TestAwaitsSilentNode(t *testing.T) {
	for name, tt := range map[string]struct {
		waited         time.Duration
		isSilent, want bool
	}{
		"all nodes respond": {0, false, false},
		"at the timeout":    {SilenceTimeout, true, true},
		"after it":          {SilenceTimeout + 1, true, false},
	} {
		s := holding()
		s.Observe(nil, tt.isSilent)
		if got := s.AwaitsSilentNode(tt.waited); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestStartDuringFaults(t *testing.T) {
	for name, tt := range map[string]struct {
		validator string
		after     time.Duration
		isAllowed bool
	}{
		"a fault stops it":       {"a", time.Second, false},
		"that fault has expired": {"a", time.Hour, true},
		"it has another fault":   {"c", time.Second, true},
	} {
		if err := holding().CheckStart(tt.validator, faultTime.Add(tt.after)); (err == nil) != tt.isAllowed {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestWithdraw(t *testing.T) {
	for name, tt := range map[string]struct {
		faults        livefault.Selection
		stoppedByUser string
		started       []string
		remaining     int
		isRefused     bool
	}{
		"all faults":                  {started: []string{"a", "b"}},
		"one stop":                    {faults: "stop b", started: []string{"b"}, remaining: 2},
		"another kind":                {faults: "disconnect c", remaining: 2},
		"the user has stopped a, too": {stoppedByUser: "a", started: []string{"b"}},
		"an unknown fault":            {faults: "stop c", remaining: 3, isRefused: true},
	} {
		s := holding()
		s.KeepStopped(tt.stoppedByUser)

		started, err := s.Withdraw(tt.faults, faultTime)
		if !slices.Equal(started, tt.started) || len(s.Requests) != tt.remaining || (err != nil) != tt.isRefused {
			t.Errorf("%s: it starts %q, and keeps %v: %v", name, started, s.Requests, err)
		}
	}
}

func TestNewChainHasNoFaults(t *testing.T) {
	s := holding()
	s.Forget()

	if len(s.Requests) > 0 || len(s.Held) > 0 || !s.IsBusy {
		t.Errorf("got %+v", s)
	}
}
