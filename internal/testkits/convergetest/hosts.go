package convergetest

import (
	"fmt"
	"math"
	"slices"
)

const (
	// noticeTime is how long Kubernetes takes to notice a silent kubelet.
	noticeTime second = 45

	// These are shorter than in a cluster, so that runs reach them.
	tolerationTime second = 120 // until the pods of a silent host are deleted
	detachTime     second = 100 // until a movable volume is taken from a process without a pod

	forever second = math.MaxInt32
)

// host is a Kubernetes node and its machine.
type host struct {
	index int
	name  string
	zone  int

	closure      closure
	closedUntil  second
	drainedUntil second // its pods are evicted
	fullUntil    second // another team's pod leaves no room for a new one
	silentSince  second // of its kubelet; 0: it works
	silentUntil  second
	isDeleted    bool // it has no Node
}

func (h *host) isSilent() bool { return h != nil && h.silentSince != 0 }

func (h *host) isLost() bool { return h != nil && (h.isSilent() || h.isDeleted) }

// String returns the name; empty: there is no host.
func (h *host) String() string {
	if h == nil {
		return ""
	}
	return h.name
}

// closure is how a host is closed for new pods: by a cordon, or by a taint with this key.
type closure string

const (
	open         closure = ""
	cordoned     closure = "cordon"
	byKarpenter  closure = "karpenter.sh/disrupted"
	byAutoscaler closure = "ToBeDeletedByClusterAutoscaler"
	reserved     closure = "example.com/reserved" // the only one that announces no drain
)

func (c closure) isDrain() bool { return c != open && c != reserved }

// maxHosts are the most first ones, the successor of a lost one, and those of an upgrade.
const maxHosts = 6 + 1 + 6

// hostObject is the content of a Node.
type hostObject struct {
	exists   bool
	isSilent bool
	closure  closure
}

// orphan is a process that has outlived its pod. It may sign, but the chain of the model does not count on it.
type orphan struct {
	host  *host // nil: there is none
	since second
}

// fleet has the hosts of a cluster.
type fleet struct {
	world           *world
	hosts           []*host
	zones           int
	hasLocalVolumes bool
	orphans         [maxNodes]orphan
}

func newFleet(w *world) *fleet {
	f := &fleet{world: w, zones: w.setup.zones, hasLocalVolumes: w.setup.hasLocalVolumes}
	for range w.setup.hosts {
		f.add()
	}

	return f
}

// find returns the host with a name, or nil.
func (f *fleet) find(name string) *host {
	if k := slices.IndexFunc(f.hosts, func(h *host) bool { return h.name == name }); k >= 0 {
		return f.hosts[k]
	}

	return nil
}

func (f *fleet) add() {
	index := len(f.hosts)
	f.hosts = append(f.hosts, &host{index: index, name: fmt.Sprintf("host-%02d", index), zone: index % f.zones})
}

// objects returns the Nodes in the API server, by the index of the host.
func (f *fleet) objects() (objects [maxHosts]hostObject) {
	for i, h := range f.hosts {
		objects[i] = hostObject{exists: !h.isDeleted, isSilent: f.isNoticed(h)}
		if f.world.now < h.closedUntil {
			objects[i].closure = h.closure
		}
	}

	return objects
}

func (f *fleet) isNoticed(h *host) bool {
	return h.isSilent() && f.world.now >= h.silentSince+noticeTime
}

func (f *fleet) takesPods(h *host) bool {
	return f.world.now >= max(h.closedUntil, h.fullUntil) && !f.isNoticed(h) && !h.isDeleted
}

// tick is Kubernetes' node controller and its garbage collector for pods.
func (f *fleet) tick() {
	w := f.world
	for _, h := range f.hosts {
		if h.isSilent() && w.now >= h.silentUntil {
			w.log("returned host", h)
			w.safety.surprise()
			h.silentSince = 0
			h.isDeleted = false
		}
	}

	for i := range w.user.usedNames {
		if o := f.orphans[i]; !o.host.isSilent() || !f.hasLocalVolumes && w.now > o.since+detachTime {
			f.orphans[i] = orphan{}
		}
		if w.cluster.members[i].pod.host != nil {
			f.checkPod(i)
		}
	}
}

func (f *fleet) checkPod(i int) {
	w := f.world
	p := &w.cluster.members[i].pod

	switch {
	case !f.isNoticed(p.host):
		p.isHostLost = false
	case p.host.isDeleted:
		f.forceDelete(i)
	case p.isReady:
		p.isReady = false
		p.isHostLost = true
	case w.now >= p.host.silentSince+noticeTime+tolerationTime:
		w.stop(i, crashed, decision{})
	}
}

// forceDelete removes a pod without waiting for its silent kubelet.
func (f *fleet) forceDelete(i int) {
	w := f.world
	w.log("forced deletion", nodeNames[i])
	w.stop(i, crashed, decision{})
	w.safety.surprise()

	p := &w.cluster.members[i].pod

	// If the pod of a replacement does not end, that command fails, and tells the user to shut the host down first.
	if p.isRunning && !p.isReplaced {
		f.orphans[i] = orphan{host: p.host, since: w.now}
	}
	*p = pod{}
}
