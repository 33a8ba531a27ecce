package convergetest

import (
	"context"
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// readyDelay and unreadyDelay are how long the readiness probe takes to notice a change.
	readyDelay, unreadyDelay second = 1, 6
	// wipedTimeout is how long a node with an empty volume waits for blocks before it votes nevertheless.
	wipedTimeout second = 10
)

// node is the process of a validator, with its volume.
type node struct {
	height  uint64
	oldest  uint64 // of its blocks
	hasData bool   // a process has used the volume
	isWiped bool   // it has no double-sign state, and does not vote

	key        types.PublicKey
	isRunning  bool
	startedAt  second
	readyAt    second // when it has started and caught up
	hangsFrom  second
	hangsUntil second
	upSince    second // when it began to take part; 0: it does not

	isolatedUntil second // it has no peers
	isCutOff      bool   // the same by an order of any node
	order         order
}

// startNode starts the process of a member, and checks invariant 7.
func (w *world) startNode(i int) {
	old, key := w.nodes[i], w.cluster.members[i].keys.sign
	w.nodes[i] = node{
		height: old.height, oldest: old.oldest, hasData: true, isWiped: old.isWiped, isolatedUntil: old.isolatedUntil, isCutOff: old.isCutOff,
		key: key, isRunning: true, startedAt: w.now, readyAt: w.now + w.between(1, min(3, w.setup.maxPodDelay)),
	}
	w.readFaultFile(i)

	if !old.hasData {
		w.nodes[i].isWiped = !w.isFirstStart(key)
		if _, hasVoted := w.chain.lastVote[key]; hasVoted && !w.nodes[i].isWiped {
			w.violate(7, "%s has signed before, and votes at once with an empty volume", nodeNames[i])
		}
	}
}

// isFirstStart reports whether the operator lists a key as one that has never signed.
func (w *world) isFirstStart(key types.PublicKey) bool {
	var list config.FirstStart
	if text := find[*corev1.ConfigMap](w.api, resources.PeersName(networkKey.Name)).Data[config.FirstStartFile]; text != "" {
		check(json.Unmarshal([]byte(text), &list))
	}

	return slices.Contains(list.Keys, key)
}

// isMarkedStarted reports whether the operator tells the nodes that the chain has had a block.
func (w *world) isMarkedStarted() bool {
	peers := find[*corev1.ConfigMap](w.api, resources.PeersName(networkKey.Name))

	return peers != nil && peers.Data[config.StartedFile] == w.chain.id.String()
}

func (w *world) responds(i int) bool { return w.nodes[i].isRunning && w.now >= w.nodes[i].hangsUntil }

// isReady is what a node reports. If only nodes that are down have the newest block, it cannot know that it is behind.
func (w *world) isReady(i int) bool { return w.responds(i) && w.now >= w.nodes[i].readyAt }

// isIsolated spares a validator with its own quorum, which would make blocks alone.
func (w *world) isIsolated(i int) bool {
	lacksPeers := w.now < w.nodes[i].isolatedUntil || w.nodes[i].isCutOff

	return lacksPeers && !w.isQuorum(w.chain.sets[w.nodes[i].height+1], func(k int) bool { return k == i })
}

func (w *world) isConnected(i int) bool { return w.responds(i) && !w.isIsolated(i) }

// isUp reports whether a node takes part in the next block.
func (w *world) isUp(i int) bool {
	return w.isReady(i) && !w.nodes[i].isWiped && w.nodes[i].height == w.chain.height() && !w.isIsolated(i)
}

// wasUpBefore reports whether a node takes part, and has begun that before a time.
func (w *world) wasUpBefore(i int, t second) bool {
	return w.isUp(i) && w.nodes[i].upSince != 0 && w.nodes[i].upSince < t
}

func (w *world) runNodes() {
	w.followOrders()

	var newest uint64
	for i, n := range w.nodes {
		if w.isConnected(i) {
			newest = max(newest, n.height)
		}
	}

	for i := range w.nodes {
		n := &w.nodes[i]
		if !w.isIsolated(i) {
			n.isolatedUntil = 0
		}
		if w.isReady(i) && !w.isIsolated(i) {
			w.history.catchUp(i, newest)
			w.recoverVote(i)
		}

		if !w.isUp(i) {
			n.upSince = 0
		} else if n.upSince == 0 {
			n.upSince = w.now
		}

		hasHung := w.now < n.hangsUntil && w.now >= n.hangsFrom+unreadyDelay
		p := &w.cluster.members[i].pod
		if !p.host.isSilent() {
			p.isReady = (p.isReady || w.responds(i)) && n.isRunning && w.now >= n.readyAt+readyDelay && !hasHung
		}
		if !p.isReady {
			p.readySince = 0
		} else if p.readySince == 0 {
			p.readySince = w.now
			w.safety.noteReady(i)
		}
	}
}

// recoverVote lets a node with an empty volume vote when the chain has continued without it, or after a timeout.
func (w *world) recoverVote(i int) {
	n := &w.nodes[i]
	if !n.isWiped {
		return
	}

	if w.now <= n.readyAt+readyDelay {
		w.safety.surprise() // its pod is ready before the operator can know that it does not vote
	}

	if n.height == 0 && w.isMarkedStarted() && !w.isFirstStart(n.key) {
		return
	}

	hasChain := n.height == w.chain.height() || w.hasLostBlocks
	if hasChain && (w.chain.lastBlock > n.readyAt+2 || w.now > n.readyAt+wipedTimeout) {
		n.isWiped = false
	}
}

// client is the client API of a node that responds, without the requests of tests.
type client struct {
	poll.Client
	world *world
	index int
}

func (c client) height() uint64 { return c.world.nodes[c.index].height }

func (c client) Status(context.Context) (message.Status, error) {
	w := c.world
	n := &w.nodes[c.index]
	s := message.Status{
		Name: nodeNames[c.index], Key: n.key, NetworkID: w.chain.id, StartedAt: message.Timestamp(types.TimeOf(n.startedAt.time())),
		Height: c.height(), Ready: w.isReady(c.index), Voting: !n.isWiped, Params: w.chain.genesis.Params, Faults: n.order.status(w.now),
	}
	head := w.chain.block(s.Height)
	s.HeadHash, s.HeadTime = head.Hash, head.Time
	w.history.report(c.index, &s)

	set := w.chain.sets[s.Height+1]
	s.TotalStake = set.Total()
	s.OnlineStake = w.stakeOf(set, func(i int) bool { return i == c.index || w.isConnected(i) && !w.isIsolated(c.index) })

	return s, nil
}

// WinnersUpTo returns only a block that is requested by its height. The lists of the newest ones would slow down each poll.
func (c client) WinnersUpTo(_ context.Context, height uint64, _ int) ([]message.Winner, error) {
	if height == 0 || height < c.world.nodes[c.index].oldest || height > c.height() {
		return nil, nil
	}

	return []message.Winner{c.world.chain.block(height)}, nil
}

func (c client) Fairness(context.Context) (message.Fairness, error) { return message.Fairness{}, nil }

func (c client) Validators(context.Context, uint64) (message.Validators, error) {
	return c.world.chain.validators(c.height()), nil
}

func (c client) Staking(context.Context) (message.Staking, error) {
	return c.world.chain.pools(c.height()), nil
}

func (c client) Balance(context.Context, types.Account) (message.Balance, error) {
	p := &c.world.chain.pool
	if c.height() < c.world.chain.height() { // it cannot get a record into a block
		return message.Balance{Nonce: p.nonce, PendingNonce: p.nonce + 1}, nil
	}

	return message.Balance{Nonce: p.nonce, PendingNonce: p.pendingNonce()}, nil
}

func (c client) Record(_ context.Context, id types.Hash) (message.Record, error) {
	return c.world.chain.pool.find(id)
}

func (c client) Merge(_ context.Context, records ...*types.Record) error {
	o := c.world.operator

	return c.world.chain.pool.add(records, o.recordsDecision, c.world.now)
}

// stakeOf returns the stake that some nodes have in a set.
func (w *world) stakeOf(set *types.ValidatorSet, counts func(int) bool) (stake uint64) {
	for k := range set.Len() {
		v := set.At(k)
		if i := indexOf(v.Name); w.cluster.members[i].keys.sign == v.Key && counts(i) {
			stake += v.Stake
		}
	}

	return stake
}

func (w *world) isQuorum(set *types.ValidatorSet, counts func(int) bool) bool {
	return set.IsQuorum(w.stakeOf(set, counts))
}

// canCommit reports whether some nodes can make the next block: they are a quorum, and one of them is in the draw.
func (w *world) canCommit(counts func(int) bool) bool {
	set := w.chain.voters()
	isProposer := func(p lottery.Participant) bool {
		return w.stakeOf(set, func(i int) bool { return w.cluster.members[i].keys.sign == p.ID && counts(i) }) > 0
	}

	return w.isQuorum(set, counts) && slices.ContainsFunc(ledger.EligibleValidators(set, w.chain.height()+1), isProposer)
}
