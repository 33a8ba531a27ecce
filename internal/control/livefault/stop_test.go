package livefault_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestPlanStops(t *testing.T) {
	const longest = 25 * time.Hour // with the skew of clocks

	for name, tt := range map[string]struct {
		fault           string
		left            time.Duration
		isPaused        bool
		requested, want string
	}{
		"it lasts":              {"stop d", 1, false, "d", "d"},
		"it has ended":          {"stop d", 0, false, "", ""},
		"the longest one":       {"stop d", longest, false, "d", "d"},
		"a longer one":          {"stop d", longest + 1, false, "d", ""},
		"the network is paused": {"stop d", time.Minute, true, "d", ""},
		"another fault":         {"withhold d", time.Minute, false, "", ""},
		"a stored wipe":         {"wipe d", time.Minute, false, "", ""},
		"an invalid fault":      {"stop", time.Minute, false, "", ""},
	} {
		n := newNetwork(1, 1, 1, 1)
		n.Spec.Paused = tt.isPaused
		requests := []livefault.Request{{Fault: tt.fault, Until: start.Add(tt.left)}}

		if got := strings.Join(n.Plan(requests, start).Stop, ","); got != tt.want {
			t.Errorf("%s: the plan stops %q, want %q", name, got, tt.want)
		}
		if got := strings.Join(livefault.Stopped(requests, start), ","); got != tt.requested {
			t.Errorf("%s: the request stops %q, want %q", name, got, tt.requested)
		}
	}
}

func TestStopIsConfirmed(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(nodes map[string]*message.Status)
		want   v1alpha1.FaultState
	}{
		"only the others respond": {func(map[string]*message.Status) {}, v1alpha1.FaultActive},
		"it still responds":       {func(nodes map[string]*message.Status) { nodes["d"] = &message.Status{StartedAt: 1} }, v1alpha1.FaultPending},
		"no node responds":        {func(nodes map[string]*message.Status) { clear(nodes) }, v1alpha1.FaultPending},
	} {
		p := newNetwork(1, 1, 1, 1).Plan([]livefault.Request{request("stop d")}, start)
		nodes := obey(p)
		tt.change(nodes)

		if got := p.Status(nodes, nil)[0]; got.State != tt.want {
			t.Errorf("%s: got %+v, want %s", name, got, tt.want)
		}
	}
}

func TestClearStartsValidators(t *testing.T) {
	requests := []livefault.Request{request("stop a,b"), request("stop b"), request("withhold c")}

	for name, tt := range map[string]struct {
		selection        livefault.Selection
		remaining        int
		started, refusal string
	}{
		"all faults":                   {"", 0, "a,b,b", ""},
		"a kind":                       {"stop", 1, "a,b,b", ""},
		"another fault still stops b":  {"stop a,b", 2, "a", ""},
		"a fault that stops no node":   {"withhold c", 2, "", ""},
		"a fault that was not ordered": {"stop a", 0, "", "has no fault"},
	} {
		remaining, started, err := tt.selection.Remove(requests, start)
		if len(remaining) != tt.remaining || strings.Join(started, ",") != tt.started || !matches(err, tt.refusal) {
			t.Errorf("%s: %v remain, %q start, error %v", name, remaining, started, err)
		}
	}
}

// A command succeeds only if the status confirms it.
func TestAwait(t *testing.T) {
	for name, tt := range map[string]struct {
		listed     string
		state      v1alpha1.FaultState
		add, clear string // the errors for "stop d"
	}{
		"active":        {"stop d", v1alpha1.FaultActive, "", "not confirmed"},
		"pending":       {"stop d", v1alpha1.FaultPending, "not confirmed", "not confirmed"},
		"rejected":      {"stop d", v1alpha1.FaultRejected, "was rejected", "not confirmed"},
		"another fault": {"stop c", v1alpha1.FaultActive, "does not list it", ""},
		"ending":        {"clear", v1alpha1.FaultEnding, "does not list it", "not confirmed"},
	} {
		synctest.Test(t, func(t *testing.T) {
			added := livefault.NewRequest("stop d", time.Now(), time.Minute)
			a, err := newNetwork(1, 1, 1, 1).Admit(nil, added, time.Now())
			if err != nil {
				t.Fatal(err)
			}
			list := func(context.Context) ([]v1alpha1.FaultStatus, error) {
				return []v1alpha1.FaultStatus{{Fault: tt.listed, Until: metav1.NewTime(added.Until), State: tt.state}}, nil
			}

			if _, err := a.Await(t.Context(), time.Second, list); !matches(err, tt.add) {
				t.Errorf("%s: to add it returns %v", name, err)
			}
			if err := livefault.Selection("stop d").AwaitEnd(t.Context(), time.Second, list); !matches(err, tt.clear) {
				t.Errorf("%s: to clear it returns %v", name, err)
			}
		})
	}
}

func TestStoredStatusExpires(t *testing.T) {
	const lease = 10*time.Second + message.MaxFaultDuration
	ago := func(d time.Duration) metav1.Time { return metav1.NewTime(start.Add(-d)) }

	for name, tt := range map[string]struct {
		stored v1alpha1.FaultStatus
		want   v1alpha1.FaultState
	}{
		"without times":          {v1alpha1.FaultStatus{}, v1alpha1.FaultActive},
		"at its end":             {v1alpha1.FaultStatus{Until: ago(0)}, v1alpha1.FaultActive},
		"after its end":          {v1alpha1.FaultStatus{Until: ago(1)}, v1alpha1.FaultEnding},
		"renewed just in time":   {v1alpha1.FaultStatus{RenewTime: ago(lease)}, v1alpha1.FaultActive},
		"the operator is absent": {v1alpha1.FaultStatus{RenewTime: ago(lease + 1)}, v1alpha1.FaultPending},
	} {
		tt.stored.State = v1alpha1.FaultActive
		if got := livefault.Current([]v1alpha1.FaultStatus{tt.stored}, start)[0].State; got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}
