package convergetest

import (
	"reflect"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	kube "sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/testkits/memcluster"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// writeAudit checks each write of the operator against the true state before it.
type writeAudit struct {
	world *world

	isReplacingEmptyChain bool     // from its first deletion to the next genesis, or to noteStep
	announcedLosses       []string // the messages of the Events BlocksLost of earlier reconciles
}

// check precedes the effect of a write. i is the member of the object, or -1.
func (a *writeAudit) check(e memcluster.Event, i int, by *attempt) {
	w := a.world
	if n, isNetwork := e.New.(*v1alpha1.PosNetwork); isNetwork {
		by.hasStatus = by.hasStatus || !reflect.DeepEqual(n.Status, w.status)
		w.resets.checkStatus(n.Status)
		a.checkRetention(n)
		return
	}

	a.checkPause(e, by)
	if e.Old == nil {
		a.checkCreation(e, i)
	}
	if isDeletion(e) {
		a.checkDeletion(e, i, by)
	} else if i >= 0 {
		a.checkKey(e.New, i)
	}
}

// checkRetention checks that a user who has waited for the generation can delete a network without losing its data.
func (a *writeAudit) checkRetention(n *v1alpha1.PosNetwork) {
	w := a.world
	isNewlyObserved := n.Status.ObservedGeneration == n.Generation && w.status.ObservedGeneration != n.Generation
	if !isNewlyObserved || n.Spec.Storage.WhenDeleted == v1alpha1.DeleteVolumes {
		return
	}

	var data []kube.Object
	for _, secret := range memcluster.All[*corev1.Secret](w.api.server) {
		data = append(data, secret)
	}
	for _, claim := range memcluster.All[*corev1.PersistentVolumeClaim](w.api.server) {
		data = append(data, claim)
	}

	for _, o := range data {
		if len(o.GetOwnerReferences()) > 0 && o.GetName() != nextChainName && o.GetDeletionTimestamp() == nil {
			w.violate(6, "the status has observed the policy Retain, but %s would be deleted with the network", o.GetName())
		}
	}
}

// checkKey checks what the Secret and the StatefulSet of a member say about its key.
func (a *writeAudit) checkKey(o kube.Object, i int) {
	w := a.world
	m := w.cluster.members[i]

	switch o.(type) {
	case *appsv1.StatefulSet:
		if key := o.GetAnnotations()[v1alpha1.AnnotationKey]; m.hasSecret && key != m.keys.sign.String() {
			w.violate(2, "the StatefulSet of %s gets the key %s, which its Secret does not have", nodeNames[i], key)
		}
	case *corev1.Secret:
		isUnlocked := m.lockHost != nil && o.GetAnnotations()[v1alpha1.AnnotationKeyLock] == ""
		mayRun := m.pod.host == m.lockHost || w.fleet.orphans[i].host != nil
		if lacksClaim := !m.hasClaim || m.claimDeletedAt != 0; isUnlocked && mayRun && lacksClaim {
			w.violate(7, "the key of %s is unlocked while its process may run on %s", nodeNames[i], m.lockHost)
		}
	}
}

// checkPause allows a paused network only what protects it: budgets, and the metadata of its data.
func (a *writeAudit) checkPause(e memcluster.Event, by *attempt) {
	if !by.manifest.Spec.Paused || e.Kind == budgetKind {
		return
	}

	switch {
	case e.Old == nil:
		a.world.violate(12, "%s %s is created during a pause", e.Kind, e.New.GetName())
	case e.Old.GetName() == nextChainName:
	case isDeletion(e), e.Old.GetGeneration() != e.New.GetGeneration():
		a.world.violate(12, "%s %s is changed during a pause", e.Kind, e.Old.GetName())
	}
}

func (a *writeAudit) checkCreation(e memcluster.Event, i int) {
	w := a.world
	switch o := e.New.(type) {
	case *corev1.Secret:
		if o.Name == nextChainName {
			w.resets.noteBackup(o)
		} else if i >= 0 && w.chain != nil && !a.isDiscarding() && w.chain.report().HasName(nodeNames[i]) {
			w.violate(2, "%s gets new keys, although the chain has others", nodeNames[i])
		}
	case *corev1.ConfigMap:
		if o.Name == resources.GenesisName(networkKey.Name) && must(resources.ReadGenesis(o)).Network() != w.chain.id {
			w.violate(11, "the nodes get another genesis than that of the authority")
		}
	case *appsv1.StatefulSet:
		w.resets.checkStart(o.Name)
	}
}

func (a *writeAudit) checkDeletion(e memcluster.Event, i int, by *attempt) {
	w, name := a.world, e.Old.GetName()
	isOfChain := name == resources.AuthorityName(networkKey.Name) || name == resources.GenesisName(networkKey.Name)
	isOfMember := i >= 0 && slices.Contains([]string{secretKind, claimKind, setKind}, e.Kind)
	if (isOfChain || isOfMember) && !w.resets.isDeleting && a.mayReplaceEmptyChain(by) {
		a.isReplacingEmptyChain = true
	}

	switch {
	case name == nextChainName:
		w.resets.checkEnd()
	case name == w.status.Endpoints.ConfigMap:
		w.violate(11, "the ConfigMap for applications is deleted, so that their pods cannot start")
	case e.Kind == podKind:
		if e.New == nil && e.Old.(*corev1.Pod).Spec.NodeName != "" {
			w.resets.checkForce(i, by.decision)
		}
		if m := w.cluster.members[i]; m.claimDeletedAt != 0 && !m.isMoving && slices.Contains(by.actions.Move, nodeNames[i]) {
			a.checkMove(i, by.decision) // a user has deleted the claim
		}
	case a.isDiscarding():
		a.checkDiscarding(e)
	case isOfChain:
		w.violate(11, "%s %s is deleted without a committed reset", e.Kind, name)
	case e.Kind == claimKind && slices.Contains(by.actions.Move, nodeNames[i]):
		a.checkMove(i, by.decision)
	case isOfMember:
		w.safety.checkRemoval(i, e.Kind, by.decision)
		if e.Kind == setKind {
			a.checkRemovedBlocks(i, by)
		}
	}
}

// checkRemovedBlocks checks that a removal waits for the last copy of a block within keepBlocks, or announces its loss.
func (a *writeAudit) checkRemovedBlocks(i int, by *attempt) {
	w := a.world
	if w.hasLostBlocks || !w.history.hasLastCopy(i) || !w.safety.knew(by.decision, removed) {
		return
	}

	namesNode := func(message string) bool { return strings.Contains(message, "with "+nodeNames[i]) }
	switch {
	case w.history.isFetchedFrom(i, by.decision):
		w.violate(6, "%s is removed with the last copy of a block within keepBlocks, which a peer is fetching", nodeNames[i])
	case !slices.ContainsFunc(slices.Concat(a.announcedLosses, lossEvents(by)), namesNode):
		w.violate(6, "%s is removed with the last copy of a block within keepBlocks, and no Event says so", nodeNames[i])
	}
}

// lossEvents returns the messages of a reconcile about the blocks that end with a node.
func lossEvents(by *attempt) (messages []string) {
	for _, e := range by.events {
		if e.Reason == converge.EventBlocksLost && e.isAboutValidator {
			messages = append(messages, e.Message)
		}
	}

	return messages
}

// isDiscarding reports whether the operator is deleting the whole chain.
func (a *writeAudit) isDiscarding() bool { return a.world.resets.isDeleting || a.isReplacingEmptyChain }

// noteStep precedes each step of the control loop, which runs only for a chain that the operator keeps. An interrupted
// replacement of an empty chain is over if that chain has got a block, so the usual checks apply to all later deletions.
func (a *writeAudit) noteStep() {
	if a.isReplacingEmptyChain && a.world.chain.height() > 0 {
		a.world.log("kept chain")
		a.isReplacingEmptyChain = false
	}
}

// mayReplaceEmptyChain reports whether a chain has no block, and a validator that the spec lacks.
func (a *writeAudit) mayReplaceEmptyChain(by *attempt) bool {
	c := a.world.chain
	isRemoved := func(v genesis.Validator) bool { return findSpec(&by.manifest.Spec, v.Name) == nil }

	return c.height() == 0 && slices.ContainsFunc(c.genesis.Validators, isRemoved)
}

func (a *writeAudit) checkDiscarding(e memcluster.Event) {
	w := a.world
	w.safety.surprise()

	if a.isReplacingEmptyChain && w.chain.height() > 0 {
		w.violate(6, "%s %s is deleted as part of an empty chain, which has %d blocks", e.Kind, e.Old.GetName(), w.chain.height())
	}
}

// causeOfDeletion returns why the operator ends the pod of a member.
func (a *writeAudit) causeOfDeletion(i int, usual cause) cause {
	w := a.world
	switch {
	case a.isDiscarding():
		return discarded
	case usual == removed:
		return removed
	case w.cluster.members[i].isMoving:
		return moved
	case slices.Contains(w.operator.current.actions.Stop, nodeNames[i]):
		return scaledDown
	}

	return usual
}

// checkNewChain precedes the first use of a genesis.
func (a *writeAudit) checkNewChain(id types.Hash) {
	w := a.world
	w.log("new chain", id)
	if w.chain != nil && !a.isDiscarding() {
		w.violate(11, "the chain %s is replaced without a reset", w.chain.id)
	}
	if a.isReplacingEmptyChain {
		w.log("replaced empty chain")
	}
	a.isReplacingEmptyChain = false

	for i, m := range w.cluster.members {
		if m.hasSet() || m.pod.exists() || m.hasClaim {
			w.violate(11, "the new chain starts next to the objects of %s", nodeNames[i])
		}
	}
	w.resets.checkInstallation(id)
}

// checkMove checks the invariants 6 and 7 before the first deletion of a move.
func (a *writeAudit) checkMove(i int, d decision) {
	w, name := a.world, nodeNames[i]
	m := &w.cluster.members[i]
	h := m.claimHost
	if h == nil {
		w.violate(6, "the new volume of %s is moved", name)
		return
	}

	object, orphan := d.hosts.hosts[h.index], w.fleet.orphans[i]
	viewedPod := d.pods.cluster.members[i].pod

	// A move off a lost host waits for the user, and holds up no other.
	isOtherMoving := slices.ContainsFunc(d.claims.cluster.members[:], func(m member) bool { return m.isMoving && !m.lockHost.isLost() })

	switch {
	case !w.movesVolumes(), object.exists && !object.closure.isDrain():
		w.violate(6, "the volume of %s is deleted without need", name)
	case (object.isSilent || !object.exists) && viewedPod.host != nil, orphan.host != nil && orphan.since < d.viewed:
		w.violate(7, "%s is moved while its process may run on %s", name, h)
	case viewedPod.host != nil && m.lockHost != h:
		w.violate(7, "%s is moved off %s without the lock of its key", name, h)
	case isOtherMoving:
		w.violate(6, "%s is moved at the same time as another node", name)
	case !w.safety.knew(d, moved):
	case w.hasLastCopy(i):
		w.violate(6, "%s is moved with the last copy of the chain", name)
	case w.history.hasLastArchive(i, d.manifest):
		w.violate(6, "%s is moved with blocks that only its archive has", name)
	case w.history.hasLastCopy(i):
		w.violate(6, "%s is moved with the last copy of a block within keepBlocks", name)
	}

	m.isMoving = true
	w.user.disturbMove(i, viewedPod)
}

// checkReports follows each reconcile.
func (a *writeAudit) checkReports(by *attempt) {
	a.announcedLosses = append(a.announcedLosses, lossEvents(by)...)
}
