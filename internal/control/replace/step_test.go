package replace_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/replace"
)

func TestDecideOldPod(t *testing.T) {
	const deadline = time.Minute // the default grace period, and the time for the kubelet after it

	lostPod, slowPod := oldPod("h4"), oldPod("h4")
	markLost(lostPod)
	slowPod.DeletionGracePeriodSeconds = new(int64(90))
	lostHost := replace.Host{Node: nodeWith(corev1.NodeReady, corev1.ConditionUnknown)}
	readyHost := replace.Host{Node: nodeWith(corev1.NodeReady, corev1.ConditionTrue)}

	for name, tt := range map[string]struct {
		pod    *corev1.Pod
		host   replace.Host
		after  time.Duration
		isLost bool
	}{
		"it terminates":                     {oldPod("h4"), readyHost, 0, false},
		"at its deadline":                   {oldPod("h4"), readyHost, deadline, false},
		"after its deadline":                {oldPod("h4"), readyHost, deadline + 1, true},
		"at the end of a long grace":        {slowPod, readyHost, 2 * time.Minute, false},
		"after the end of a long grace":     {slowPod, readyHost, 2*time.Minute + 1, true},
		"the Node is unreadable":            {oldPod("h4"), replace.Host{}, 0, false},
		"the Node shows the loss":           {oldPod("h4"), lostHost, 0, true},
		"the pod shows the loss":            {lostPod, replace.Host{}, 0, true},
		"it is overdue, and on a lost host": {lostPod, lostHost, time.Hour, true},
	} {
		t.Run(name, func(t *testing.T) {
			decide := func(request replace.Request) (replace.Decision, error) {
				step := replace.Step{Plan: runGuard(t, request, healthy).plan, DeletedAt: start}
				return step.DecidePod("dave", tt.pod, tt.host, start.Add(tt.after))
			}

			// Without consent, no state of the pod or its host leads to force.
			got, err := decide(dave)
			if got.Action != replace.Wait || (err != nil) != tt.isLost {
				t.Errorf("without consent: got %+v, %v", got, err)
			}
			if err != nil && !strings.HasSuffix(err.Error(), "shut the host down first. Accept the risk") {
				t.Errorf("the refusal is %q", err)
			}

			want := replace.Decision{Action: replace.Wait, Awaited: "waiting until the old process on host h4 has ended"}
			if tt.isLost {
				want.Action = replace.ForceDeletion
			}
			if got, err := decide(daveAtRisk); got != want || err != nil {
				t.Errorf("with consent: got %+v, %v, want %+v", got, err, want)
			}
		})
	}
}

func TestLossInPlanIsRemembered(t *testing.T) {
	step := replace.Step{Plan: runGuard(t, daveAtRisk, podIsDueAt("dave", second(-60))).plan, DeletedAt: start}

	if got, err := step.DecidePod("dave", oldPod("h4"), replace.Host{}, start); got.Action != replace.ForceDeletion {
		t.Errorf("got %+v, %v", got, err)
	}
}

func newPod(host string) *corev1.Pod {
	p := oldPod(host)
	p.UID = "new"
	return p
}

// The host is lost, the deadline has passed, and the user consents. Still, only the old pod may be forced.
func TestDecideOtherPods(t *testing.T) {
	unready, deleted := newPod("h1"), newPod("h1")
	markLost(unready)
	deleted.DeletionTimestamp = &metav1.Time{Time: start}

	waitsFor := func(awaited string) replace.Decision { return replace.Decision{Action: replace.Wait, Awaited: awaited} }
	proceeds := replace.Decision{Action: replace.Proceed}

	for name, tt := range map[string]struct {
		request replace.Request
		cluster change
		pod     *corev1.Pod
		want    replace.Decision
		refusal string
	}{
		"no pod":                     {daveAtRisk, hostIsLost, nil, waitsFor("waiting for the new pod"), ""},
		"an unscheduled old pod":     {daveAtRisk, hostIsLost, oldPod(""), waitsFor("waiting for the new volume"), ""},
		"an unscheduled new pod":     {daveAtRisk, hostIsLost, newPod(""), waitsFor("waiting for the new volume"), ""},
		"not ready":                  {daveAtRisk, hostIsLost, unready, waitsFor("waiting until the new pod is ready"), ""},
		"deleted again":              {daveAtRisk, hostIsLost, deleted, waitsFor("waiting until the new pod is ready"), ""},
		"ready on the same host":     {daveAtRisk, hostIsLost, newPod("h4"), proceeds, ""},
		"the plan had no pod":        {daveAtRisk, podIsGone("dave"), newPod("h4"), proceeds, ""},
		"it has left a vacated host": {h4AtRisk, hostIsLost, newPod("h1"), proceeds, ""},
		"back on a vacated host":     {h4AtRisk, hostIsLost, newPod("h4"), replace.Decision{}, "the new pod of dave is on host h4 again"},
	} {
		step := replace.Step{Plan: runGuard(t, tt.request, tt.cluster).plan, DeletedAt: start}

		got, err := step.DecidePod("dave", tt.pod, replace.Host{IsMissing: true}, second(3600))
		isRefused := err != nil && strings.HasPrefix(err.Error(), tt.refusal)
		if got != tt.want || isRefused != (tt.refusal != "") {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
	}
}

func TestHostToRead(t *testing.T) {
	step := replace.Step{Plan: runGuard(t, dave, healthy).plan, DeletedAt: start}
	lostPod := oldPod("h4")
	markLost(lostPod)

	for name, tt := range map[string]struct {
		pod  *corev1.Pod
		want bool
	}{
		"the old pod":          {oldPod("h4"), true},
		"it shows the loss":    {lostPod, false},
		"it was not scheduled": {oldPod(""), false},
		"no pod":               {nil, false},
		"the new pod":          {newPod("h4"), false},
	} {
		if host, ok := step.HostToRead("dave", tt.pod, start); ok != tt.want || (ok && host != "h4") {
			t.Errorf("%s: got %q, %v", name, host, ok)
		}
	}
}

func TestDecideStatus(t *testing.T) {
	guard := runGuard(t, h4AtRisk, all(runsOn("carol", "h4"), hostIsLost))
	step := replace.Step{Plan: guard.plan, DeletedAt: start}

	for name, tt := range map[string]struct {
		reading replace.Reading
		awaited string
	}{
		"both vote":                {readAt(second(20)), ""},
		"another does not vote":    {readAt(second(20), isLate("bob")), ""},
		"the first does not vote":  {readAt(second(20), isLate("carol")), "waiting until carol votes"},
		"the second does not vote": {readAt(second(20), isLate("dave")), "waiting until dave votes"},
		"the status of the plan":   {readAt(second(guard.seconds)), "waiting until carol votes"},
		"an outdated status":       {readAt(second(20), statusIsStale), "the status of net may be outdated"},
	} {
		got := step.DecideStatus(tt.reading.Network, tt.reading.Stale)
		if (got.Action == replace.Proceed) != (tt.awaited == "") || !strings.HasPrefix(got.Awaited, tt.awaited) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestOnlyANewLossOfTheChainEndsAStep(t *testing.T) {
	chainIsLost := func(r *replace.Reading) {
		lost := metav1.Condition{Type: v1alpha1.ConditionChainLost, Status: metav1.ConditionTrue}
		r.Network.Status.Conditions = append(r.Network.Status.Conditions, lost)
	}
	intact, lost := readAt(second(20)).Network, readAt(second(20), chainIsLost).Network

	step := replace.Step{Plan: runGuard(t, h4AtRisk, hostIsLost).plan}
	if err := step.CheckChain(intact); err != nil {
		t.Errorf("with an intact chain: %v", err)
	}
	if step.CheckChain(lost) == nil {
		t.Error("the step waits for a chain that it has deleted")
	}

	repair := replace.Step{Plan: runGuard(t, h4AtRisk, all(hostIsLost, chainIsLost)).plan}
	if err := repair.CheckChain(lost); err != nil {
		t.Errorf("with an earlier loss: %v", err)
	}
}
