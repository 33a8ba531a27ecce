package convergetest

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// maxValidators of a spec leaves names for replacements.
const maxValidators = 8

// user edits the manifest and causes faults.
type user struct {
	world     *world
	faults    []func(*user) // those of this run
	interval  int           // mean time between two
	specs     []*v1alpha1.PosNetworkSpec
	drainEnd  second
	backups   []*corev1.Secret // of those that it has deleted
	lastEdit  second
	usedNames int
}

// allFaults has edits more than once, so that most runs have them.
var allFaults = []func(*user){
	(*user).changeImage, (*user).changeImage, (*user).changeImage, (*user).breakImage, (*user).changeRule,
	(*user).changeOwnImage, (*user).changeOwnImage,
	(*user).changeStake, (*user).changeStake, (*user).scaleStakes, (*user).changeCommission,
	(*user).addValidator, (*user).addValidator, (*user).removeValidator, (*user).removeValidator,
	(*user).outgrow, (*user).revert, (*user).revert, (*user).toggleQuorumLoss, (*user).toggleHibernation,
	(*user).drain, (*user).drain, (*user).drain, (*user).replaceVolume, (*user).stopByFault,
	(*user).loseSecret, (*user).loseAuthority, (*user).restoreSecrets, (*user).hang, (*user).hang, (*user).crash,
	(*user).delegate, (*user).undelegate, (*user).signTwice, (*user).refuseRecords, (*user).refuseRecords,
	(*user).restartOperator, (*user).restartOperator, (*user).delayPolls, (*user).isolateOperator, (*user).delayCache,
	(*user).breakImage, (*user).invalidateTemplate, (*user).useCrashingImage, (*user).disconnect, (*user).disconnect,
	(*user).restartSets, (*user).scaleDown, (*user).deleteSet, (*user).deleteClaim,
	(*user).enforcePolicy, (*user).liftPolicy, (*user).liftPolicy, (*user).liftPolicy,
	asAdministrator(administrator.closeHost), asAdministrator(administrator.preempt), (*user).misplacePods,
	asAdministrator(administrator.beginDrain), asAdministrator(administrator.beginDrain), asAdministrator(administrator.silence),
	asAdministrator(administrator.giveUp), asAdministrator(administrator.giveUp), (*user).replaceVolume,
	(*user).togglePause, (*user).toggleArchive, (*user).disconnectByFault, (*user).disturbRequests, (*user).delayCache,
}

// newUser creates the network. Each run has about half of the kinds of faults, so that they meet often.
func newUser(w *world) *user {
	u := &user{world: w, interval: pick(w, 5, 12, 25), usedNames: len(w.setup.spec.Validators)}
	for _, fault := range allFaults {
		if w.oneIn(2) {
			u.faults = append(u.faults, fault)
		}
	}

	u.faults = ThemeOf(w.Seed).addTo(u.faults)

	w.api.create(&v1alpha1.PosNetwork{ObjectMeta: objectMeta(networkKey.Name), Spec: *w.setup.spec})
	u.noteEdit("create")

	return u
}

func (u *user) act() {
	w := u.world
	if len(u.faults) > 0 && w.oneIn(u.interval) {
		w.health.isDisturbed = true
		pick(w, u.faults...)(u)
	}

	if w.now < u.drainEnd {
		w.evict(u.randomNode())
	}
	administrator{w}.evictCordoned()
}

// endFaults leaves the damage that does not end by itself. A chain without blocks is such damage, but no status can
// call it so.
func (u *user) endFaults() {
	w := u.world
	w.log("end of faults")

	for i := range w.nodes {
		if !w.cluster.members[i].pod.host.isSilent() {
			w.nodes[i].hangsUntil = min(w.nodes[i].hangsUntil, w.now)
		}
		w.nodes[i].isolatedUntil = 0
	}
	w.operator.outages.flakyUntil = 0
	u.clearFaults()
	if w.manifest.Spec.Paused {
		u.togglePause()
	}
	if w.manifest.Spec.Builder.When != eagerRule {
		u.setRule(eagerRule)
	}
}

// edit changes the manifest, unless no validator would be left.
func (u *user) edit(kind string, change func(*v1alpha1.PosNetworkSpec)) {
	w := u.world
	next := w.network().DeepCopy()
	change(&next.Spec)
	if !slices.ContainsFunc(next.Spec.Validators, func(v v1alpha1.Validator) bool { return v.Stake > 0 }) {
		return
	}

	w.api.update(next)
	u.noteEdit(kind)
}

func (u *user) noteEdit(kind string) {
	w, next := u.world, u.world.manifest
	u.specs = append(u.specs, &next.Spec)
	u.lastEdit = w.now

	var stakes []string
	for _, v := range next.Spec.Validators {
		entry := strings.TrimSuffix(fmt.Sprint(v.Name, ":", v.Stake, ":", v.Image), ":")
		if v.Storage != nil {
			entry += ":archive"
		}
		stakes = append(stakes, entry)
	}
	w.log(kind, stakes, next.Spec.Image, next.Spec.Builder.When, next.Spec.Template.NodeSelector,
		"allowQuorumLoss", *next.Spec.Disruption.AllowQuorumLoss, "hibernate", next.Spec.Hibernate, "paused", next.Spec.Paused)
}

func (u *user) randomNode() int { return u.world.rng.IntN(u.usedNames) }

func (u *user) randomEntry(spec *v1alpha1.PosNetworkSpec) *v1alpha1.Validator {
	return &spec.Validators[u.world.rng.IntN(len(spec.Validators))]
}

// changeImage also corrects the placement.
func (u *user) changeImage() {
	u.edit("new image", func(s *v1alpha1.PosNetworkSpec) {
		s.Image = fmt.Sprint("image-", u.world.now)
		s.Template.NodeSelector = nil
	})
}

func (u *user) breakImage() {
	u.edit("bad image", func(s *v1alpha1.PosNetworkSpec) { s.Image = fmt.Sprint(missingImage, u.world.now) })
}

func (u *user) misplacePods() {
	u.edit("bad placement", func(s *v1alpha1.PosNetworkSpec) {
		s.Template.NodeSelector = map[string]string{poolLabel: fmt.Sprint("pool-", u.world.now)}
	})
}

// changeOwnImage begins or ends a canary.
func (u *user) changeOwnImage() {
	w := u.world
	u.edit("own image", func(s *v1alpha1.PosNetworkSpec) {
		u.randomEntry(s).Image = pick(w, "", s.Image, fmt.Sprint("canary-", w.now), fmt.Sprint(missingImage, w.now))
	})
}

func (u *user) changeRule() { u.setRule(pick(u.world, eagerRule, lazyRule, stuckRule)) }

func (u *user) setRule(rule string) {
	u.edit("new rule", func(s *v1alpha1.PosNetworkSpec) { s.Builder.When = rule })
}

func (u *user) changeStake() {
	u.edit("new stake", func(s *v1alpha1.PosNetworkSpec) {
		u.randomEntry(s).Stake = pick(u.world, 0, randomStake(u.world), 1000)
	})
}

// outgrow adds enough validators to be a quorum without the few that a network may have had.
func (u *user) outgrow() {
	for range 4 {
		u.addValidator()
	}
}

func (u *user) scaleStakes() {
	u.edit("double stakes", func(s *v1alpha1.PosNetworkSpec) {
		for i := range s.Validators {
			s.Validators[i].Stake *= 2
		}
	})
}

func (u *user) changeCommission() {
	if u.world.chain.staking != nil {
		u.edit("new commission", func(s *v1alpha1.PosNetworkSpec) { u.randomEntry(s).CommissionPercent++ })
	}
}

// addValidator adds a new name, or one that was removed.
func (u *user) addValidator() {
	i := min(u.world.rng.IntN(2*u.usedNames), u.usedNames)
	if i >= maxValidators || findSpec(&u.world.manifest.Spec, nodeNames[i]) != nil {
		return
	}

	u.usedNames = max(u.usedNames, i+1)
	u.edit("add", func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = append(s.Validators, v1alpha1.Validator{Name: nodeNames[i], Stake: randomStake(u.world)})
	})
}

func (u *user) removeValidator() {
	u.edit("remove", func(s *v1alpha1.PosNetworkSpec) {
		i := u.world.rng.IntN(len(s.Validators))
		s.Validators = slices.Delete(s.Validators, i, i+1)
	})
}

func (u *user) revert() {
	earlier := u.specs[max(0, len(u.specs)-pick(u.world, 2, 2, 3, 5))]
	u.edit("revert", func(s *v1alpha1.PosNetworkSpec) { *s = *earlier.DeepCopy() })
}

func (u *user) toggleQuorumLoss() {
	u.edit("toggle allowQuorumLoss", func(s *v1alpha1.PosNetworkSpec) {
		s.Disruption.AllowQuorumLoss = ptr.To(!*s.Disruption.AllowQuorumLoss)
	})
}

func (u *user) toggleHibernation() {
	u.edit("toggle hibernate", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = !s.Hibernate })
}

func (u *user) togglePause() {
	u.edit("toggle pause", func(s *v1alpha1.PosNetworkSpec) { s.Paused = !s.Paused })
}

func (u *user) toggleArchive() {
	u.edit("toggle archive", func(s *v1alpha1.PosNetworkSpec) {
		if v := u.randomEntry(s); v.Storage == nil {
			v.Storage = &v1alpha1.StorageOverride{Archive: true}
		} else {
			v.Storage = nil
		}
	})
}

func (u *user) drain() { u.drainEnd = u.world.now + u.world.between(3, 40) }

func (u *user) stopByFault() { u.orderFault("stop", u.randomNode(), u.world.between(10, 90)) }

func (u *user) disconnectByFault() {
	u.orderFault("disconnect", u.randomNode(), u.world.between(10, 90))
}

func (u *user) loseSecret() {
	w := u.world
	i := u.randomNode()
	if m := &w.cluster.members[i]; m.hasSecret && m.hasSet() {
		w.log("lost Secret", nodeNames[i])
		u.deleteSecret(w.api.keys(i))
		w.safety.lostSecret[i] = w.now
	}
}

func (u *user) loseAuthority() {
	w := u.world
	if !w.cluster.isAuthorityLost {
		w.log("lost authority")
		u.deleteSecret(find[*corev1.Secret](w.api, resources.AuthorityName(networkKey.Name)))
		w.safety.surprise()
	}
}

func (u *user) deleteSecret(secret *corev1.Secret) {
	u.backups = append(u.backups, secret)
	u.world.api.delete(secret)
}

func (u *user) restoreSecrets() {
	w := u.world
	w.log("restored Secrets")
	u.lastEdit = w.now
	if w.cluster.isAuthorityLost {
		w.safety.surprise()
	}

	for _, backup := range slices.Backward(u.backups) {
		i := indexOf(backup.Labels[v1alpha1.LabelValidator])
		if isNeeded := i < 0 || w.cluster.members[i].hasLostKeys(); isNeeded && find[*corev1.Secret](w.api, backup.Name) == nil {
			w.api.create(backup)
		}
	}
	u.backups = nil
}

func (u *user) hang() {
	w := u.world
	i := u.randomNode()
	if n := &w.nodes[i]; w.responds(i) {
		n.hangsFrom = w.now
		n.hangsUntil = w.now + pick(w, w.between(2, 8), w.between(20, 150))
		w.log("hang", nodeNames[i], "until", n.hangsUntil)
		w.safety.surprise()
	}
}

func (u *user) crash() { u.world.stop(u.randomNode(), crashed, decision{}) }

// order adds a record of a stranger to the next block.
func (u *user) order(kind string, apply func(*staking.Block, types.PublicKey) error) {
	w := u.world
	if w.chain.staking == nil {
		return
	}

	i := u.randomNode()
	w.chain.orders = append(w.chain.orders, func(b *staking.Block) {
		if apply(b, w.cluster.members[i].keys.sign) == nil {
			w.log(kind, nodeNames[i])
			w.safety.noteDelegation()
		}
	})
}

func (u *user) delegate() {
	amount := uint64(randomStake(u.world))
	u.order("delegation", func(b *staking.Block, validator types.PublicKey) error {
		return b.Delegate(delegator, validator, amount)
	})
}

func (u *user) undelegate() {
	u.order("undelegation", func(b *staking.Block, validator types.PublicKey) error {
		return b.Undelegate(delegator, validator, 0, true)
	})
}

func (u *user) signTwice() {
	if u.world.oneIn(2) {
		u.order("evidence", func(b *staking.Block, validator types.PublicKey) error {
			return b.Ban(validator, b.Height(), types.Hash{1})
		})
	}
}

// refuseRecords stands for the rules by which a chain with staking rejects tokens, and which the loop does not know.
func (u *user) refuseRecords() {
	w := u.world
	i := u.randomNode()
	w.chain.refusedUntil[i] = min(w.now+w.between(30, 150), w.faultsEnd)
	w.log("refused records", nodeNames[i], "until", w.chain.refusedUntil[i])
}

// restartOperator sometimes comes with a node that hangs, as after the failure of a host, and with a new image, as
// after an upgrade.
func (u *user) restartOperator() {
	w := u.world
	w.operator.restart(pick(w, 1, w.between(2, 60)))
	w.log("operator restart", "until", w.operator.downUntil)

	if w.oneIn(3) {
		u.hang()
	}
	if w.oneIn(2) {
		u.changeImage()
	}
}

func (u *user) delayPolls() {
	w := u.world
	w.operator.outages.lateUntil = w.now + w.between(5, 60)
	w.log("late polls", "until", w.operator.outages.lateUntil)
}

func (u *user) isolateOperator() {
	w := u.world
	w.operator.outages.isolatedUntil = w.now + pick(w, w.between(2, 60), w.between(60, 120))
	w.log("isolated operator", "until", w.operator.outages.isolatedUntil)
}

// delayCache gives all kinds the same lag, or each its own.
func (u *user) delayCache() {
	w := u.world
	lag, isEven := w.between(0, maxLag), w.oneIn(3)
	for _, kind := range cachedKinds {
		if !isEven {
			lag = pick(w, 0, w.between(1, maxLag))
		}
		w.operator.informers.lags[kind] = lag
	}
	w.log("cache lag", w.operator.informers.lags)
}

func (u *user) disturbRequests() {
	w := u.world
	w.operator.outages.flakyUntil = w.now + w.between(5, 60)
	w.log("flaky API server", "until", w.operator.outages.flakyUntil)
}

// disturbMove sometimes ends the operator or the host between the deletions of a claim and its pod.
func (u *user) disturbMove(i int, viewed pod) {
	w := u.world
	m := &w.cluster.members[i]

	switch {
	case m.pod.uid != viewed.uid:
		w.safety.surprise()
	case w.now >= w.faultsEnd:
	case w.oneIn(10):
		w.log("interrupted move", nodeNames[i])
		w.safety.surprise()
		w.operator.restart(w.between(1, 10))
	case w.oneIn(5):
		administrator{w}.silence(m.claimHost)
	}
}
