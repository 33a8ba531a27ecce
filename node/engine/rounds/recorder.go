package rounds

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

// maxRejectionBytes limits the text that a faulty proposer can cause in each round.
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

// Recorder is the record of one node. It is safe for concurrent use, but only the main loop may report what the core
// and the chain do, because a schedule is not.
type Recorder struct {
	config Config
	origin time.Time // of all instants

	mu      sync.Mutex
	closed  uint64             // the newest height that is decided or fetched
	open    map[uint64]*height // above it: the height in progress, and the next one
	history history
	dropped droppedMessages
}

// NewRecorder returns an empty record.
func NewRecorder(c Config) *Recorder {
	return &Recorder{config: c, origin: c.Clock.Now(), closed: c.Head, open: map[uint64]*height{}, dropped: droppedMessages{}}
}

func (r *Recorder) now() instant { return r.config.Clock.Now().Sub(r.origin) }

// find returns a height, or nil.
func (r *Recorder) find(number uint64) *height {
	if number > r.closed {
		return r.open[number]
	}
	return r.history.find(number)
}

// obtain returns an undecided height, which it creates if necessary.
func (r *Recorder) obtain(number uint64, validators *types.ValidatorSet) *height {
	if r.open[number] == nil {
		r.open[number] = &height{number: number, validators: validators, state: message.RoundsInProgress}
	}
	return r.open[number]
}

// Observe records what the core did with an event. The caller has not executed the actions yet.
func (r *Recorder) Observe(event consensus.Event, transitions []consensus.Transition) {
	begin, isBegin := event.(consensus.NewHeight)
	if !isBegin && len(transitions) == 0 {
		return
	}

	var lines debugLines
	r.mu.Lock()
	if isBegin && begin.Height > r.closed {
		r.skipTo(begin.Height - 1)
		h := r.obtain(begin.Height, begin.Validators)
		h.schedule = begin.Schedule
		h.isResumed = len(begin.Restored) > 0
	}
	if h := r.open[r.closed+1]; h != nil && h.schedule != nil { // only the core's height has a schedule
		for _, t := range transitions {
			r.apply(h, t, &lines)
		}
	}
	r.mu.Unlock()
	lines.write(r.config.Logger)

	for _, stored := range begin.Restored { // they have a place now that the core is in their round
		_, signer, _ := stored.Signed()
		r.Verified(signer, stored, begin.Validators)
	}
}

func (r *Recorder) apply(h *height, t consensus.Transition, lines *debugLines) {
	now := r.now()
	if t.Kind == consensus.RoundStarted {
		r.startRound(h, t, now, lines)
		return
	}

	target := h.find(t.Round)
	if target == nil {
		return
	}

	switch t.Kind {
	case consensus.Prevoted:
		if !target.prevote.isMade {
			r.endWait(target, t.Cause == consensus.Disconnected)
		}
		target.prevote.make(t.Cause, now)
	case consensus.Precommitted:
		target.precommit.make(t.Cause, now)
	case consensus.PrecommitTimedOut:
		target.precommitTimeout.make(consensus.Timeout, now)
	case consensus.ProposalRefused:
		target.rejection = "its header contradicts the draw or the validators of the height"
	}

	if r.isDebugging() {
		lines.addTransition(h, t)
	}
}

func (c *choice) make(cause consensus.TransitionCause, now instant) {
	if !c.isMade {
		*c = choice{isMade: true, at: now, cause: cause}
	}
	c.isSignedLate = cause == consensus.Suspended
}

func (r *Recorder) startRound(h *height, t consensus.Transition, now instant, lines *debugLines) {
	previous := h.current
	if previous == nil {
		h.startTime = types.TimeOf(r.config.Clock.Now())
	} else {
		previous.end = now
		if !previous.prevote.isMade {
			r.endWait(previous, false)
		}
	}

	next := h.reach(t.Round, now, r.dropped)
	next.isEntered = true
	next.lockedBlock = t.Block
	next.lockedRound = uint32(max(t.LockedRound, 0))
	next.wasDisconnected = !r.isConnected(next.slot.Proposer)
	h.current = next

	if r.isDebugging() {
		lines.addRoundStart(r.viewOf(h, now), previous)
	}
}

// endWait notes whether the proposer is connected when the node stops waiting for it.
func (r *Recorder) endWait(target *round, isKnownDown bool) {
	target.wasDisconnected = target.wasDisconnected || isKnownDown || !r.isConnected(target.slot.Proposer)
}

func (r *Recorder) isConnected(validator types.PublicKey) bool {
	return validator == r.config.Self || r.config.IsConnected(validator)
}

// AwaitProposal records that the node begins to wait for a proposal, which can be after a pause.
func (r *Recorder) AwaitProposal(timer consensus.Timer, limit time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()

	h := r.open[timer.Height]
	if h == nil {
		return
	}

	target := h.find(timer.Sequence)
	if target == nil {
		return
	}

	target.limit = limit
	if target == h.current && !target.prevote.isMade { // else the step that set the timer has also ended the wait
		target.start = r.now()
		target.wasDisconnected = !r.isConnected(target.slot.Proposer)
	}
}

// Reject records why the node refuses a proposed block. The kind errdefs.NotFound means that it lacks records, so that the
// block may be valid. The core checks a block that is proposed again by its first proposal.
func (r *Recorder) Reject(p *types.Proposal, reason error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	h := r.open[p.Height]
	if h == nil {
		return
	}

	for _, target := range h.rounds {
		if !target.hasProposalOf(p.Block()) || target.rejection != "" {
			continue
		}

		target.lacksRecords = errdefs.KindOf(reason) == errdefs.NotFound
		if !target.lacksRecords {
			target.rejection = printable.Line(reason.Error(), maxRejectionBytes)
		}
	}
}

// Decide ends a height for which this node has seen a quorum of precommits.
func (r *Recorder) Decide(c *types.Certificate) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if h := r.open[c.Height]; h != nil && h.schedule != nil {
		r.close(h, message.RoundsDecided, c)
	}
}

// Fetch ends a height whose block has come from a peer, unless the node has decided it already.
func (r *Recorder) Fetch(c *types.Certificate, schedule consensus.ProposerSchedule) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if h := r.open[c.Height]; h != nil && len(h.rounds) > 0 {
		h.schedule = schedule
		r.close(h, message.RoundsFetched, c)
	}
	r.skipTo(c.Height)
}

// skipTo ends heights without a record, such as those up to a snapshot.
func (r *Recorder) skipTo(number uint64) {
	if number > r.closed {
		r.history.addFetched(r.closed+1, number)
		r.setClosed(number)
	}
}

func (r *Recorder) close(h *height, state message.RoundsState, c *types.Certificate) {
	if h.current == nil {
		h.startTime = types.TimeOf(r.config.Clock.Now())
	} else if !h.current.prevote.isMade {
		r.endWait(h.current, false)
	}

	h.close(state, c, r.now(), r.dropped)
	r.history.add(h)
	r.setClosed(h.number)
}

func (r *Recorder) setClosed(number uint64) {
	r.closed = number
	r.dropped.prune(number)
	maps.DeleteFunc(r.open, func(open uint64, _ *height) bool { return open <= number })
}

// CommittedRound returns the round that has decided a height, if the node remembers it.
func (r *Recorder) CommittedRound(number uint64) (round uint32, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()

	h := r.history.find(number)
	if h == nil {
		return 0, false
	}
	return h.committedRound, true
}
