package sim

import (
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/node/types"
)

// livenessMode checks progress while faults last. At Scenario.HealTime it chooses a core with more than two thirds of
// the weight. The core stays healthy, and each other validator, an outsider, gets a fault that never ends.
//
// TigerBeetle describes the method in "Simulation Testing For Liveness".
type livenessMode struct {
	w *Simulation

	began    bool
	outgrown bool   // the core has lost its quorum to validators that sign, which ends the promise and the run
	goal     uint64 // the height at which the run ends; 0 until the core has recovered

	precommitted []uint64 // by node: the greatest height of its precommits
	pace         paceChecker
	uptime       uptimeChecker
}

// recoveryBlocks is the number of blocks that earlier faults can affect after the whole core votes again. A wiped
// validator skips the first rounds of two heights, and the block after them lists it as absent.
const recoveryBlocks = 4

func newLivenessMode(w *Simulation) *livenessMode {
	return &livenessMode{
		w:            w,
		precommitted: make([]uint64, len(w.nodes)),
		pace:         paceChecker{w: w},
		uptime:       newUptimeChecker(w),
	}
}

// begin chooses the core, and starts the lasting faults.
func (m *livenessMode) begin() {
	w := m.w
	m.began = true

	for _, i := range w.rng.Perm(len(w.nodes)) {
		n := w.nodes[i]
		n.outside = true
		n.outside = w.rng.IntN(8) > 0 && m.isHealthyQuorum()
	}

	for _, n := range w.nodes {
		if n.outside {
			m.addLastingFault(n)
		}
	}
	for _, c := range w.clients {
		c.acceptedBy = nil // it may be an outsider
	}

	w.updateProgress()
}

// isHealthyQuorum reports whether the core is a quorum in the sets that are decided. A member without double-sign state
// also needs a witness in the core of each quorum that it may have been part of.
func (m *livenessMode) isHealthyQuorum() bool {
	w := m.w

	for above := uint64(1); above <= 2; above++ {
		set := w.validatorSet(w.reference.height() + above)
		if !set.IsQuorum(w.stake(set, w.inCore)) {
			return false
		}

		for _, n := range w.nodes {
			withOutsiders := func(i int) bool { return i == n.index || !w.inCore(i) }
			if n.diskLost && !n.outside && set.IsQuorum(w.stake(set, withOutsiders)) {
				return false
			}
		}
	}

	return true
}

// inCore reports whether a node has to make progress. Before liveness mode begins, all do.
func (w *Simulation) inCore(node int) bool { return !w.nodes[node].outside }

func (w *Simulation) isCoreKey(key types.PublicKey) bool { return w.inCore(w.nodesOf(key)[0]) }

// observeSigned notes a message that a node has signed, even if it withholds it.
func (m *livenessMode) observeSigned(n *node, message types.SignedMessage) {
	if v, ok := message.(*types.Vote); ok && v.Kind == types.Precommit {
		m.precommitted[n.index] = max(m.precommitted[n.index], v.Height)
	}
	if !n.outside {
		m.pace.observeSigned(message)
	}
}

// checkBlock checks the newest block of the reference. proposers are those of its rounds, up to the deciding one.
func (m *livenessMode) checkBlock(block *types.Block, proposers []types.PublicKey) {
	height := block.Header.Height
	if m.began && m.goal == 0 && m.hasCoreCaughtUp() {
		m.goal = height + recoveryBlocks + m.w.Heights
	}

	m.uptime.checkBlock(block, proposers[0], m.hasRecovered())
	m.pace.addBlock(proposers, m.hasRecovered())
	if !m.began {
		return
	}

	m.checkQuorum(height)
	m.checkPayouts(height)
}

// hasCoreCaughtUp reports whether each member of the core may vote, and is at most two blocks behind.
func (m *livenessMode) hasCoreCaughtUp() bool {
	return !slices.ContainsFunc(m.w.nodes, func(n *node) bool {
		p, runs := n.process.(*engineProcess)
		return !n.outside && (!runs || n.head+2 < m.w.reference.height() || !p.isVoting())
	})
}

// hasRecovered reports whether the faults before Scenario.HealTime no longer excuse anything.
func (m *livenessMode) hasRecovered() bool {
	return m.goal > 0 && m.w.reference.height()+m.w.Heights > m.goal
}

// checkQuorum checks the validator set that a block has decided. The core may lose its quorum only to validators
// that have signed the parent. Without staking, the stakes are up to the authority.
func (m *livenessMode) checkQuorum(height uint64) {
	w := m.w
	set := w.validatorSet(height + 2)
	if set.IsQuorum(w.stake(set, w.inCore)) || m.outgrown {
		return
	}

	signs := func(i int) bool { return w.inCore(i) || m.precommitted[i]+1 >= height }
	if w.pools() != nil && !set.IsQuorum(w.stake(set, signs)) {
		w.failRule(weightRule, "block %d lets absent validators take the quorum away: the core keeps %d of %d%s",
			height, w.stake(set, w.inCore), set.Total(), w.nodeStates())
	}

	m.outgrown = true
	w.counts.Outgrown++
}

// checkPayouts checks that no exit of a client is overdue.
func (m *livenessMode) checkPayouts(height uint64) {
	pools := m.w.pools()
	if pools == nil {
		return
	}

	for i, c := range m.w.clients {
		for _, d := range pools.Delegations(c.key.Public()) {
			if len(d.Unbonding) > 0 && d.Unbonding[0].Due <= height {
				m.w.failRule(payoutRule, "the exit of client %d from %s is due at height %d, and unpaid after block %d",
					i, d.Name, d.Unbonding[0].Due, height)
			}
		}
	}
}

// isOver reports whether the core has committed enough blocks after its recovery.
func (m *livenessMode) isOver() bool { return m.goal > 0 && m.w.progress >= m.goal }

// afterRecovery makes a call once the core has recovered.
func (m *livenessMode) afterRecovery(call func()) {
	if m.hasRecovered() {
		call()
		return
	}

	m.w.after(100*time.Millisecond, func() { m.afterRecovery(call) })
}

func (p *engineProcess) isVoting() bool {
	s, err := p.engine.Backend().Status(context.Background())
	return err == nil && s.Voting
}
