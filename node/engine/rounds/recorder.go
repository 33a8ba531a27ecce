package rounds

// This file follows the node through its heights and rounds. messages.go adds what the validators sent.
//
// A height passes through three stages:
//
//  1. It is pending while its messages arrive before the consensus core has begun it. Its proposers are not known yet.
//  2. It is active from the core's NewHeight event, which brings the proposer schedule. For each round, the Recorder notes
//     how long the node waited for the proposal, whether the proposer was connected, and why the node voted as it did.
//  3. It is closed once the node has decided it, or has fetched its block from a peer. It then moves to the history.
//
// Pending and active heights are open. A fetched height of which the node saw no round skips these stages: the history
// keeps only its number.

import (
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxRejectionBytes limits the stored reason why a block is invalid, because a faulty proposer can cause one in each round.
const maxRejectionBytes = 200

// Config is the configuration of a Recorder. All fields are required.
type Config struct {
	Self        types.PublicKey
	Name        string // of this node
	Head        uint64 // the height of the newest block at the start
	IsConnected func(peer types.PublicKey) bool
	Clock       clock.Clock
	Logger      *slog.Logger
}

// Recorder keeps a trace of the consensus rounds that one node has seen.
//
// It is safe for concurrent use, except that only the engine's main loop may call Observe, Decide and Fetch. They read a
// proposer schedule, which draws its proposers on demand and has no lock.
type Recorder struct {
	config Config
	origin time.Time // instants are measured from this time

	mu         sync.Mutex
	lastClosed uint64             // all heights up to this one are closed
	open       map[uint64]*height // the heights above lastClosed: the active one, and the next one
	history    history
	dropped    droppedMessages
}

// NewRecorder returns a Recorder with an empty trace.
func NewRecorder(c Config) *Recorder {
	return &Recorder{config: c, origin: c.Clock.Now(), lastClosed: c.Head, open: map[uint64]*height{}, dropped: droppedMessages{}}
}

func (r *Recorder) now() instant { return r.config.Clock.Now().Sub(r.origin) }

// find returns an open height, or a closed one that the history still has.
func (r *Recorder) find(number uint64) (h *height, ok bool) {
	if number <= r.lastClosed {
		return r.history.find(number)
	}

	h, ok = r.open[number]
	return h, ok
}

// findActive returns a height if the core has begun it, and it is still open.
func (r *Recorder) findActive(number uint64) (h *height, ok bool) {
	h, ok = r.open[number]
	if !ok || h.schedule == nil {
		return nil, false
	}
	return h, true
}

// findOrOpen returns an open height. If it does not exist yet, it is created as a pending one.
func (r *Recorder) findOrOpen(number uint64, validators *types.ValidatorSet) *height {
	h, ok := r.open[number]
	if !ok {
		h = &height{number: number, validators: validators, state: message.RoundsInProgress}
		r.open[number] = h
	}
	return h
}

// Observe records one step of the consensus core: the event, and the transitions that it has caused. Call it before
// executing the actions of that step.
func (r *Recorder) Observe(event consensus.Event, transitions []consensus.Transition) {
	newHeight, isNewHeight := event.(consensus.NewHeight)
	if !isNewHeight && len(transitions) == 0 {
		return
	}

	var lines debugLines // they are written after the lock is released

	r.mu.Lock()
	if isNewHeight && newHeight.Height > r.lastClosed {
		r.activate(newHeight)
	}
	if h, ok := r.findActive(r.lastClosed + 1); ok {
		for _, t := range transitions {
			r.applyTransition(h, t, &lines)
		}
	}
	r.mu.Unlock()

	lines.write(r.config.Logger)

	// After a restart, the event has the messages that the node had stored for this height. They are added last, because
	// a height keeps only the rounds near its current one, and the transitions have just moved it to theirs.
	if isNewHeight {
		for _, stored := range newHeight.Restored {
			_, signer, _ := stored.Signed()
			r.Verified(signer, stored, newHeight.Validators)
		}
	}
}

// activate makes the height that the core begins the active one, and closes all earlier heights.
func (r *Recorder) activate(event consensus.NewHeight) {
	r.skipThrough(event.Height - 1)

	h := r.findOrOpen(event.Height, event.Validators)
	h.schedule = event.Schedule
	h.isResumed = len(event.Restored) > 0
}

// applyTransition records one transition of the core in the active height.
func (r *Recorder) applyTransition(h *height, t consensus.Transition, lines *debugLines) {
	now := r.now()
	if t.Kind == consensus.RoundStarted {
		r.startRound(h, t, now, lines)
		return
	}

	target, ok := h.find(t.Round)
	if !ok {
		return
	}

	switch t.Kind {
	case consensus.Prevoted:
		// The proposer may have reconnected since the core gave up on it.
		if target.awaitsProposal() && t.Cause == consensus.Disconnected {
			target.wasDisconnected = true
		}
		r.endProposalWait(target)
		target.prevote.set(t.Cause, now)
	case consensus.Precommitted:
		target.precommit.set(t.Cause, now)
	case consensus.PrecommitTimedOut:
		target.precommitTimeout.set(consensus.Timeout, now)
	case consensus.ProposalRefused:
		target.rejection = "its header contradicts the draw or the validators of the height"
	}

	if r.isDebugging() {
		lines.addTransition(h, t)
	}
}

// startRound ends the current round of a height, if it has one, and enters the round of a RoundStarted transition.
func (r *Recorder) startRound(h *height, t consensus.Transition, now instant, lines *debugLines) {
	previous := h.current
	if h.hasCurrentRound() {
		previous.end = now
		r.endProposalWait(previous)
	} else {
		h.startTime = types.TimeOf(r.config.Clock.Now())
	}

	next := h.reach(t.Round, now, r.dropped)
	next.isEntered = true
	next.lockedBlock = t.Block
	next.lockedRound = uint32(max(t.LockedRound, 0)) // types.NoRound is negative
	next.wasDisconnected = !r.isConnected(next.slot.Proposer)
	h.current = next

	if r.isDebugging() {
		lines.addRoundStart(r.viewOf(h, now), previous)
	}
}

// AwaitProposal records that the core has set the propose timeout of a round to limit.
//
// The duration of the round counts from here. If all proposers of the schedule have failed, the core pauses between entering
// the next round and waiting for its proposal. That pause is not the proposer's delay.
func (r *Recorder) AwaitProposal(timer consensus.Timer, limit time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()

	h, ok := r.open[timer.Height]
	if !ok {
		return
	}

	target, ok := h.find(timer.Sequence) // the sequence of a propose timer is its round
	if !ok {
		return
	}

	target.limit = limit

	// The step that set the timer may also have prevoted, or left the round. The wait is then over already.
	if target == h.current && target.awaitsProposal() {
		target.start = r.now()
		target.wasDisconnected = !r.isConnected(target.slot.Proposer)
	}
}

// endProposalWait notes whether the proposer is disconnected when the node stops waiting for its proposal. The wait ends with
// the node's prevote, the next round, or the end of the height. After the prevote, a disconnection explains nothing.
func (r *Recorder) endProposalWait(target *round) {
	if target.awaitsProposal() {
		target.wasDisconnected = target.wasDisconnected || !r.isConnected(target.slot.Proposer)
	}
}

func (r *Recorder) isConnected(validator types.PublicKey) bool {
	return validator == r.config.Self || r.config.IsConnected(validator)
}

// Reject records why the node does not accept a proposed block. An error of the kind errdefs.NotFound means that the node
// could not get all records of the block, which may therefore be valid.
//
// The reason applies to each round that has proposed this block. If a later round proposes a block again, the core checks it
// with its first proposal, so p does not identify the round.
func (r *Recorder) Reject(p *types.Proposal, reason error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	h, ok := r.open[p.Height]
	if !ok {
		return
	}

	for _, target := range h.rounds {
		if !target.hasProposalOf(p.Block()) || target.hasInvalidBlock() {
			continue
		}

		target.lacksRecords = errdefs.KindOf(reason) == errdefs.NotFound
		if !target.lacksRecords {
			target.rejection = printable.Line(reason.Error(), maxRejectionBytes)
		}
	}
}

// Decide closes a height for which this node has seen a quorum of precommits.
func (r *Recorder) Decide(c *types.Certificate) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if h, ok := r.findActive(c.Height); ok {
		r.closeHeight(h, message.RoundsDecided, c)
	}
}

// Fetch closes a height whose block has come from a peer by block sync, unless the node has decided it already.
// It needs the proposer schedule, because the height may still be pending.
func (r *Recorder) Fetch(c *types.Certificate, schedule consensus.ProposerSchedule) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if h, ok := r.open[c.Height]; ok && len(h.rounds) > 0 {
		h.schedule = schedule
		r.closeHeight(h, message.RoundsFetched, c)
	}
	r.skipThrough(c.Height)
}

// closeHeight moves an open height with its rounds to the history.
func (r *Recorder) closeHeight(h *height, state message.RoundsState, c *types.Certificate) {
	if h.hasCurrentRound() {
		r.endProposalWait(h.current)
	} else {
		h.startTime = types.TimeOf(r.config.Clock.Now())
	}

	h.close(state, c, r.now(), r.dropped)
	r.history.add(h)
	r.setLastClosed(h.number)
}

// skipThrough closes all heights up to and including number, such as those that a snapshot covers. The history notes them
// as fetched, and keeps no rounds of them.
func (r *Recorder) skipThrough(number uint64) {
	if number > r.lastClosed {
		r.history.addFetched(r.lastClosed+1, number)
		r.setLastClosed(number)
	}
}

// setLastClosed also releases what only the open heights up to number needed.
func (r *Recorder) setLastClosed(number uint64) {
	r.lastClosed = number
	r.dropped.prune(number)
	maps.DeleteFunc(r.open, func(open uint64, _ *height) bool { return open <= number })
}

// CommittedRound returns the round that has decided a height, if the history still has that height.
func (r *Recorder) CommittedRound(number uint64) (round uint32, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()

	h, ok := r.history.find(number)
	if !ok {
		return 0, false
	}
	return h.committedRound, true
}
