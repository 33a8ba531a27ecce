package hosts

import (
	"regexp"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/conditions"
)

var (
	ready   = Host{Name: "x", Health: Ready}
	silent  = Host{Name: "x", Health: Silent}
	gone    = Host{Name: "x", Health: Gone}
	unknown = Host{Name: "x"}

	scheduled = Pod{IsScheduled: true, Age: 10 * time.Second}
)

// pending has the words of the scheduler that a drain would cause, too.
func pending(age time.Duration) Pod {
	return Pod{IsUnschedulable: true, Age: age, SchedulerMessage: "1 were unschedulable, 2 had volume node affinity conflict"}
}

func TestIssues(t *testing.T) {
	const none, local, movable = "^: $", LocalVolume, MovableVolume
	stuck := Pod{IsScheduled: true, IsStuck: true}
	stopping := Pod{IsScheduled: true, IsStopping: true}

	for name, tt := range map[string]struct {
		pod    Pod
		volume Volume
		host   Host
		want   string
	}{
		"it starts":               {scheduled, local, ready, none},
		"a silent host":           {scheduled, local, silent, "^NodeLost.*does not respond.*shut down. Then move.*--host x$"},
		"with a network disk":     {scheduled, movable, silent, "^NodeLost.*shut down.*taint node x .*:NoExecute$"},
		"with an unknown one":     {scheduled, UnknownVolume, silent, "^NodeLost.*out-of-service.*--host x$"},
		"its pod is ready":        {Pod{IsScheduled: true, IsReady: true}, local, silent, none},
		"it cannot stop":          {stopping, local, silent, "^NodeLost.*cannot stop.*kubectl delete node x$"},
		"a deleted Node":          {scheduled, UnknownVolume, gone, "^NodeLost.*does not exist.*shut down. Then move"},
		"and a network disk":      {scheduled, movable, gone, none},
		"a Node that may be new":  {Pod{IsScheduled: true, Age: 9 * time.Second}, local, gone, none},
		"stuck on a ready host":   {stuck, local, ready, `^PodStuck.*describe node x"$`},
		"stuck on an unknown one": {stuck, UnknownVolume, unknown, "^PodStuck.*may not read Node objects.*out-of-service"},

		"a preemption or a bad rule": {pending(time.Hour), local, ready, `^Unschedulable.*is ready \(1 were.*revert.*room on the host$`},
		"a drain":                    {pending(time.Hour), local, cordoned("True"), "^Unschedulable.*kubectl uncordon x.*--host x$"},
		"a reboot during a drain":    {pending(15*time.Minute - 1), local, cordoned("Unknown"), "^Unschedulable.*does not respond"},
		"that does not end":          {pending(15 * time.Minute), local, cordoned("Unknown"), "^NodeLost"},
		"the volume's Node is gone":  {pending(0), local, gone, "^NodeLost: the volume"},
		"a zone without a host":      {pending(time.Hour), movable, gone, "^Unschedulable.*add a host"},
		"no right to read Nodes":     {pending(time.Hour), UnknownVolume, unknown, "^Unschedulable.*may not read Node objects"},
		"the volume is not at fault": {pending(0), movable, ready, none},
		"there is no volume":         {pending(0), NoVolume, gone, none},
		"it has never run":           {pending(0), UnknownVolume, Host{}, none},
		"before the scheduler acts":  {Pod{}, local, ready, none},
		"a waiting pod is stopped":   {Pod{IsStopping: true}, local, gone, none},
	} {
		issue, exists := Placement{Pod: tt.pod, Volume: tt.volume, Host: tt.host}.Issue()
		if got := issue.Reason + ": " + issue.Message; !regexp.MustCompile(tt.want).MatchString(got) || exists == (tt.want == none) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestAwaitsHost(t *testing.T) {
	for name, tt := range map[string]struct {
		pod    Pod
		volume Volume
		host   Host
		want   bool
	}{
		"a local volume":           {pending(0), LocalVolume, cordoned("True"), true},
		"its pod still runs":       {scheduled, LocalVolume, cordoned("True"), false},
		"its host takes pods":      {pending(time.Hour), LocalVolume, ready, false},
		"its host is unknown":      {pending(time.Hour), LocalVolume, unknown, false},
		"an autoscaler may help":   {pending(5 * time.Minute), MovableVolume, cordoned("True"), false},
		"none has":                 {pending(5*time.Minute + 1), MovableVolume, cordoned("True"), true},
		"no scheduler has decided": {Pod{Age: time.Hour}, MovableVolume, cordoned("True"), false},
		"no volume":                {pending(time.Hour), NoVolume, cordoned("True"), false},
	} {
		if got := (Placement{Pod: tt.pod, Volume: tt.volume, Host: tt.host}).AwaitsHost(); got != tt.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestIsKubeletAlive(t *testing.T) {
	for _, tt := range []struct {
		pod  Pod
		host Host
		want bool
	}{
		{scheduled, ready, true},
		{scheduled, silent, false},
		{scheduled, unknown, false},
		{pending(90 * time.Second), ready, false},
		{pending(91 * time.Second), ready, true},
	} {
		if got := (Placement{Pod: tt.pod, Host: tt.host}).IsKubeletAlive(); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}

func TestMayEnd(t *testing.T) {
	waiting := conditions.Issue{Reason: conditions.ReasonUnschedulable}
	lost := conditions.Issue{Reason: conditions.ReasonNodeLost}

	if !MayEnd(waiting, 15*time.Minute-1) || MayEnd(waiting, 15*time.Minute) || MayEnd(lost, 0) {
		t.Error("only a wait of less than 15 minutes for the scheduler may end by itself")
	}
}
