package convergetest

import (
	"cmp"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/internal/converge"
)

// cluster is the content of the API server. It is a value, so that a copy is an outdated view.
type cluster struct {
	members         [maxNodes]member
	isAuthorityLost bool
	serial          int // of the last pod or key
}

// member has the objects of one name.
type member struct {
	keys      keyPair // zero: it has none yet
	hasSecret bool
	hasClaim  bool
	set       statefulSet // zero: there is none
	pod       pod         // zero: there is none
	isStopped bool        // by a test
}

func (m member) hasSet() bool { return m.set != statefulSet{} }

func (m member) hasLostKeys() bool { return m.keys != keyPair{} && !m.hasSecret }

// revision is the part of the spec that changes the pod template.
type revision struct{ image, rule string }

// revisionOf returns the desired revision of a member.
func (c *cluster) revisionOf(spec *v1alpha1.PosNetworkSpec, i int) revision {
	return revision{image: cmp.Or(c.ownImage(spec, i), spec.Image), rule: spec.Builder.When}
}

// ownImage returns validators[].image. A validator that leaves keeps it, unless its pod fails.
func (c *cluster) ownImage(spec *v1alpha1.PosNetworkSpec, i int) string {
	if v := findSpec(spec, nodeNames[i]); v != nil {
		return v.Image
	}
	if p := c.members[i].pod; p.endAt == 0 && p.failure.Message != "" && !p.failureMayEnd {
		return ""
	}

	return c.members[i].set.ownImage
}

func isBroken(image string) bool { return strings.HasPrefix(image, "missing") }

// The builder rules. No client sends records.
const (
	eagerRule = "true"  // makes a block each second
	lazyRule  = "false" // makes the blocks that staking needs
	stuckRule = "stuck" // stands for a defect, with which nodes are online and make no block
)

type statefulSet struct {
	template   revision
	ownImage   string   // of the validator's entry in the spec, when it was last released
	current    revision // of the last pod that was ready
	isHeld     bool     // a new pod gets current instead of template
	isScaledUp bool
	isObserved bool     // its controller has seen the template
	decision   decision // of the last change
}

type pod struct {
	uid       int
	revision  revision
	startAt   second // when it has a host and a volume
	endAt     second // when it is gone; 0: it is not being deleted
	isRunning bool
	isReady   bool

	failure       conditions.Issue
	failureMayEnd bool
}

func (p pod) exists() bool { return p.uid != 0 }

func (p pod) isAlive() bool { return p.isRunning && p.endAt == 0 }

// runKubernetes is the StatefulSet controller and the kubelet.
func (w *world) runKubernetes() {
	for i := range w.cluster.members {
		m := &w.cluster.members[i]
		if m.pod.endAt != 0 && w.now >= m.pod.endAt {
			m.pod = pod{}
		}

		if m.hasSet() {
			w.controlSet(i)
		}
		if m.pod.exists() && m.pod.endAt == 0 && !m.pod.isRunning {
			w.startPod(i)
		}
	}
}

func (w *world) controlSet(i int) {
	m := &w.cluster.members[i]
	set := &m.set
	set.isObserved = true

	switch {
	case !set.isScaledUp:
		w.stop(i, scaledDown, set.decision)
	case !m.pod.exists():
		w.createPod(i)
	case !m.pod.isReady: // a StatefulSet replaces available pods only
	case m.pod.revision == set.template:
		set.current = set.template
	case !set.isHeld:
		w.stop(i, restarted, set.decision)
	}
}

func (w *world) createPod(i int) {
	m := &w.cluster.members[i]
	w.cluster.serial++
	m.pod = pod{uid: w.cluster.serial, revision: m.set.template, startAt: w.now + w.between(1, 8)}
	if m.set.isHeld {
		m.pod.revision = m.set.current
	}

	if w.now < faultDuration && w.oneIn(8) {
		m.pod.startAt += w.between(20, 90)
		m.pod.failure = conditions.Issue{
			Reason: conditions.ReasonUnschedulable, Message: "the pod of " + nodeNames[i] + " cannot be scheduled",
		}
		m.pod.failureMayEnd = true
	}
}

func (w *world) startPod(i int) {
	m := &w.cluster.members[i]
	if w.now < m.pod.startAt || !m.hasClaim {
		return
	}

	name := nodeNames[i]
	m.pod.failureMayEnd = false
	switch {
	case !m.hasSecret:
		m.pod.failure = conditions.Issue{Reason: conditions.ReasonCannotStart, Message: name + " lacks its Secret"}
	case isBroken(m.pod.revision.image):
		m.pod.failure = conditions.Issue{Reason: conditions.ReasonImageUnavailable, Message: name + " lacks its image"}
	default:
		m.pod.failure = conditions.Issue{}
		m.pod.isRunning = true
		w.nodes[i].start(w.now + w.between(1, 3))
	}
}

// cause is why a pod ends.
type cause string

const (
	restarted  cause = "restart"
	scaledDown cause = "scale down"
	removed    cause = "removal"
	evicted    cause = "eviction"
	replaced   cause = "replacement"
	crashed    cause = "crash"
)

// stop deletes a pod. Its process ends at once.
func (w *world) stop(i int, why cause, d decision) {
	p := &w.cluster.members[i].pod
	if !p.exists() || p.endAt != 0 {
		return
	}

	w.log(string(why), nodeNames[i], p.revision)
	w.safety.checkStop(i, why, d)

	p.endAt = w.now + w.between(1, 3)
	p.isReady = false
	w.nodes[i].isRunning = false
}

// budgets are the PodDisruptionBudgets of the network.
type budgets struct {
	converge.Budget
	allowsCritical bool
	decision       decision
}

// evict deletes a pod if its budget allows it.
func (w *world) evict(i int) {
	b := w.operator.budgets
	p := w.cluster.members[i].pod
	if !p.exists() || p.endAt != 0 {
		return
	}

	if p.isRunning && !w.admitsEviction(b, i) {
		w.log("refused eviction", nodeNames[i])
		return
	}
	w.stop(i, evicted, b.decision)
}

func (w *world) admitsEviction(b budgets, i int) bool {
	switch name := nodeNames[i]; {
	case b.IsClosed:
		return false
	case !w.cluster.members[i].pod.isReady, slices.Contains(b.FullNodes, name):
		return true
	case slices.Contains(b.Critical, name):
		return b.allowsCritical
	}

	available := 0
	for k, m := range w.cluster.members {
		if m.pod.isReady && !slices.Contains(b.Critical, nodeNames[k]) && !slices.Contains(b.FullNodes, nodeNames[k]) {
			available++
		}
	}

	return available > b.NonCritical-b.MaxUnavailable
}
