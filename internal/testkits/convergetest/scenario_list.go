package convergetest

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/memcluster"
)

// The members that scenarios change. Unless stated otherwise, alice has a quorum of her own.
const alice, bob, carol = 0, 1, 2

// MainScenarios are the changes that create, restart, delete or protect the nodes of every network.
var MainScenarios = []*Scenario{
	{
		Name: "first start", stakes: []int64{1000, 1000}, isNew: true,
		change: func(*world) {},
		effect: map[string]int{"new chain": 1},
	},
	{
		// The quorum needs alice and one of the others.
		Name: "rollout", stakes: []int64{1000, 300, 300},
		change: func(w *world) { w.user.changeImage() },
		effect: map[string]int{string(restarted): 3, "permitted pause": 1},
	},
	{
		Name: "move", stakes: []int64{1000, 100},
		change: func(w *world) {
			w.moveBob(func(h *host) bool { return len(administrator{w}.podsOn(h)) == 0 }, func(h *host) {
				h.isDeleted = w.Failure.Outcome != memcluster.Crash // after a missed exit, only a user can unlock the key
			})
		},
		effect: map[string]int{string(moved): 1, "lost volume": 1},
	},
	{
		Name: "reset", stakes: []int64{1000, 100}, hasFault: true,
		change: func(w *world) {
			w.user.orderFault("disconnect", bob, scenarioTimeout)
			w.resets.request(w.chain.id.String())
			w.await(w.resets.isComplete)
		},
		effect: map[string]int{"new chain": 1, "lost volume": 2},
	},
	{
		Name: "retention", stakes: []int64{1000},
		change: func(w *world) {
			w.user.edit("retain", func(s *v1alpha1.PosNetworkSpec) { s.Storage.WhenDeleted = v1alpha1.RetainVolumes })
		},
	},
}

// OtherScenarios have the remaining features, and changes that overlap.
var OtherScenarios = []*Scenario{
	{
		Name: "reset with a new image", stakes: []int64{1000},
		change: func(w *world) {
			w.user.edit("reset", func(s *v1alpha1.PosNetworkSpec) {
				s.Image = "next-image"
				s.Reset = &v1alpha1.Reset{NetworkID: w.chain.id.String()}
			})
			w.await(w.resets.isComplete)
		},
		effect: map[string]int{"new chain": 1, "lost volume": 1},
	},
	{
		Name: "restore without data", stakes: []int64{1000, 100}, hasFault: true,
		change: (*world).restoreWithoutData,
		effect: map[string]int{string(scaledDown): 2, "new chain": 1, "lost volume": 4},
	},
	{
		Name: "end of a drain during a move", stakes: []int64{1000, 100},
		change: func(w *world) {
			w.moveBob(func(*host) bool { return w.cluster.members[bob].pod.endAt != 0 }, func(h *host) { h.closedUntil = 0 })
		},
		effect: map[string]int{string(moved): 1, "lost volume": 1},
	},
	{
		Name: "revert during the replacement of an empty chain", stakes: []int64{1000, 1000}, isNew: true, hasFault: true,
		change: func(w *world) {
			w.user.misplacePods()
			w.await(func() bool { return w.cluster.members[bob].pod.exists() && w.now > 2*maxLag })

			w.user.edit("remove", func(s *v1alpha1.PosNetworkSpec) { s.Validators = s.Validators[:bob] })
			w.await(func() bool { return w.writes.isReplacingEmptyChain })
			w.user.edit("revert", func(s *v1alpha1.PosNetworkSpec) { *s = *w.setup.spec })
		},
		effect: map[string]int{"new chain": 2},

		// The new genesis can precede the revert, and an outdated cache can bring an empty claim back.
		mayVary: []string{string(restarted), "stake record", "lost volume"},
	},
	{
		Name: "rollout without a pause", stakes: []int64{1000, 1000, 1000, 1000},
		change: func(w *world) { w.user.changeImage() },
		effect: map[string]int{string(restarted): 4},
	},
	{
		Name: "replacement", stakes: []int64{1000, 100},
		change: func(w *world) {
			w.user.replaceVolumeOf(bob)
			w.await(func() bool { return w.isUp(bob) })
		},
		effect: map[string]int{"lost volume": 1},
	},
	{
		Name: "reset of a healthy network", stakes: []int64{1000, 100},
		change: func(w *world) {
			w.resetChain()
			w.await(w.resets.isComplete)
		},
		effect: map[string]int{"new chain": 1, "lost volume": 2},
	},
	{
		Name: "reset after a snapshot", stakes: []int64{1000},
		change: func(w *world) {
			w.resets.requestWithSnapshot()
			w.await(w.resets.isComplete)
		},
		effect: map[string]int{"new chain": 1, "lost volume": 1},
	},
	{
		Name: "withdrawal of a reset", stakes: []int64{1000}, hasFault: true,
		change: (*world).withdrawRequests,
		effect: map[string]int{"new chain": 1, "lost volume": 1},
	},
	{
		// The record waits for a slow block, and the next process knows nothing of it.
		Name: "revert of an addition after a restart", stakes: []int64{1000, 100},
		change: func(w *world) {
			w.user.usedNames++
			w.user.edit("add", func(s *v1alpha1.PosNetworkSpec) {
				s.Validators = append(s.Validators, v1alpha1.Validator{Name: nodeNames[carol], Stake: 100})
			})
			w.await(func() bool { return len(w.chain.pool.waiting) > 0 })

			w.chain.delayedUntil = w.now + statusDelay
			w.operator.restart(1)
			w.user.edit("revert", func(s *v1alpha1.PosNetworkSpec) { *s = *w.setup.spec })
			w.await(func() bool { return !w.cluster.members[carol].hasSecret && !w.cluster.members[carol].hasClaim })
		},
		effect: map[string]int{"stake record": 2, string(removed): 1, "lost volume": 1},
	},
	{
		Name: "exchange of a validator", stakes: []int64{1000, 100},
		change: func(w *world) {
			w.user.usedNames++
			w.user.edit("exchange", func(s *v1alpha1.PosNetworkSpec) { s.Validators[bob].Name = nodeNames[carol] })
			w.await(func() bool { return !w.cluster.members[bob].hasSecret && !w.cluster.members[bob].hasClaim })
		},
		effect: map[string]int{"stake record": 2, string(removed): 1, "lost volume": 1},
	},
	{
		Name: "exchange of the only node with old blocks", stakes: []int64{1000}, hasPruned: true,
		change: (*world).exchangeAlice,
		effect: map[string]int{"stake record": 2, string(removed): 1, "lost volume": 1},
	},
	{
		Name: "the same without backfill", stakes: []int64{1000}, hasPruned: true, hasOldImages: true, hasFault: true,
		change: (*world).exchangeAlice,
		effect: map[string]int{"stake record": 2, string(removed): 1, "lost volume": 1},
	},
	{
		Name: "replacement of each volume in turn", stakes: []int64{1000, 1000, 1000, 1000}, hasPruned: true, hasFault: true,
		change: (*world).replaceInTurn,
		effect: map[string]int{"lost volume": 4},
	},
	{
		Name: "change of a role during a rollout", stakes: []int64{1000, 100},
		change: func(w *world) {
			w.user.changeImage()
			w.await(func() bool { return !w.cluster.members[bob].set.isHeld })
			w.user.edit("full node", func(s *v1alpha1.PosNetworkSpec) { s.Validators[bob].Stake = 0 })
		},
		effect: map[string]int{string(restarted): 2, "permitted pause": 1, "stake record": 1},
	},
	{
		Name: "rollout with staking", stakes: []int64{1000, 100}, hasStaking: true,
		change: func(w *world) { w.user.changeImage() },
		effect: map[string]int{string(restarted): 2, "permitted pause": 1},
	},
	{
		Name: "hibernation", stakes: []int64{1000, 100},
		change: func(w *world) {
			w.user.toggleHibernation()
			w.awaitReady(func() bool { return !w.cluster.hasPods() })
			w.user.toggleHibernation()
		},
		effect: map[string]int{string(scaledDown): 2},
	},
	{
		Name: "pause", stakes: []int64{1000, 100},
		change: func(w *world) {
			w.user.togglePause()
			w.user.scaleStakes()
			w.user.changeImage()
			w.wait(statusDelay)
			w.user.togglePause()
		},
		effect: map[string]int{string(restarted): 2, "permitted pause": 1, "stake record": 2},
	},
	{
		Name: "series of faults", stakes: []int64{1000, 100}, hasFault: true,
		change: func(w *world) {
			w.user.orderFault("disconnect", bob, scenarioTimeout)
			w.await(func() bool { return w.nodes[bob].isCutOff })
			w.user.clearFaults()
			w.awaitReady(func() bool { return !w.nodes[bob].isCutOff })

			w.user.orderFault("stop", bob, statusDelay)
			w.await(func() bool { return !w.cluster.members[bob].pod.exists() })
			w.await(func() bool { return w.isUp(bob) })
		},
		effect: map[string]int{string(scaledDown): 1},
	},
}

// exchangeAlice replaces the only validator with bob, who begins at a snapshot.
func (w *world) exchangeAlice() {
	w.user.usedNames++
	w.user.edit("exchange", func(s *v1alpha1.PosNetworkSpec) { s.Validators[alice].Name = nodeNames[bob] })
	w.await(func() bool { return !w.cluster.members[alice].hasSecret && !w.cluster.members[alice].hasClaim })
}

// replaceInTurn repeats the command for each node until it is accepted, as soon as the previous node votes.
func (w *world) replaceInTurn() {
	for i := range w.Scenario.stakes {
		w.await(func() bool {
			w.user.replaceVolumeOf(i)
			return w.cluster.members[i].claimDeletedAt != 0
		})
		w.await(func() bool { return !w.isUp(i) })
		w.await(func() bool { return w.isUp(i) })
		w.wait(statusDelay)
	}
}

// moveBob cordons his host, changes that host when it is due, and waits for the end of the move.
func (w *world) moveBob(isDue func(*host) bool, change func(*host)) {
	m := &w.cluster.members[bob]
	h := m.claimHost
	h.closure = cordoned
	h.closedUntil = forever

	w.await(func() bool { return isDue(h) })
	change(h)
	w.await(func() bool { return m.pod.isReady && m.lockHost == nil })
}
