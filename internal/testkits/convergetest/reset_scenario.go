package convergetest

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/reset"
)

const (
	// resetTimeout lets a pod on a silent host become stuck, while the operator keeps restarting.
	resetTimeout second = 400
	// foreignChain is the id in a manifest that was copied from another network.
	foreignChain = "foreign"
)

// resetScenario is a user who resets a damaged network instead of repairing it. It checks invariant 11.
type resetScenario struct {
	world   *world
	deleted []string     // the ids of the chains whose reset was committed
	backups []*nextChain // of the prepared Secret

	isDeleting   bool // from the commit to the installation
	isCleanStart bool // a new chain is starting, and no lasting fault is in its way
}

func (s *resetScenario) play() {
	w := s.world
	if w.operator.movesVolumes() {
		drains := []func(*user){asAdministrator(administrator.beginDrain)}
		w.user.faults = append(w.user.faults, slices.Repeat(drains, len(w.user.faults))...) // half of all faults
	}

	isMoving := func(m member) bool { return m.isMoving }
	for end := pick(w, w.between(1, faultDuration), faultDuration); w.now < end && w.continues(); {
		w.user.act()
		w.tick()
		if slices.ContainsFunc(w.cluster.members[:], isMoving) { // a random time rarely falls into a move
			w.log("reset during a move")
			break
		}
	}
	if w.hasLostBlocks {
		w.log("reset after lost blocks")
	}

	w.faultsEnd = w.now
	for range pick(w, 1, 1, 2) {
		s.replaceChain()
		s.awaitReady()
		s.repeatRequests()
	}
}

// replaceChain requests a reset, and keeps changing that request until the next chain is installed.
func (s *resetScenario) replaceChain() {
	w := s.world
	old := w.chain
	w.user.delayCache()
	w.user.setRule(eagerRule)
	if !w.oneIn(4) {
		w.user.correctImages()
		w.user.liftPolicy()
	}
	s.request(old.id.String())

	for deadline := w.now + resetTimeout; w.chain == old && w.violation == nil; w.tick() {
		if w.oneIn(5) {
			s.request(pick(w, old.id.String(), old.id.String(), foreignChain, ""))
		}
		if p := w.resetter.prepared; p != nil && !slices.Contains(s.backups, p) {
			s.backups = append(s.backups, p)
		}
		if w.now > deadline {
			w.violate(11, "the reset does not end: %+v", w.status.Reset)
		}
	}
}

// request sets spec.reset, or removes it if the id is empty.
func (s *resetScenario) request(id string) {
	s.world.log("reset request", id)
	s.world.user.edit("apply", func(spec *v1alpha1.PosNetworkSpec) {
		spec.Reset = nil
		if id != "" {
			spec.Reset = &v1alpha1.Reset{NetworkID: id}
		}
	})
}

// awaitReady ends the temporary faults. Lost hosts stay lost.
func (s *resetScenario) awaitReady() {
	w := s.world
	w.user.endFaults()
	w.operator.isolatedUntil = 0
	for _, h := range w.fleet.hosts {
		h.closedUntil = 0
		h.drainedUntil = 0
		h.fullUntil = 0
	}

	// Until Kubernetes notices that a host is silent, it can put a pod of the new chain there.
	attractsPods := func(h *host) bool { return h.isSilent() && w.fleet.takesPods(h) }
	hasSoundHosts := slices.ContainsFunc(w.fleet.hosts, w.fleet.takesPods) && !slices.ContainsFunc(w.fleet.hosts, attractsPods)
	s.isCleanStart = hasSoundHosts && !w.user.hasBrokenImage() && !w.user.hasPolicy()

	if !s.isCleanStart {
		w.repairUntilReady()
		return
	}

	w.log("clean start")
	if w.settle() {
		w.violate(11, "the new chain needs a repair: %s", w.message(v1alpha1.ConditionStalled))
	}
	s.isCleanStart = false
}

// repeatRequests applies earlier and foreign manifests, and restores prepared Secrets. None of that may harm the chain.
func (s *resetScenario) repeatRequests() {
	w := s.world
	for repeats := 0; repeats < 3 && w.continues(); repeats++ {
		id := pick(w, pick(w, s.deleted...), foreignChain, "")
		s.request(id)
		if w.oneIn(3) {
			w.log("restored next chain")
			w.resetter.prepared = pick(w, s.backups...)
		}

		w.repairUntilReady()
		if w.continues() {
			s.checkState(id)
		}
	}
}

func (s *resetScenario) checkState(id string) {
	w := s.world
	isTrue := reset.HasState(w.network(), v1alpha1.ResetComplete)
	switch id {
	case "":
		isTrue = w.status.Reset == nil
	case foreignChain:
		isTrue = reset.HasState(w.network(), v1alpha1.ResetIgnored)
	}

	if !isTrue {
		w.violate(11, "the request %q has the status %+v", id, w.status.Reset)
	}
	if w.resetter.prepared != nil {
		w.violate(11, "a prepared Secret remains")
	}
}

func (s *resetScenario) checkCommit() {
	w := s.world
	id := w.chain.id.String()
	w.log("reset", id)

	if request := w.manifest.Spec.Reset; request == nil || request.NetworkID != id {
		w.violate(11, "the chain %s is reset, but the request is %+v", id, request)
	}
	if slices.Contains(s.deleted, id) {
		w.violate(11, "the chain %s is reset twice", id)
	}
	s.deleted = append(s.deleted, id)
	s.isDeleting = true
}

func (s *resetScenario) checkDeletion() {
	if !s.isDeleting {
		s.world.violate(11, "the chain %s is deleted without a committed reset", s.world.chain.id)
	}
}

func (s *resetScenario) checkForce(v *view, i int) {
	w := s.world
	w.log("forced reset", nodeNames[i])

	p := v.cluster.members[i].pod
	if p.host == nil {
		return
	}
	if h := v.hosts[p.host.index]; h.exists && !h.isSilent {
		w.violate(11, "the pod of %s is deleted by force, although %s works", nodeNames[i], p.host)
	}
}

// checkLoop precedes each step of the control loop, which starts pods.
func (s *resetScenario) checkLoop() {
	if s.isDeleting {
		s.world.violate(11, "pods can start in the middle of a reset")
	}
}

func (s *resetScenario) checkInstallation(next *nextChain) {
	w := s.world
	w.log("new chain", next.chain.id)

	if next.hasOldObjects(&w.cluster) {
		w.violate(11, "the new chain starts next to objects of the old one")
	}
	if w.status.NetworkID != next.chain.id.String() {
		w.violate(11, "the chain %s starts, but the status has announced %s", next.chain.id, w.status.NetworkID)
	}
	s.isDeleting = false
}

func (s *resetScenario) checkEvent(e converge.Event) {
	if e.IsWarning && (s.isDeleting || s.isCleanStart) {
		s.world.violate(11, "the reset causes the Event %s: %s", e.Reason, e.Message)
	}
}
