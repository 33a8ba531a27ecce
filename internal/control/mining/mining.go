// Package mining makes a network build a number of blocks at full speed. It runs in the process that has the
// authority's key: posnet up, posnet test or the operator.
package mining

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// orderDuration is how long nodes continue if this process is killed. It outlasts a poll with a timeout.
	orderDuration = 5 * time.Second
	// haltTimeout is how long the nodes may report that they expect no block. They do so briefly after a restart.
	haltTimeout = 3 * time.Second
	// stallTimeout is how long no node may get a block for any other reason. The three steps of a height take half
	// of it under the longest delay that a fault can cause.
	stallTimeout = 6 * message.MaxFaultDelay
)

// Network is the current state of a network.
type Network struct {
	ID        types.Hash
	Authority types.PrivateKey
	Nodes     []Node
	Reverts   uint32 // how often the network went back to a checkpoint
}

// Node is a validator or a full node.
type Node struct {
	Name      string
	Key       types.PublicKey
	Address   string // of the client API; empty: it has none now
	IsStopped bool   // on purpose, and not by a crash or for a restart
}

// Progress is the state of a run.
type Progress struct {
	Blocks uint64 `json:"blocks"` // that were requested
	Target uint64 `json:"target"` // the height of the last of them; 0: not known yet
	Height uint64 `json:"height"` // of the chain, at most Target

	Time message.Timestamp `json:"time,omitzero"` // of the last block; only after an advance
}

// Mined returns the number of requested blocks that are final.
func (p Progress) Mined() uint64 {
	if p.Target == 0 {
		return 0
	}
	return p.Blocks - min(p.Blocks, p.Target-p.Height)
}

// Func mines blocks, and returns when all online nodes have them. It reports its progress at least once if it succeeds.
type Func func(ctx context.Context, blocks uint64, report func(Progress)) error

// CheckBlocks returns an error unless one run can mine so many blocks.
func CheckBlocks(blocks uint64) error {
	if blocks < 1 || blocks > message.MaxMiningBlocks {
		return fmt.Errorf("cannot mine %d blocks: the number must be from 1 to %d", blocks, message.MaxMiningBlocks)
	}
	return nil
}

// Options configure a run.
type Options struct {
	// Origin, if set, is the network when the caller began to wait for its turn. A reset or a revert since then is an error.
	Origin *Network

	Network  func() Network // called for each poll
	Interval time.Duration  // between two polls
	Report   func(Progress) // called after each change

	// OutlastsHalts waits up to a minute for a halt to end, as that of a test does without the caller.
	OutlastsHalts bool
	// AwaitsBlocks returns at once when the nodes have the last block. That takes a second connection to each.
	AwaitsBlocks bool
	// Lockstep keeps slow nodes from changing the draws, as long as no node has a fault: the run and the validators wait for
	// every node that is not stopped.
	Lockstep bool
	// Connections, if set, outlast the run.
	Connections *Connections
	// Advance, if set, comes before the first block. The run then mines on until a block has the new time.
	Advance *Advance
}

// Run mines p.Blocks blocks, or resumes a run if p has a target. It returns when all online nodes have the blocks.
// The first proposer has the records that were in the pool of any online node at the call.
// Each order replaces the previous one, so the runs of a network must not overlap.
func Run(ctx context.Context, p Progress, o Options) error {
	if err := CheckBlocks(p.Blocks); err != nil {
		return err
	}

	if o.Connections == nil {
		o.Connections = &Connections{}
		defer o.Connections.Close()
	}

	r := &run{Options: o, progress: p, network: o.Network(), links: map[Node]*link{}, advancedAt: time.Now()}
	if o.Origin != nil {
		r.network = *o.Origin
	}
	defer r.close(context.WithoutCancel(ctx))

	arrived := newArrivals(o.Connections)
	watchCtx, stopWatch := context.WithCancel(ctx)
	defer arrived.wg.Wait()
	defer stopWatch()

	for ctx.Err() == nil {
		if isDone, err := r.step(ctx); (isDone || err != nil) && ctx.Err() == nil {
			return err
		}

		if o.AwaitsBlocks && r.hasStarted && o.Advance == nil { // an arrival does not show the time
			arrived.watch(watchCtx, r.observe().responding(), r.progress.Target)
		}
		if r.finish(arrived.pause(ctx, o.Interval)) {
			return nil
		}
	}
	return context.Cause(ctx)
}

// run is the state of Run.
type run struct {
	Options
	progress Progress
	network  Network
	links    map[Node]*link

	heights    uint64     // the sum of the last known heights of the nodes, each up to the target
	advancedAt time.Time  // when that has last changed
	haltedAt   time.Time  // since when the chain is halted; zero: it is not
	newTime    types.Time // of the chain, once Advance is stored
	hasOrdered bool       // any order was sent
	hasStarted bool       // nodes were ordered to start heights
}

// step polls the nodes, and renews their orders.
func (r *run) step(ctx context.Context) (isDone bool, err error) {
	if err := r.updateLinks(); err != nil {
		return false, err
	}
	r.forEach(func(l *link) { l.poll(ctx) })
	seen := r.observe()

	// A slow node needs its order and the records before the first block. Later, the others only seem to be halted.
	if slow, isAwaited := r.awaitedNode(seen); isAwaited {
		return false, r.awaitNode(ctx, slow, seen)
	}

	halt := seen.halt()
	if r.progress.Target == 0 && halt == nil {
		if err := r.advanceTime(ctx, seen); err != nil {
			return false, err
		}

		r.progress.Target = seen.height() + r.progress.Blocks
		r.progress.Height = seen.height()
		r.Report(r.progress)
	}
	r.advance(seen)
	r.awaitNewTime(seen)

	if target := r.progress.Target; target > 0 && seen.height() >= target {
		return r.checkLagging(seen)
	}
	if err := r.checkHalt(halt); err != nil || halt != nil && !r.hasStarted {
		return false, err
	}

	if !r.hasStarted {
		start := time.Now()
		sharePools(ctx, seen)

		if r.isLockstep(seen) && time.Since(start) >= sharingTimeout { // a slow node may lack records
			return false, nil
		}
	}
	return false, r.order(ctx, seen)
}

// isLockstep reports whether the run waits for slow nodes. Under a fault, each of their turns could take the whole timeout.
func (r *run) isLockstep(seen observation) bool {
	return r.Lockstep && !slices.ContainsFunc(seen.responding(), observedNode.isImpaired)
}

// awaitedNode returns a node that does not respond, if the run must wait for it.
func (r *run) awaitedNode(seen observation) (name string, isAwaited bool) {
	i := slices.IndexFunc(seen, func(n observedNode) bool { return n.status == nil && !n.IsStopped })
	if i < 0 || !r.isLockstep(seen) {
		return "", false
	}
	return seen[i].Name, true
}

// awaitNode replaces a step while a node does not respond. The others continue up to its next turn.
func (r *run) awaitNode(ctx context.Context, name string, seen observation) error {
	r.advance(seen)
	r.haltedAt = time.Time{}

	if time.Since(r.advancedAt) >= stallTimeout {
		return fmt.Errorf("%s has not responded for %v, and a chain with a seed waits for it: see its logs, or stop it", name, stallTimeout)
	}
	if !r.hasStarted {
		return nil
	}
	return r.order(ctx, seen)
}

// finish saves the last poll if every node of the same chain has reported the last block.
func (r *run) finish(arrived []Node) (isDone bool) {
	if len(arrived) == 0 || r.updateLinks() != nil || !slices.Equal(arrived, r.network.Nodes) {
		return false
	}

	if r.progress.Height < r.progress.Target {
		r.progress.Height = r.progress.Target
		r.Report(r.progress)
	}
	return true
}

// updateLinks follows nodes that join, leave, stop or move.
func (r *run) updateLinks() error {
	network := r.Network()
	if network.ID != r.network.ID {
		return errors.New("the network was reset")
	}
	if network.Reverts != r.network.Reverts {
		return errors.New("the network was reverted to a checkpoint")
	}
	r.network = network

	old := r.links
	r.links = map[Node]*link{}
	for _, n := range network.Nodes {
		if r.links[n] = old[n]; old[n] == nil {
			r.links[n] = &link{Node: n, network: network.ID, reverts: network.Reverts, connections: r.Connections}
		}
		delete(old, n)
	}

	for _, l := range old {
		l.close()
	}
	return nil
}

func (r *run) forEach(f func(*link)) {
	var wg sync.WaitGroup
	for _, l := range r.links {
		wg.Go(func() { f(l) })
	}
	wg.Wait()
}

func (r *run) observe() (seen observation) {
	for _, n := range r.network.Nodes {
		seen = append(seen, observedNode{Node: n, status: r.links[n].status})
	}
	return seen
}

// advance records and reports new blocks.
func (r *run) advance(seen observation) {
	var heights uint64
	for _, l := range r.links {
		heights += min(l.height, r.progress.Target)
	}
	if heights != r.heights {
		r.heights = heights
		r.advancedAt = time.Now()
	}

	if height := min(seen.height(), r.progress.Target); height > r.progress.Height {
		r.progress.Height = height
		r.haltedAt = time.Time{}
		r.Report(r.progress)
	}
}

// checkHalt returns an error if the chain has stood still for too long.
func (r *run) checkHalt(halt error) error {
	timeout := haltTimeout
	if r.OutlastsHalts {
		timeout = stallTimeout
	}

	switch {
	case halt == nil:
		r.haltedAt = time.Time{}
	case r.haltedAt.IsZero():
		r.haltedAt = time.Now()
	case time.Since(r.haltedAt) >= timeout:
		return halt
	}

	if time.Since(r.advancedAt) >= stallTimeout {
		return fmt.Errorf("no block for %v at height %d: %w", stallTimeout, r.progress.Height, r.observe().stallCause())
	}
	return nil
}

// checkLagging reports whether all online nodes have the target. A node that stays behind for a reason is not online.
func (r *run) checkLagging(seen observation) (isDone bool, err error) {
	waited := time.Since(r.advancedAt)

	for _, n := range seen.following() {
		switch {
		case n.status.Height >= r.progress.Target, n.status.Halt != nil && waited >= haltTimeout:
		case waited >= stallTimeout:
			return false, fmt.Errorf("%s has been at height %d for %v: see its logs", n.Name, n.status.Height, stallTimeout)
		default:
			return false, nil
		}
	}
	return true, nil
}

// order sends or renews the orders. The first ones have no duration, so that no height starts before all nodes have
// accepted theirs. A proposer without an order would pass on its turn.
func (r *run) order(ctx context.Context, seen observation) error {
	order := message.Mining{Height: r.progress.Target, Absent: seen.absent(), Lockstep: r.isLockstep(seen)}
	if !r.hasStarted && len(r.links) > 1 {
		if err := r.send(ctx, order); err != nil {
			return err
		}
		if _, isAwaited := r.awaitedNode(r.observe()); isAwaited { // it has not accepted the order in time
			return nil
		}
	}
	r.hasStarted = true

	order.Duration = orderDuration
	return r.send(ctx, order)
}

// send returns an error if a node will never follow the order.
func (r *run) send(ctx context.Context, order message.Mining) error {
	r.hasOrdered = true
	r.forEach(func(l *link) { l.send(ctx, order, r.network.Authority) })

	for _, n := range r.network.Nodes {
		if err := r.links[n].refusal; err != nil {
			return err
		}
	}
	return nil
}

// close ends the orders of an incomplete run. Those that it cannot reach expire, but their lockstep lasts up to the target.
func (r *run) close(ctx context.Context) {
	r.forEach(func(l *link) {
		if r.hasOrdered && r.progress.Height < r.progress.Target {
			l.poll(ctx) // an interrupt may have closed the connection
			l.send(ctx, message.Mining{Height: r.progress.Target, Absent: l.order.Absent}, r.network.Authority)
		}
		l.release()
	})
}
