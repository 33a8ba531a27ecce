package convergetest

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/node/types"
)

const (
	// resetTimeout lets a pod on a silent host become stuck, while the operator keeps restarting.
	resetTimeout second = 400
	// foreignChain is the id in a manifest that was copied from another network.
	foreignChain = "foreign"
	snapshotName = "accounts"
)

// resetScenario is a user who resets a damaged network instead of repairing it. It checks invariant 11.
type resetScenario struct {
	world   *world
	deleted []string         // the ids of the chains whose reset was committed
	backups []*corev1.Secret // of the prepared Secret

	isRequested  bool // until the next chain is installed
	isDeleting   bool // from the commit to the end of the prepared Secret
	isCleanStart bool // a new chain is starting, and no lasting fault is in its way
}

func (s *resetScenario) play() {
	w := s.world
	isMoving := func(m member) bool { return m.isMoving }
	for end := w.now + pick(w, w.between(1, faultDuration), faultDuration); w.now < end && w.continues(); {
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
	w.health.isDisturbed = true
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
	if w.manifest.Spec.Paused {
		w.user.togglePause()
	}
	if !w.oneIn(4) {
		w.user.correctImages()
		w.user.liftPolicy()
	}
	s.request(old.id.String())
	s.isRequested = true
	defer func() { s.isRequested = false }()

	for deadline := w.now + resetTimeout; (w.chain == old || s.isDeleting) && w.violation == nil; w.tick() {
		if w.oneIn(5) {
			s.request(pick(w, old.id.String(), old.id.String(), foreignChain, ""))
		}
		if w.isTrue(v1alpha1.ConditionStalled) && strings.Contains(w.message(v1alpha1.ConditionStalled), "reset has not deleted") {
			w.log("refused reset")
			w.user.correctImages()
			w.user.liftPolicy()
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

// requestWithSnapshot applies a snapshot and the request together. The snapshot takes longer than any lag of the cache.
func (s *resetScenario) requestWithSnapshot() {
	w := s.world
	w.api.create(&v1alpha1.PosSnapshot{ObjectMeta: objectMeta(snapshotName), Spec: v1alpha1.PosSnapshotSpec{Network: networkKey.Name}})
	s.request(w.chain.id.String())
	w.wait(maxLag + 1)

	taken := find[*v1alpha1.PosSnapshot](w.api, snapshotName).DeepCopy()
	taken.Status.Hash = types.Hash{1}.String()
	w.api.server.Put(taken)
}

// awaitReady ends the temporary faults. Lost hosts stay lost.
func (s *resetScenario) awaitReady() {
	w := s.world
	w.user.endFaults()
	w.operator.outages.isolatedUntil = 0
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
			w.api.create(pick(w, s.backups...))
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
	if s.isPrepared() {
		w.violate(11, "a prepared Secret remains")
	}
}

func (s *resetScenario) isPrepared() bool {
	return find[*corev1.Secret](s.world.api, nextChainName) != nil
}

func (s *resetScenario) isComplete() bool {
	return len(s.deleted) > 0 && !s.isPrepared() && reset.HasState(s.world.network(), v1alpha1.ResetComplete)
}

func (s *resetScenario) noteBackup(prepared *corev1.Secret) { s.backups = append(s.backups, prepared) }

// checkStatus precedes each write of a status.
func (s *resetScenario) checkStatus(next v1alpha1.PosNetworkStatus) {
	w := s.world
	isRunning := next.Reset != nil && next.Reset.State == v1alpha1.ResetRunning

	switch isOtherChain := next.NetworkID != w.status.NetworkID; {
	case s.isDeleting && (isOtherChain || !isRunning):
		w.violate(11, "the status gives up the committed chain %s: %+v", w.status.NetworkID, next.Reset)
	case isRunning && isOtherChain:
		s.checkCommit()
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
	if snapshot := find[*v1alpha1.PosSnapshot](w.api, snapshotName); snapshot != nil && snapshot.Status.Hash == "" {
		w.violate(11, "the chain %s is reset before its snapshot is taken", id)
	}
	if spec := w.manifest.Spec; !spec.Hibernate { // a suspended network is trusted with its images
		for _, v := range spec.Validators {
			if image := cmp.Or(v.Image, spec.Image); isMissing(image) {
				w.violate(11, "the chain %s is reset, although %s cannot get its image %s", id, v.Name, image)
			}
		}
	}
	s.deleted = append(s.deleted, id)
	s.isDeleting = true
}

// checkForce precedes the removal of a pod without its kubelet.
func (s *resetScenario) checkForce(i int, d decision) {
	w := s.world
	w.log("forced reset", nodeNames[i])

	h := w.cluster.members[i].pod.host
	if !s.isDeleting {
		w.violate(7, "the pod of %s is deleted by force, without a reset", nodeNames[i])
	}

	// Kubernetes reports a silent kubelet in its Node and in its pods. The cache can show either one first.
	viewed := d.hosts.hosts[h.index]
	if showsLoss := !viewed.exists || viewed.isSilent || d.pods.cluster.members[i].pod.isHostLost; !showsLoss {
		w.violate(11, "the pod of %s is deleted by force, although %s works", nodeNames[i], h)
	}
}

// checkStart precedes the creation of a StatefulSet.
func (s *resetScenario) checkStart(name string) {
	if s.isDeleting {
		s.world.violate(11, "StatefulSet %s can start a pod in the middle of a reset", name)
	}
}

// checkInstallation precedes the first use of a genesis.
func (s *resetScenario) checkInstallation(id types.Hash) {
	w := s.world
	if !s.isDeleting {
		return
	}

	if w.status.NetworkID != id.String() {
		w.violate(11, "the chain %s starts, but the status has announced %s", id, w.status.NetworkID)
	}
	if faults := w.manifest.Annotations[v1alpha1.AnnotationFaults]; faults != "" {
		w.violate(11, "the new chain inherits the faults %s", faults)
	}
}

// checkEnd precedes the deletion of the prepared Secret.
func (s *resetScenario) checkEnd() {
	w := s.world
	if !s.isDeleting {
		w.log("abandoned reset")
		return
	}

	if w.chain.id.String() != w.status.NetworkID {
		w.violate(11, "the committed chain %s is deleted before its installation", w.status.NetworkID)
	}
	for _, v := range w.chain.genesis.Validators {
		if m := w.cluster.members[indexOf(v.Name)]; !m.hasSecret || m.keys.sign != v.Key {
			w.violate(11, "the reset ends without the new keys of %s", v.Name)
		}
	}
	s.isDeleting = false
}

func (s *resetScenario) checkEvent(e event) {
	isAlarm := e.Reason == converge.EventQuorumLost || e.Reason == converge.EventBlocksLost
	if isAlarm && (s.isDeleting || s.isCleanStart) {
		s.world.violate(11, "the reset causes the Event %s: %s", e.Reason, e.Message)
	}
}
