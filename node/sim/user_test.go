package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

const (
	// userActions is the number of actions in a run: enough to grow twice, with faults in between.
	userActions = 10
	// userPollInterval is how often the user looks at the network.
	userPollInterval = 100 * time.Millisecond
	// founderStake is small enough for delegations to change the quorums.
	founderStake = initialBalance / 2
	// newcomerBlocks is the number of blocks after which a new validator may propose, with a margin.
	newcomerBlocks = 18
)

// growthScenario returns a network that starts with a few founders. A user then changes it. Odd seeds have staking.
func growthScenario(seed uint64) *Scenario {
	rng := seeded(seed, 12)

	s := faultFree(seed, 0, 4+rng.IntN(4), randomEngines(rng))
	s.Engines.drive = func(w *Simulation) { newUser(w).run() }
	s.Engines.Clients = 1
	s.Engines.Spam = 0
	s.Engines.rule = []string{alwaysBuild, buildOnDemand, buildOnDemand}[rng.IntN(3)]

	s.Start = Range{0, 300 * time.Millisecond}
	s.Delay.To = Range{2 * time.Millisecond, 20 * time.Millisecond}.pick(rng)
	s.DownNotice = []Range{promptNotice, lateNotice}[rng.IntN(2)]
	s.Interval = 500 * time.Millisecond
	s.ProposeTimeout = 300 * time.Millisecond
	s.MaxStall = maxEngineStall

	if seed%2 == 1 {
		s.setStakingRules(rng)
		s.Heights = 0 // the user ends the run
	}

	founders := []int{1, 2, 2, 3, 4}[rng.IntN(5)]
	s.Epochs[0].Set = s.makeSet(slices.Repeat([]uint64{founderStake}, founders))
	return s
}

// user does to a network what the commands of posnet do, one random action after the other. All nodes are honest. Those
// that the user has stopped, removed or not yet added are outside the core.
type user struct {
	w *Simulation

	stakes  []uint64 // by node, as in the manifest
	members []*node  // in the manifest; the ones without a stake are full nodes
	unused  []*node  // never added

	repairs []func()         // each ends a lasting fault
	wipedAt map[*node]uint64 // height of the chain, for nodes that do not vote again yet
	unsent  int              // records that the client has yet to send
}

// newUser takes over a simulation whose nodes have not started.
func newUser(w *Simulation) *user {
	founders := w.Epochs[0].Set.Len()
	u := &user{
		w: w, stakes: make([]uint64, len(w.nodes)), wipedAt: map[*node]uint64{},
		members: slices.Clone(w.nodes[:founders]), unused: w.nodes[founders:],
	}

	for _, n := range u.members {
		u.stakes[n.index] = founderStake
	}
	for _, n := range u.unused {
		n.outside, n.staysDown = true, true
	}

	w.clients[0].sticky = false
	w.clients[0].next = u.nextRecord
	u.configurePeers()
	return u
}

func (u *user) run() {
	w := u.w
	if w.rng.IntN(4) == 0 {
		u.stopMinority() // it misses the first start
	}
	u.awaitVoting()

	actions := []func(){u.add, u.add, u.reweigh, u.remove, u.send, u.stopMinority, u.stopMinority, u.repair, u.wipe, u.wipe}
	for i := 0; i < userActions && w.failure == nil; i++ {
		actions[w.rng.IntN(len(actions))]()
		u.awaitNewcomers()
	}

	u.repair()
	u.send()
	w.HealTime = w.now
}

// add starts several new nodes at once. Their stakes may outweigh all others.
func (u *user) add() {
	rng := u.w.rng
	added := u.unused[:min(len(u.unused), 1+rng.IntN(4))]
	u.unused = u.unused[len(added):]
	u.members = append(u.members, added...)
	u.configurePeers()

	stake := u.randomStake()
	for _, n := range added {
		n.outside, n.staysDown = false, false
		n.start()

		if rng.IntN(6) > 0 {
			u.stakes[n.index] = stake
		}
	}

	u.applyStakes()
}

func (u *user) randomStake() uint64 { return founderStake * []uint64{1, 10, 30}[u.w.rng.IntN(3)] }

func (u *user) reweigh() {
	u.stakes[u.members[u.w.rng.IntN(len(u.members))].index] = u.randomStake()
	u.applyStakes()
}

// remove takes the oldest node out of the network, unless it is the last validator.
func (u *user) remove() {
	oldest := u.members[0]
	if !slices.ContainsFunc(u.members[1:], u.hasWeight) {
		return
	}

	u.repair()
	u.stakes[oldest.index] = 0
	u.applyStakes()
	for u.hasWeight(oldest) && u.w.failure == nil {
		u.send()
	}

	height := u.w.reference.height()
	u.await("all nodes to catch up", func() bool { return u.w.progress >= height })

	oldest.outside = true
	oldest.keepDown()
	u.members = u.members[1:]
	u.configurePeers()
}

// configurePeers makes all members peers of each other.
func (u *user) configurePeers() {
	for _, n := range u.members {
		var peers []config.Peer
		for _, other := range without(u.members, n) {
			peers = append(peers, config.Peer{Name: other.name, Key: other.key})
		}

		u.w.engineNodes[n.index].Config.Peers = peers
		if p, runs := n.process.(*engineProcess); runs {
			p.do(func() { p.engine.SetPeers(peers) })
		}
	}
}

// applyStakes lets the authority send the stakes of the manifest.
func (u *user) applyStakes() {
	w := u.w
	w.log(fmt.Sprint("the user sets the stakes ", u.stakes))
	w.Epochs = append(w.Epochs, Epoch{Set: w.makeSet(u.stakes)})

	u.await("the new stakes", func() bool {
		return !slices.ContainsFunc(u.members, func(n *node) bool { return w.configuredStake(n.key) != u.stakes[n.index] })
	})
}

// send waits for the result of one more record.
func (u *user) send() {
	u.unsent++
	u.await("a record", func() bool { return u.unsent == 0 && u.w.clients[0].pending == nil })
}

// nextRecord returns a mint or a delegation, or nil. The chain can be idle between two actions.
func (u *user) nextRecord(p *engineProcess) *types.Record {
	if u.unsent == 0 {
		return nil
	}
	u.unsent--

	c := u.w.clients[0]
	if u.w.pools() != nil && u.w.rng.IntN(3) == 0 {
		return c.delegation(p, initialBalance)
	}

	mint := &types.Record{Type: types.Transfer, Time: p.now(), Sender: types.Genesis, Receiver: c.account, Amount: initialBalance}
	return mint.Finalize()
}

// awaitNewcomers waits until new validators may propose, or the chain is idle. Until then it depends on the others.
func (u *user) awaitNewcomers() {
	const idleAfter = 5 * time.Second
	w := u.w
	height, changedAt := w.reference.height(), w.now

	isNew := func(n *node) bool {
		_, wasMember := w.validatorSet(max(height, newcomerBlocks+1) - newcomerBlocks).Find(n.key)
		return u.stakes[n.index] > 0 && !wasMember && (!n.outside || u.hasWeight(n))
	}

	u.await("new validators", func() bool {
		if w.reference.height() > height {
			height, changedAt = w.reference.height(), w.now
		}
		return w.now-changedAt > idleAfter || !slices.ContainsFunc(u.members, isNew)
	})
}

func (u *user) awaitVoting() {
	u.await("all running nodes to vote", func() bool {
		return !slices.ContainsFunc(u.members, func(n *node) bool {
			p, runs := n.process.(*engineProcess)
			return !n.outside && (!runs || !p.isVoting())
		})
	})
}

// await requires a result while the faults last. It ends them only if new weights take the quorum from the core.
func (u *user) await(what string, isDone func() bool) {
	w := u.w

	for start := w.now; w.failure == nil && !isDone(); u.pause(userPollInterval) {
		if !u.isQuorumWithout(func(n *node) bool { return n.outside }) {
			u.endFaults()
		}
		if w.now-start > w.MaxStall {
			w.fail("the user has waited %v for %s, although a quorum runs:%s", w.MaxStall, what, w.nodeStates())
		}
	}
}

func (u *user) pause(d time.Duration) {
	for end := u.w.now + d; u.w.now < end && u.w.failure == nil; {
		_ = (&Network{u.w}).Advance(userPollInterval) // the error is w.failure
		u.checkWiped()
	}
}

// decidedSets returns the validators of the next two heights.
func (u *user) decidedSets() []*types.ValidatorSet {
	height := u.w.reference.height()
	return []*types.ValidatorSet{u.w.validatorSet(height + 1), u.w.validatorSet(height + 2)}
}

func (u *user) hasWeight(n *node) bool {
	return slices.ContainsFunc(u.decidedSets(), func(set *types.ValidatorSet) bool {
		_, ok := set.Find(n.key)
		return ok
	})
}

func (u *user) isQuorumWithout(isExcluded func(*node) bool) bool {
	return !slices.ContainsFunc(u.decidedSets(), func(set *types.ValidatorSet) bool {
		return !set.IsQuorum(u.w.stake(set, func(i int) bool { return !isExcluded(u.w.nodes[i]) }))
	})
}

func without(nodes []*node, excluded ...*node) []*node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return slices.Contains(excluded, n) })
}
