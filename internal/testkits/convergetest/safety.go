package convergetest

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// reactionTime is how long the operator may act on an earlier state of the nodes.
	reactionTime second = 20
	// idleTime is how long a chain with a quorum must lack blocks before waiting for one counts as useless.
	idleTime second = 25
	// revertBlocks is the number of blocks after which a reverted change must not be executed any more.
	revertBlocks = 15
	// settleBlocks are enough for a jail term and two epochs.
	settleBlocks = 170
)

// safety checks the invariants 1 and 2, and that reverted changes are not executed.
//
// No driver can react to what it has not seen yet. Each involuntary event is therefore a surprise, which excuses the
// decisions that were made on an earlier view.
type safety struct {
	world          *world
	lastSurprise   second
	lastEviction   second // a surprise for all decisions but other evictions, which Kubernetes counts at once
	lastNewSet     second
	lastDelegation uint64         // height
	isEvicted      [maxNodes]bool // while it was ready, and has not run since
	lostSecret     [maxNodes]second
	stopped        [maxNodes]decision // of the last voluntary stop, unless it was free to pause the chain
	records        []executedRecord
	wantedAt       map[wantedStake]uint64 // the last height at which a spec had it
}

type executedRecord struct {
	decision
	height uint64
}

type wantedStake struct {
	name  string
	stake uint64
}

func (s *safety) surprise() { s.lastSurprise = s.world.now }

func (s *safety) noteDelegation() {
	s.surprise()
	s.lastDelegation = s.world.chain.height() + 1
}

// noteReady covers a pod that budgets count before a poll can show that it has no peers.
func (s *safety) noteReady(i int) {
	if s.world.isIsolated(i) {
		s.surprise()
	}
}

// noteSpec is called each second.
func (s *safety) noteSpec() {
	w := s.world
	if s.wantedAt == nil {
		s.wantedAt = map[wantedStake]uint64{}
	}

	for _, name := range nodeNames[:w.user.usedNames] {
		wanted := wantedStake{name: name}
		if v := findSpec(&w.manifest.Spec, name); v != nil {
			wanted.stake = uint64(v.Stake)
		}
		s.wantedAt[wanted] = w.chain.height()
	}
}

// knew reports whether a decision was made after all surprises were visible.
func (s *safety) knew(d decision, why cause) bool {
	known := min(d.viewed, d.polled)
	if why == evicted {
		return s.lastSurprise < known
	}
	if why == restarted || why == moved {
		known = max(known, s.world.now-reactionTime)
	}

	return max(s.lastSurprise, s.lastEviction) < known
}

func (s *safety) checkStop(i int, why cause, d decision) {
	w := s.world
	m, name := w.cluster.members[i], nodeNames[i]
	if d.manifest == nil { // a user has caused it
		why = crashed
	}
	if m.pod.host.isSilent() && !m.pod.isReady { // no budget protects it, and only the return of its kubelet would end it
		s.surprise()
	}

	isVoluntary := why == restarted || why == scaledDown || why == evicted && m.pod.isRunning
	if isVoluntary && m.claimDeletedAt != 0 && max(m.claimDeletedAt, m.pod.startAt) < d.viewed && m.protectsClaim() {
		w.violate(6, "the %s of %s has ended the pod that kept its deleted volume", why, name)
	}
	if why != crashed && why != removed && why != discarded && m.pod.isRunning && m.hasLostKeys() &&
		max(s.lostSecret[i], w.nodes[i].readyAt) < d.viewed {
		w.violate(2, "the %s of %s has ended the last process with its key", why, name)
	}

	s.stopped[i] = decision{}
	switch why {
	case crashed, scaledDown: // tests and hibernation may stop the chain
		s.surprise()
	case restarted:
		s.checkReturn(i, d)
		s.checkMaintenance(i, d)
		s.checkQuorum(i, why, d)
	case evicted:
		s.checkCopies(i, d)
		s.checkQuorum(i, why, d)
		s.lastEviction = w.now
		if w.isUp(i) && !m.pod.isReady { // no budget protects a node before its probe has passed
			s.surprise()
		}
	case replaced:
		s.checkQuorum(i, why, d)
		s.surprise()
	case moved:
		s.checkMaintenance(i, d)
		s.checkQuorum(i, why, d)
	case removed, discarded:
	}
}

// checkReturn checks that a rollout stops no working pod whose host would not take the next one.
func (s *safety) checkReturn(i int, d decision) {
	w := s.world
	if w.setup.isBlind { // a limit in docs/hosts.md
		return
	}

	if p := d.pods.cluster.members[i].pod; p.isReady && w.isUp(i) && d.hosts.hosts[p.host.index].closure != open {
		w.violate(2, "the restart of %s has ended a pod that cannot return to %s", nodeNames[i], p.host)
	}
}

// checkCopies checks that an eviction leaves a node, if others have been evicted.
func (s *safety) checkCopies(i int, d decision) {
	w := s.world
	if !w.cluster.members[i].pod.isReady {
		return
	}

	s.isEvicted[i] = true
	evictions := 0
	for k, m := range w.cluster.members {
		if m.hasSet() && !s.isEvicted[k] {
			return
		}
		if m.hasSet() {
			evictions++
		}
	}

	if evictions > 1 && s.knew(d, evicted) {
		w.violate(6, "the eviction of %s has taken the last of %d copies of the chain", nodeNames[i], evictions)
	}
}

// endsDrain reports whether a stop belongs to a drain that cannot end without it: a validator waits for the same host, and
// those of other hosts run.
func (s *safety) endsDrain(i int, d decision) bool {
	w := s.world
	h := w.cluster.members[i].pod.host
	isAwaited := func(m member) bool { return m.pod.exists() && m.pod.host == nil && m.claimHost == h }
	isDownElsewhere := func(k int) bool { return w.cluster.members[k].claimHost != h && !w.isUp(k) }

	isDrained := !w.setup.isBlind && d.hosts.hosts[h.index].closure.isDrain() && slices.ContainsFunc(d.pods.cluster.members[:], isAwaited)

	return isDrained && w.stakeOf(w.chain.voters(), isDownElsewhere) == 0
}

func (s *safety) checkQuorum(i int, why cause, d decision) {
	w := s.world
	isVoterEvicted := why == evicted && w.isUp(i)
	if isVoterEvicted && allowsPause(d) && s.endsDrain(i, d) {
		w.log("drained host", nodeNames[i])
		s.surprise() // for the earlier eviction from that host
		return
	}

	if !w.wasUpBefore(i, min(d.viewed, d.polled)-readyDelay) {
		return
	}

	isLeft := func(k int) bool { return k != i && w.isUp(k) }
	if !w.canCommit(w.isUp) || w.canCommit(isLeft) {
		if why != replaced && s.knew(d, why) {
			s.stopped[i] = d
		} else if why == restarted || why == moved {
			s.surprise() // it has crossed an eviction or a fault
		}
		return
	}

	mayPause := allowsPause(d) && why != moved
	if mayPause && (s.lastSurprise >= d.polled || s.isInevitable(i, d)) {
		w.log("permitted pause", nodeNames[i])
	} else if s.knew(d, why) && !(why == replaced && s.hasChangedSince(d)) {
		w.violate(1, "the %s of %s has lost the quorum or the last proposer of %v", why, nodeNames[i], describeSet(w.chain.voters()))
	}
}

// hasChangedSince reports whether the status that a replacement has used lacks a restart or a new set.
func (s *safety) hasChangedSince(d decision) bool {
	return s.lastNewSet >= d.polled || slices.ContainsFunc(s.world.cluster.members[:], func(m member) bool {
		return m.pod.endAt >= d.viewed || m.pod.startAt >= d.viewed
	})
}

func allowsPause(d decision) bool { return *d.manifest.Spec.Disruption.AllowQuorumLoss }

// isInevitable reports whether the quorum needs a validator now or with the next block, and still would after any wait.
func (s *safety) isInevitable(i int, d decision) bool {
	w := s.world
	isOther := func(k int) bool { return k != i }

	isNeeded := !w.isQuorum(w.chain.voters(), isOther) || !w.isQuorum(w.chain.sets[w.chain.height()+2], isOther)

	// Changes of stake and of the draw need blocks, which an idle chain may never make.
	if w.chain.isIdle() {
		return isNeeded || !w.canCommit(isOther)
	}

	// The operator cannot know whether the chain will keep rejecting a change.
	return isNeeded && (!w.isQuorum(s.settledSet(d, false), isOther) || !w.isQuorum(s.settledSet(d, true), isOther))
}

// settledSet returns the validators after a long wait in which all nodes run.
func (s *safety) settledSet(d decision, isRefusalFinal bool) *types.ValidatorSet {
	w := s.world
	var changes []topology.StakeChange
	if !w.cluster.isAuthorityLost && !d.manifest.Spec.Paused {
		changes = w.chain.report().Changes(desiredValidators(&d.manifest.Spec, &w.cluster))
	}
	changes = slices.DeleteFunc(changes, func(c topology.StakeChange) bool {
		return isRefusalFinal && w.chain.rejected[wantedStake{c.Name, c.Stake}]
	})

	if w.chain.staking == nil {
		voters := w.chain.sets[w.chain.height()+2].List()
		for _, c := range changes {
			voters = slices.DeleteFunc(voters, func(v types.Validator) bool { return v.Key == c.Key })
			if c.Stake > 0 {
				voters = append(voters, types.Validator{Name: c.Name, Key: c.Key, VRFKey: c.VRFKey, Stake: c.Stake})
			}
		}
		if len(voters) == 0 { // no validator of the spec has keys yet
			return w.chain.voters()
		}
		return must(types.NewValidatorSet(voters))
	}

	state := w.chain.state()
	for range settleBlocks {
		b := state.Begin(func(types.PublicKey, uint64) {})
		b.Confirm(func(types.PublicKey) bool { return true })
		changes = slices.DeleteFunc(changes, func(c topology.StakeChange) bool { return configure(b, c.Record(), 0) == nil })
		for _, v := range b.Validators() {
			if v.Status == staking.Jailed {
				_ = b.Unjail(v.Key) // or with a later block
			}
		}
		state = b.Finish()
	}

	return must(types.NewValidatorSet(state.Voters()))
}

// checkMaintenance checks that a restart cannot jail. It may stop waiting for the record if chain or operator fail.
func (s *safety) checkMaintenance(i int, d decision) {
	w := s.world
	if !w.wasUpBefore(i, d.viewed-reactionTime) || w.isStopped(i) ||
		!w.chain.report().CountsAbsences(w.cluster.members[i].keys.sign) {
		return
	}

	const longestWait second = 75
	isDisturbed := w.now-max(w.chain.lastHalt, w.operator.lastDisruption, s.lastSurprise) < longestWait
	if wasLost := d.secrets.cluster.isAuthorityLost && w.cluster.isAuthorityLost; !isDisturbed || wasLost && s.knew(d, restarted) {
		w.violate(2, "the restart of %s counts as an absence", nodeNames[i])
	}
}

// checkNewSet checks that the quorum has survived a change of the validators, unless a stranger has caused it.
func (s *safety) checkNewSet() {
	w := s.world
	set := w.chain.voters()
	s.lastNewSet = w.now
	if w.canCommit(w.isUp) {
		return
	}

	isBlamed := func(i int) bool {
		d := s.stopped[i]
		return d.manifest != nil && s.lastSurprise < min(d.viewed, d.polled) && w.nodes[i].upSince == 0
	}
	if w.canCommit(func(i int) bool { return w.isUp(i) || isBlamed(i) }) {
		w.violate(1, "validators were stopped although the stakes were about to become %v", describeSet(set))
	}

	isRecent := func(height uint64) bool {
		return height > 0 && w.chain.height() <= height+w.chain.genesis.Params.Staking.EpochBlocks+3
	}
	causes := slices.DeleteFunc(slices.Clone(s.records), func(r executedRecord) bool { return !isRecent(r.height) })
	isExcused := func(r executedRecord) bool { return !s.knew(r.decision, "") }
	if len(causes) > 0 && !slices.ContainsFunc(causes, isExcused) && !isRecent(s.lastDelegation) {
		w.violate(1, "a stake record has led to %v, in which no quorum runs", describeSet(set))
	}
}

func (s *safety) checkRecord(r pooledRecord) {
	w := s.world
	s.records = append(s.records, executedRecord{r.decision, w.chain.height() + 1})
	if r.decision.manifest.Spec.Paused {
		w.violate(12, "the stake of %s changes during a pause", r.Name)
	}
	if r.decision.process != w.operator.starts {
		s.surprise() // no node tells which records its pool has
	}

	if at := s.wantedAt[wantedStake{r.Name, r.Stake}]; w.chain.height() > at+revertBlocks {
		w.violate(3, "the stake of %s has become %d, which was reverted %d blocks ago",
			r.Name, r.Stake, w.chain.height()-at)
	}
}

// checkRemoval checks that the chain does not need a validator whose objects are deleted.
func (s *safety) checkRemoval(i int, kind string, d decision) {
	w := s.world
	if findSpec(&d.manifest.Spec, nodeNames[i]) != nil {
		w.violate(2, "the %s of %s is deleted, although the spec has that validator", kind, nodeNames[i])
	}
	if kind != setKind && d.manifest.Spec.Storage.WhenDeleted != v1alpha1.DeleteVolumes {
		w.violate(6, "the %s of %s is deleted, although the data is to be retained", kind, nodeNames[i])
	}
	if kind == claimKind && !w.hasLostBlocks && w.hasLastCopy(i) && s.lastSurprise < w.operator.polls.contactTime {
		w.violate(6, "%s is removed with the last copy of block %d", nodeNames[i], w.chain.height())
	}

	isNeeded := w.chain.report().HasName(nodeNames[i])
	for _, r := range w.chain.pool.waiting {
		if r.Name == nodeNames[i] && r.Stake > 0 && r.Nonce < w.chain.pool.pendingNonce() {
			isNeeded = true
		}
	}

	if isNeeded {
		w.violate(2, "%s is removed although it has stake, or is about to get it", nodeNames[i])
	}
}

func (s *safety) checkReplacement(i int, d decision) {
	w := s.world
	v := w.chain.report().Find(w.cluster.members[i].keys.sign)
	if isOutForGood(v) && s.knew(d, replaced) {
		w.violate(2, "the volume of %s is deleted, which does not end its penalty", v.Name)
	}
}

func isOutForGood(v message.StakingValidator) bool {
	return v.State == message.ValidatorBanned || v.State == message.ValidatorJailed && stakeplan.ReturnWeight(v) == 0
}
