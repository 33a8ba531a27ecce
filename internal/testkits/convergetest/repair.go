package convergetest

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// remedy is what a user does about a phrase in the status.
type remedy struct {
	phrase  string
	applies func(*user) bool // the cause is real
	apply   func(*user)
}

var remedies = []remedy{
	{"estore it from a backup", (*user).hasLostSecret, (*user).restoreSecrets},
	{"Restore its Secret", (*user).hasLostSecret, (*user).restoreSecrets},
	{"failed: secret", (*user).hasLostSecret, (*user).restoreSecrets},
	{string(noHost), (*user).hasBrokenImage, (*user).correctImages},
	{"cannot be brought back", (*user).hasSilentHost, func(u *user) { administrator{u.world}.repairHosts() }},
	{"is stuck on host", (*user).hasSilentHost, func(*user) {}}, // the next status shows the Node, which can be later than the pod
	{"unlock the key", (*user).hasLockedKey, (*user).unlockKeys},
	{"cannot pull image", (*user).hasBrokenImage, (*user).correctImages},
	{"keeps crashing", (*user).hasBrokenImage, (*user).correctImages},
	{"template is invalid", (*user).hasBrokenImage, (*user).correctImages},
	{"a policy rejects", (*user).hasPolicy, (*user).liftPolicy},
	{"its data ends with pod", (*user).hasDeletedClaim, (*user).deletePodsOfDeletedClaims},
	{"allowQuorumLoss to true", (*user).needsPause, (*user).allowPause},
	{"another name", (*user).hasPenalized, (*user).replacePenalized},
	{"the chain rejected", (*user).hasStakeChanges, (*user).revertStakes},
	{"Change the stakes in smaller steps", (*user).hasStakeChanges, (*user).revertStakes},
	{"Revert the change", (*user).hasStakeChanges, (*user).revertStakes},
}

// findRepair returns the remedy for a true cause that a message names; nil: it names none.
func (u *user) findRepair(message string) func(*user) {
	for _, r := range remedies {
		if strings.Contains(message, r.phrase) && r.applies(u) {
			return r.apply
		}
	}

	for i, m := range u.world.cluster.members {
		switch {
		case !m.pod.hasLastingFailure(), !strings.Contains(message, resources.PodName(networkKey.Name, nodeNames[i])):
		case m.pod.host.isSilent(): // the pod keeps the last report of its kubelet, until its deletion is overdue
			return func(*user) {}
		case u.world.manifest.Spec.Paused: // that holds back the edit which has corrected the cause
			return (*user).togglePause
		}
	}

	return nil
}

func (u *user) repair() {
	w := u.world
	message := w.message(v1alpha1.ConditionStalled)
	reason, _, _ := strings.Cut(message, ":")
	w.log("repair of "+reason, message)

	if apply := u.findRepair(message); apply != nil {
		apply(u)
	} else {
		w.violate(3, "the network is stalled, and no edit that it names helps: %s", message)
	}
}

func (u *user) hasLostSecret() bool {
	c := &u.world.cluster

	return c.isAuthorityLost || slices.ContainsFunc(c.members[:], member.hasLostKeys)
}

func (u *user) hasSilentHost() bool {
	return slices.ContainsFunc(u.world.fleet.hosts, (*host).isSilent)
}

func (u *user) hasPolicy() bool { return u.world.cluster.rejected != "" }

func (u *user) hasDeletedClaim() bool { return u.world.cluster.hasDeletedClaim() }

func (u *user) deletePodsOfDeletedClaims() {
	for i, m := range u.world.cluster.members {
		if m.claimDeletedAt != 0 {
			u.world.stop(i, crashed, decision{})
		}
	}
}

func (u *user) hasLockedKey() bool {
	return slices.ContainsFunc(u.world.cluster.members[:], func(m member) bool { return m.lockHost != nil })
}

// unlockKeys first shuts the lost hosts down.
func (u *user) unlockKeys() {
	w := u.world
	for i := range w.cluster.members {
		if m := &w.cluster.members[i]; m.lockHost.isLost() {
			u.unlockKey(i)
			u.lastEdit = w.now
			m.pod.isRunning = false
			w.fleet.orphans[i] = orphan{}
		}
	}
}

func (u *user) unlockKey(i int) {
	w := u.world
	if !w.cluster.members[i].hasSecret {
		u.restoreSecrets()
	}
	w.api.patch(w.api.keys(i), fmt.Sprintf(`{"metadata":{"annotations":{%q:null}}}`, v1alpha1.AnnotationKeyLock))
}

func (u *user) hasBrokenImage() bool {
	spec := &u.world.manifest.Spec

	return isBad(spec.Image) || spec.Template.NodeSelector != nil ||
		slices.ContainsFunc(spec.Validators, func(v v1alpha1.Validator) bool { return isBad(v.Image) })
}

func (u *user) correctImages() {
	u.edit("correct images", func(s *v1alpha1.PosNetworkSpec) {
		s.Template.NodeSelector = nil
		if isBad(s.Image) {
			s.Image = fmt.Sprint("image-", u.world.now)
		}
		for i := range s.Validators {
			if isBad(s.Validators[i].Image) {
				s.Validators[i].Image = ""
			}
		}
	})
}

// needsPause reports whether an outdated validator cannot be restarted without a pause, which the spec forbids.
func (u *user) needsPause() bool {
	w := u.world
	d := decision{manifest: w.manifest}
	if allowsPause(d) {
		return false
	}

	isIdle := w.chain.isIdle()
	for i, m := range w.cluster.members {
		isOutdated := m.pod.exists() && w.isOutdated(i, w.manifest)
		if isOutdated && (isIdle || w.safety.isInevitable(i, d)) {
			return true
		}
	}

	return false
}

func (u *user) allowPause() {
	u.edit("allow pause", func(s *v1alpha1.PosNetworkSpec) { s.Disruption.AllowQuorumLoss = ptr.To(true) })
}

func (u *user) isPenalized(v v1alpha1.Validator) bool {
	w := u.world

	return v.Stake > 0 && isOutForGood(w.chain.report().Find(w.cluster.members[indexOf(v.Name)].keys.sign))
}

func (u *user) hasPenalized() bool {
	return slices.ContainsFunc(u.world.manifest.Spec.Validators, u.isPenalized)
}

func (u *user) replacePenalized() {
	u.edit("replace penalized", func(s *v1alpha1.PosNetworkSpec) {
		i := slices.IndexFunc(s.Validators, u.isPenalized)
		s.Validators[i].Name = nodeNames[u.usedNames]
		u.usedNames++
	})
}

func (u *user) hasStakeChanges() bool {
	w := u.world

	return len(w.chain.report().Changes(desiredValidators(&w.manifest.Spec, &w.cluster))) > 0
}

// revertStakes lists the validators that the chain has.
func (u *user) revertStakes() {
	chain := u.world.chain.report()
	u.edit("revert stakes", func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = nil
		for _, v := range chain.Members().Validators {
			if v.Stake > 0 {
				commission := int32(chain.Find(v.Key).CommissionPercent)
				s.Validators = append(s.Validators,
					v1alpha1.Validator{Name: v.Name, Stake: int64(v.Stake), CommissionPercent: commission})
			}
		}
	})
}
