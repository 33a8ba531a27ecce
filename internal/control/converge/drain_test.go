package converge_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/hosts"
)

// place gives a validator a pod and a local volume on a host.
func place(v *converge.Validator, host string) {
	v.Placement = hosts.Placement{
		Pod: hosts.Pod{IsScheduled: true}, Volume: hosts.LocalVolume, Host: hosts.Host{Name: host, Health: hosts.Ready},
	}
}

func taint(v *converge.Validator, key string) { v.Placement.Host.Taints = []corev1.Taint{{Key: key}} }

func cordon(v *converge.Validator) { taint(v, corev1.TaintNodeUnschedulable) }

func evict(v *converge.Validator) {
	cordon(v)
	takeDown(v)
	v.Placement.Pod.IsScheduled = false
}

// In each case, a has been evicted from x, which has its volume.
func TestDrains(t *testing.T) {
	for name, tt := range map[string]struct {
		stakes                 []uint64
		hosts                  string
		mayPause, isLastDown   bool
		wantDrained, wantCause string
	}{
		"less than a third":    {stakes: []uint64{10, 10, 20, 30, 30}, hosts: "xxyzw", wantDrained: "b"},
		"the chain may pause":  {stakes: []uint64{20, 23, 27, 30}, hosts: "xxyz", mayPause: true, wantDrained: "b"},
		"it must not":          {stakes: []uint64{20, 23, 27, 30}, hosts: "xxyz", wantCause: "allowQuorumLoss"},
		"another host is down": {stakes: []uint64{20, 23, 27, 30}, hosts: "xxyz", mayPause: true, isLastDown: true, wantCause: "bring back d"},
		"the last copy":        {stakes: []uint64{20, 23}, hosts: "xx", mayPause: true, wantCause: "hibernate"},
	} {
		s := healthyState(tt.stakes...)
		s.Spec.Disruption.AllowQuorumLoss = &tt.mayPause
		for i, host := range tt.hosts {
			place(&s.Validators[i], string(host))
		}
		evict(&s.Validators[0])
		if tt.isLastDown {
			takeDown(&s.Validators[len(s.Validators)-1])
		}

		a := converge.Step(*s, &converge.Memory{}, converge.Cluster)
		if strings.Join(a.Budget.Drained, " ") != tt.wantDrained || tt.wantDrained != "" && a.Budget.MaxUnavailable != 0 {
			t.Errorf("%s: the budget is %+v", name, a.Budget)
		}

		progress := strings.Join(a.Progress, "; ")
		if strings.Contains(progress, "host x waits for b") != (tt.wantCause != "") || !strings.Contains(progress, tt.wantCause) {
			t.Errorf("%s: the status says %q", name, progress)
		}
	}
}

func TestEvictionsLeaveACopy(t *testing.T) {
	for _, tt := range []struct {
		stakes       []uint64
		minAvailable int
	}{
		{[]uint64{5, 5, 5}, 2}, {[]uint64{5, 5}, 1}, {[]uint64{90, 1, 1}, 1}, {[]uint64{5, 0, 0}, 1},
	} {
		b := converge.Step(*healthyState(tt.stakes...), &converge.Memory{}, converge.Cluster).Budget
		if b.NonCritical != len(tt.stakes) || b.NonCritical-b.MaxUnavailable != tt.minAvailable || len(b.Critical) > 0 {
			t.Errorf("the stakes %v have the budget %+v", tt.stakes, b)
		}
	}
}

func TestLostHostIsNoFaultOfTheTemplate(t *testing.T) {
	for _, reason := range []string{conditions.ReasonNodeLost, conditions.ReasonUnschedulable} {
		s := healthyState(9, 9, 9, 9)
		outdate(s)

		v := &s.Validators[0]
		takeDown(v)
		update(v)
		place(v, "x")
		if reason == conditions.ReasonUnschedulable {
			evict(v)
		}
		v.Failure = conditions.Issue{Reason: reason, Message: "x is away"}

		a := converge.Step(*s, &converge.Memory{}, converge.Cluster)
		if len(a.Blockers) != 1 || a.Blockers[0] != v.Failure || len(a.Release) > 0 {
			t.Errorf("the blockers are %v, and %v restart", a.Blockers, a.Release)
		}
	}
}

// drain puts the nodes on hosts, one letter each, and evicts some of them.
func (l *loop) drain(hosts string, evicted ...string) {
	for i, host := range hosts {
		place(&l.Validators[i], string(host))
	}
	for _, name := range evicted {
		evict(l.node(name))
	}
}

// The quorum of 150 needs 101. The last node is a full node.
func TestWhichDrainContinues(t *testing.T) {
	for name, tt := range map[string]struct {
		hosts   string
		evicted []string
		change  func(*loop)
		drained string
		waits   string // the only drain that is reported
	}{
		"all others of the host follow":   {hosts: "xuxxvwzy", evicted: []string{"d"}, drained: "a c"},
		"its full node needs no budget":   {hosts: "xuxxvwzx", evicted: []string{"d"}, drained: "a c"},
		"a full node starts no drain":     {hosts: "xuxxvwzx", evicted: []string{"h"}},
		"an empty host does not hold up":  {hosts: "xuyyvwzz", evicted: []string{"a", "c"}, drained: "d"},
		"one that waits does not hold up": {hosts: "xxyyvwzz", evicted: []string{"a", "c"}, drained: "d", waits: "host x waits for b,"},
		"only one host at a time":         {hosts: "xuxyywzz", evicted: []string{"a", "d"}, drained: "c"},
		"a host is reported once":         {hosts: "xxxyvwzz", evicted: []string{"a", "c"}, waits: "host x waits for b,"},
		"none with a closed budget": {
			hosts: "xuxxvwzy", evicted: []string{"d"}, change: func(l *loop) { l.node("a").CannotRestart = "no key" },
		},
		"none without the stakes": {
			hosts: "xuxxvwzy", evicted: []string{"d"}, change: func(l *loop) { l.Chain, l.IsStarting = nil, true },
		},
		"none after a preemption": {
			hosts: "xuxxvwzy", evicted: []string{"d"}, change: func(l *loop) { l.node("d").Placement.Host.Taints = nil },
		},
		"none for another taint": {
			hosts: "xuxxvwzy", evicted: []string{"d"}, change: func(l *loop) { taint(l.node("d"), "reserved") },
		},
		"none for a cordon alone": {hosts: "xuxxvwzy", change: func(l *loop) { cordon(l.node("d")) }},
		"a pause holds back the edits, but not the drain": {
			hosts: "xuxxvwzy", evicted: []string{"d"}, drained: "a c", change: func(l *loop) {
				l.Spec.Paused = true
				l.Spec.Hibernate = true
				l.setStake("a", 1000)
			},
		},
		"none in a hibernation": {hosts: "xuxxvwzy", evicted: []string{"d"}, change: func(l *loop) { l.Spec.Hibernate = true }},
	} {
		l := newLoop(10, 40, 5, 5, 30, 30, 30, 0)
		l.drain(tt.hosts, tt.evicted...)
		if tt.change != nil {
			tt.change(l)
		}

		a := l.step()
		if b := a.Budget; strings.Join(b.Drained, " ") != tt.drained || b.NonCritical+len(b.Drained) != 7 {
			t.Errorf("%s: the budget is %+v, want %q drained", name, b, tt.drained)
		}

		progress := strings.Join(a.Progress, "; ")
		if strings.Count(progress, "a drain of") != min(len(tt.waits), 1) || !strings.Contains(progress, tt.waits) {
			t.Errorf("%s: the status says %q, want %q", name, progress, tt.waits)
		}
	}
}

func TestDrainCountsKeyWithoutNodeAsOffline(t *testing.T) {
	l := newLoop(10, 10, 20, 30, 30)
	l.loseLastNode()
	l.drain("xxyz", "a")

	outcome{blocker: conditions.ReasonAuthorityLost, progress: "waits for b, because the chain would pause"}.check(t, l.step())
}

func TestRolloutSparesClosedHosts(t *testing.T) {
	onlyAIsLeft := func(l *loop) {
		for _, name := range []string{"b", "c", "d"} {
			update(l.node(name))
		}
	}

	stepCases{
		"the others come first": {noChange, outcome{release: "b"}},
		"the last one waits":    {onlyAIsLeft, outcome{progress: `its host x is cordoned: run "kubectl uncordon x"`}},
		"a long wait is a blocker": {func(l *loop) {
			onlyAIsLeft(l)
			l.step()
			l.stepAfter(15 * time.Minute)
		}, outcome{blocker: `"kubectl uncordon x" after its maintenance`}},
		"a pod that fails loses nothing": {func(l *loop) { crash(l.node("a")) }, outcome{release: "a"}},
		"the pod tolerates the cordon": {func(l *loop) {
			l.node("a").Placement.Pod.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
		}, outcome{release: "a"}},
	}.run(t, func() *loop {
		l := pendingRollout()
		l.drain("xyzw")
		cordon(l.node("a"))

		return l
	})
}
