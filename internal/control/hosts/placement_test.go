package hosts

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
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
		"a waiting pod is stopped":   {Pod{IsStopping: true}, local, silent, none},
		"and its Node is deleted":    {Pod{IsStopping: true}, local, gone, "^NodeLost.*runs again.*--host x$"},
		"but its disk is not local":  {Pod{IsStopping: true}, movable, gone, none},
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

func TestIsProcessEndCertain(t *testing.T) {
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
		if got := (Placement{Pod: tt.pod, Host: tt.host}).IsProcessEndCertain(); got != tt.want {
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

func TestMustLeave(t *testing.T) {
	for name, tt := range map[string]struct {
		placement Placement
		want      bool
	}{
		"a pod on a cordoned host":  {Placement{Pod: scheduled, Volume: MovableVolume, Host: cordoned("True")}, true},
		"only its local volume":     {Placement{Volume: LocalVolume, Host: cordoned("True")}, true},
		"its volume is unread":      {Placement{Volume: UnknownVolume, Host: cordoned("True")}, true},
		"it has left":               {Placement{Volume: NoVolume, Host: cordoned("True")}, false},
		"a deleted Node":            {Placement{Volume: LocalVolume, Host: gone}, false},
		"after the exit":            {Placement{Volume: LocalVolume, Host: gone, HasExited: true}, true},
		"a host that may come back": {Placement{Volume: LocalVolume, Host: silent, HasExited: true}, false},
	} {
		if got := tt.placement.MustLeave(); got != tt.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

// kubectl posnet replace refuses to delete the last copy of a chain.
func TestReplacementIsAdvisedOnlyWithAnotherCopy(t *testing.T) {
	on := func(h Host, v Volume) Placement { return Placement{Pod: pending(time.Hour), Host: h, Volume: v} }

	for name, tt := range map[string]struct {
		host      Host
		peers     []Placement
		isAdvised bool
	}{
		"no peer":                  {cordoned("True"), nil, false},
		"a peer on that host":      {cordoned("True"), []Placement{on(cordoned("True"), LocalVolume)}, true},
		"which does not respond":   {silent, []Placement{on(silent, LocalVolume)}, false},
		"a peer elsewhere":         {gone, []Placement{on(Host{Name: "y", Health: Ready}, UnknownVolume)}, true},
		"without a volume":         {gone, []Placement{on(Host{Name: "y", Health: Ready}, NoVolume)}, false},
		"all Nodes are deleted":    {gone, []Placement{on(Host{Name: "y", Health: Gone}, LocalVolume)}, false},
		"but one disk is portable": {gone, []Placement{on(gone, MovableVolume)}, true},
	} {
		all := map[string]Placement{"a": on(tt.host, LocalVolume)}
		for _, peer := range tt.peers {
			all["b"] = peer
		}
		MarkLastHosts(all)

		if issue, exists := all["a"].Issue(); !exists || strings.Contains(issue.Message, "posnet replace") != tt.isAdvised {
			t.Errorf("%s: got %q", name, issue)
		}
	}
}
