package convergetest

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
)

// This file has what people and other controllers do to the objects of a network.

// restartSets is kubectl rollout restart statefulset.
func (u *user) restartSets() {
	w := u.world
	w.log("rollout restart")
	u.lastEdit = w.now

	for i := range w.cluster.members {
		set := &w.cluster.members[i].set
		if *set == (statefulSet{}) {
			continue
		}

		w.api.patch(w.api.set(i), fmt.Sprintf(`{"spec":{"template":{"metadata":{"annotations":{%q:"%d"}}}}}`, restartAnnotation, w.now))
		if set.isHeld {
			continue
		}

		// The operator answers for this restart if it has had time to hold the pod.
		longAgo := w.now - 3*reactionTime - w.minReady()
		if w.wasUpBefore(i, longAgo) && max(w.operator.lastDisruption, w.operator.lastInaction) < longAgo {
			set.decision = w.informed()
		} else {
			set.decision = decision{}
		}
	}
}

// scaleDown is kubectl scale --replicas=0.
func (u *user) scaleDown() {
	w := u.world
	i := u.randomNode()
	if m := &w.cluster.members[i]; m.hasSet() {
		w.log("kubectl scale", nodeNames[i])
		w.api.patch(w.api.set(i), `{"spec":{"replicas":0}}`)
		m.set.decision = decision{}
		w.safety.surprise()
	}
}

// deleteSet spares the validators of which nothing else would be left.
func (u *user) deleteSet() {
	w := u.world
	i := u.randomNode()
	if m := &w.cluster.members[i]; m.hasSet() && m.hasSecret && findSpec(&w.manifest.Spec, nodeNames[i]) != nil {
		w.log("deleted StatefulSet", nodeNames[i])
		w.api.delete(w.api.set(i))
		w.safety.surprise() // also if the pod is already ending
	}
}

func (u *user) deleteClaim() {
	w := u.world
	i := u.randomNode()
	if m := &w.cluster.members[i]; m.hasClaim && m.claimDeletedAt == 0 {
		w.log("deleted claim", nodeNames[i])
		w.api.delete(w.api.claim(i))
		w.safety.surprise()
	}
}

// enforcePolicy stands for quotas and admission policies.
func (u *user) enforcePolicy() {
	w := u.world
	w.cluster.rejected = pick(w, setWrites, budgetWrites, podCreations)
	w.log("policy", w.cluster.rejected)
	w.safety.surprise()
}

func (u *user) liftPolicy() {
	w := u.world
	if w.cluster.rejected != "" {
		w.log("lifted policy")
		w.cluster.rejected = ""
		u.lastEdit = w.now
	}
}

func (u *user) invalidateTemplate() {
	u.edit("invalid template", func(s *v1alpha1.PosNetworkSpec) { s.Image = fmt.Sprint(invalidImage, u.world.now) })
}

func (u *user) useCrashingImage() {
	u.edit("crashing image", func(s *v1alpha1.PosNetworkSpec) { s.Image = fmt.Sprint(crashingImage, u.world.now) })
}

// disconnect takes the peers from one node or from all, as a failure of DNS does. They still respond.
func (u *user) disconnect() {
	w := u.world
	until := w.now + w.between(20, 150)
	one := pick(w, u.randomNode(), u.randomNode(), u.randomNode(), -1)

	for i := range u.usedNames {
		if i == one || one < 0 {
			w.nodes[i].isolatedUntil = until
			w.log("disconnection", nodeNames[i], "until", until)
		}
	}
	w.safety.surprise()
}
