package converge_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/control/converge"
)

// fakeCluster runs pods, which can fail.
type fakeCluster struct {
	rt              *rapid.T
	allowQuorumLoss bool
	desiredTemplate int // template of the spec
	brokenTemplate  int // template with which no pod starts
	pods            []*fakePod
}

type fakePod struct {
	stakes           converge.StakeRange
	setTemplate      int // template of the StatefulSet
	podTemplate      int // template of the pod; -1: there is none
	stepsUntilOnline int
	failed           bool // does not start with any template
}

func (w *fakeCluster) online(p *fakePod) bool {
	return p.podTemplate >= 0 && p.stepsUntilOnline == 0 && !w.isFailed(p)
}
func (w *fakeCluster) isFailed(p *fakePod) bool {
	return p.podTemplate >= 0 && (p.failed || p.podTemplate == w.brokenTemplate)
}

func (w *fakeCluster) observe() converge.Rollout {
	n := converge.Rollout{
		Forecast:        converge.NewForecast(w.ranges()),
		AllowQuorumLoss: w.allowQuorumLoss,
		Policy:          converge.Cluster,
	}
	for _, p := range w.pods {
		v := converge.Validator{Name: p.stakes.Name, Online: w.online(p), Applied: p.setTemplate == w.desiredTemplate}
		v.PodReady = v.Online
		switch {
		case p.podTemplate == w.desiredTemplate:
			v.Pod = converge.PodCurrent
		case p.podTemplate >= 0:
			v.Pod = converge.PodOld
		}
		if w.isFailed(p) {
			v.Failure.Message = "the image is missing"
		}
		n.Validators = append(n.Validators, v)
	}
	return n
}

func (w *fakeCluster) pod(name string) *fakePod {
	return w.pods[slices.IndexFunc(w.pods, func(p *fakePod) bool { return p.stakes.Name == name })]
}

// step applies the next step, after checking it.
func (w *fakeCluster) step() converge.RolloutStep {
	n := w.observe()
	s := n.Next()
	var restarting []*fakePod
	busy := slices.ContainsFunc(n.Validators, func(v converge.Validator) bool {
		return v.Applied && !(v.Online && v.Pod == converge.PodCurrent)
	})
	for _, name := range s.Release {
		if p := w.pod(name); w.online(p) {
			restarting = append(restarting, p)
		}
	}
	if len(restarting) > 1 || len(restarting) == 1 && busy {
		w.rt.Fatalf("%d restart while another one is offline (%v): %+v in %+v", len(restarting), busy, s, n)
	}
	for _, p := range restarting {
		w.checkRestart(p, s)
	}
	for _, name := range s.Release {
		w.pod(name).setTemplate = w.desiredTemplate
	}
	for _, name := range s.Delete {
		if p := w.pod(name); w.online(p) || p.podTemplate == p.setTemplate {
			w.rt.Fatalf("the pod of %s is deleted in %+v", name, n)
		} else {
			p.podTemplate, p.failed = -1, false
		}
	}
	return s
}

// checkRestart checks the restart of an online pod: no pod that is offline or has less stake is
// pending, and the others are a quorum, unless p is critical and the chain may pause.
func (w *fakeCluster) checkRestart(p *fakePod, s converge.RolloutStep) {
	offline, critical := 0, 0
	for i, other := range w.pods {
		if other == p {
			critical = 1 << i
		}
		if !w.online(other) || other == p {
			offline |= 1 << i
		}
		if other.setTemplate != w.desiredTemplate && (!w.online(other) || other.stakes.High < p.stakes.High && other.stakes.Low <= p.stakes.Low) {
			w.rt.Fatalf("%s restarts before %s", p.stakes.Name, other.stakes.Name)
		}
	}
	lost := p.stakes.High > 0 && losesQuorum(w.ranges(), offline)
	if wantPause := lost && w.allowQuorumLoss && losesQuorum(w.ranges(), critical); lost != wantPause || lost != (s.ChainPausedBy == p.stakes.Name) {
		w.rt.Fatalf("restarting %s loses the quorum: %v; the step is %+v", p.stakes.Name, lost, s)
	}
}

func (w *fakeCluster) ranges() []converge.StakeRange {
	out := make([]converge.StakeRange, len(w.pods))
	for i, p := range w.pods {
		out[i] = p.stakes
	}
	return out
}

// advance creates and starts pods. With failures, some pods fail.
func (w *fakeCluster) advance(withFailures bool) {
	for _, p := range w.pods {
		switch {
		case p.podTemplate != p.setTemplate && w.online(p):
			p.podTemplate = -1 // StatefulSets replace available pods only
		case p.podTemplate < 0:
			p.podTemplate, p.stepsUntilOnline = p.setTemplate, rapid.IntRange(1, 3).Draw(w.rt, "restart")
		case p.stepsUntilOnline > 0:
			p.stepsUntilOnline--
		}
	}
	if !withFailures {
		for _, p := range w.pods {
			p.failed = false // the node was repaired
		}
		return
	}
	switch p := rapid.SampledFrom(w.pods).Draw(w.rt, "pod"); rapid.SampledFrom([]string{"", "", "restart", "deleted", "failed"}).Draw(w.rt, "failure") {
	case "restart":
		p.stepsUntilOnline = 2
	case "deleted":
		p.podTemplate = -1
	case "failed":
		p.failed = true
	}
}

// run applies steps until the rollout is complete or blocked.
func (w *fakeCluster) run(failures int) (done bool, last converge.RolloutStep) {
	for i := range failures + 40*len(w.pods) {
		s := w.step()
		w.advance(i < failures)
		isIdle := s.BlockedReason == "" && s.Waiting == "" && s.Progress == ""
		if isIdle && !slices.ContainsFunc(w.pods, func(p *fakePod) bool { return !w.online(p) || p.podTemplate != w.desiredTemplate }) {
			return true, s
		}
		last = s
	}
	return false, last
}

func newFakeCluster(rt *rapid.T) *fakeCluster {
	w := &fakeCluster{rt: rt, allowQuorumLoss: rapid.Bool().Draw(rt, "allowQuorumLoss"), brokenTemplate: -2}
	for i := range rapid.IntRange(1, 7).Draw(rt, "validators") {
		stakes := rapid.SliceOfN(rapid.Uint64Range(0, 9), 1, 2).Draw(rt, "stakes")
		w.pods = append(w.pods, &fakePod{stakes: converge.NewStakeRange(fmt.Sprint("v", i), stakes...)})
	}
	return w
}

// A rollout completes once there are no more failures, unless a critical validator must not be
// restarted.
func TestRolloutTerminates(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		w := newFakeCluster(rt)
		w.desiredTemplate = 1
		done, last := w.run(rapid.IntRange(0, 30).Draw(rt, "failures"))
		if done {
			return
		}
		for i, p := range w.pods {
			if p.setTemplate != w.desiredTemplate && !(losesQuorum(w.ranges(), 1<<i) && p.stakes.High > 0) {
				rt.Fatalf("%s is not critical, but was not updated: %+v", p.stakes.Name, last)
			}
		}
		if w.allowQuorumLoss || last.BlockedReason == "" {
			rt.Fatalf("the rollout does not complete: %+v", last)
		}
	})
}

// A template with which no pod starts takes at most one validator offline. Reverting it completes.
func TestRevertBrokenRollout(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		w := newFakeCluster(rt)
		w.desiredTemplate, w.brokenTemplate = 1, 1
		done, last := w.run(0)
		if left := slices.ContainsFunc(w.pods, func(p *fakePod) bool { return p.setTemplate != w.desiredTemplate }); done || left && last.BlockedReason == "" {
			rt.Fatalf("done: %v, the step is %+v", done, last)
		}
		offline := slices.DeleteFunc(slices.Clone(w.pods), w.online)
		if len(offline) > 1 {
			rt.Fatalf("%d of %d are offline", len(offline), len(w.pods))
		}
		w.desiredTemplate = 0
		if done, last := w.run(0); !done {
			rt.Fatalf("after a revert, the rollout does not complete: %+v", last)
		}
		// A third template that works completes too.
		w.desiredTemplate = 1
		w.run(0)
		w.desiredTemplate = 2
		if done, last := w.run(0); !done && (w.allowQuorumLoss || last.BlockedReason == "") {
			rt.Fatalf("with a corrected template, the rollout does not complete: %+v", last)
		}
	})
}
