package congestion

import (
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// sampleInterval is the shortest time between two readings of all links.
const sampleInterval = lagTime / 2

// Line watches the links of a node to all validators. It has no timer: it reads them when it is asked for a decision.
// It is safe for concurrent use.
type Line struct {
	meter          p2p.Meter
	clock          clock.Clock
	proposeTimeout time.Duration

	mu         sync.Mutex
	validators *types.ValidatorSet // nil before SetValidators
	samples    []sample            // oldest first; only that one can be older than lagTime
	paces      map[types.PublicKey]pace
	speed      speed
	gossip     []*types.Record // of clients, oldest first; the links may still have it

	sawSlowProposal bool // since the last call of ProbeBytes
	probedAt        time.Time
}

type sample struct {
	at       time.Time
	readings map[types.PublicKey]reading
}

// New returns a line that limits nothing before SetValidators.
func New(meter p2p.Meter, c clock.Clock, proposeTimeout time.Duration) *Line {
	return &Line{meter: meter, clock: c, proposeTimeout: proposeTimeout}
}

// SetValidators sets the peers whose links count.
func (l *Line) SetValidators(validators *types.ValidatorSet) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.validators = validators
}

// OnGossip records that records of clients were queued for all peers.
func (l *Line) OnGossip(records []*types.Record) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.gossip = append(l.gossip, records...)
}

// IsFull reports whether clients must wait, because their earlier records have yet to leave.
func (l *Line) IsFull() bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	s := l.update()
	return s.isKnown && s.isFull(l.gossipBacklog()) // a fast line saves the system calls
}

// IsOverrun reports whether clients must wait, because the next proposals cannot list the records that are waiting.
func (l *Line) IsOverrun(waiting int) bool {
	limit, isLimited := l.BlockRecords()
	return isLimited && waiting > waitingBlocks*limit
}

// BlockRecords returns how many records this node may propose, if the line limits that.
func (l *Line) BlockRecords() (limit int, isLimited bool) {
	return l.currentSpeed().blockRecords(l.proposeTimeout)
}

// Unsent returns the records that this node must not propose yet.
func (l *Line) Unsent() map[types.Hash]bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	if !l.update().isKnown {
		return nil
	}

	ids := map[types.Hash]bool{}
	for _, r := range unsent(l.gossip, l.gossipBacklog()) {
		ids[r.ID()] = true
	}
	return ids
}

// RegossipBytes returns how much gossip this node may repeat per second, if the line limits that.
func (l *Line) RegossipBytes() (limit int, isLimited bool) {
	s := l.currentSpeed()
	return int(s.bytesWithin(regossipTime)), s.isKnown
}

// RecordsDelay returns how long to wait for the missing records of a proposal before each request.
func (l *Line) RecordsDelay() time.Duration {
	if l.isBusy() {
		return recordsDelay
	}
	return 0
}

// BlockDelay returns how long to wait for consensus before requesting a block that peers have just committed.
func (l *Line) BlockDelay() time.Duration {
	if l.isBusy() {
		return blockDelay
	}
	return 0
}

// ProbeBytes returns how much gossip the node must send to all peers now, to find out whether it could propose so many
// records. Call it once per second while some are waiting. A faulty peer can cause one probe per propose timeout.
func (l *Line) ProbeBytes(records int) int {
	l.mu.Lock()
	defer l.mu.Unlock()

	s, now := l.update(), l.clock.Now()
	isNeeded := l.sawSlowProposal && !s.isKnown
	l.sawSlowProposal = false

	if !isNeeded || now.Sub(l.probedAt) < l.proposeTimeout {
		return 0
	}
	l.probedAt = now
	return records * idBytes
}

// MayCarryProposal reports whether the link to a peer may still carry the proposal that the peer lacks.
func (l *Line) MayCarryProposal(peer types.PublicKey) bool {
	return mayCarryProposal(l.meter(peer, p2p.VoteLink))
}

// MayCarryGossip reports whether the link to a peer may still carry the records that this node would repeat.
func (l *Line) MayCarryGossip(peer types.PublicKey) bool {
	return mayCarryGossip(l.meter(peer, p2p.BulkLink))
}

// IsClogged reports whether records for a peer would wait so long that it would request them again, or not need them anymore.
func (l *Line) IsClogged(peer types.PublicKey) bool {
	s := l.currentSpeed()
	return s.isKnown && s.isClogged(l.meter(peer, p2p.BulkLink).Backlog)
}

// IsSending reports whether a peer is in the middle of a message that is not one of consensus.
func (l *Line) IsSending(peer types.PublicKey) bool {
	return l.meter(peer, p2p.BulkLink).Arriving > 0
}

// HasHonest reports whether the validators that satisfy a condition have more than a third of the stake.
func (l *Line) HasHonest(condition func(types.PublicKey) bool) bool {
	l.mu.Lock()
	validators := l.validators
	l.mu.Unlock()

	if validators == nil {
		return false
	}

	var stake uint64
	for i := range validators.Len() {
		if v := validators.At(i); condition(v.Key) {
			stake += v.Stake
		}
	}
	return validators.ExceedsThird(stake)
}

// isBusy reports whether a missing message is probably on its way. The peers show that before any link lags.
func (l *Line) isBusy() bool { return l.currentSpeed().isBusy || l.HasHonest(l.IsSending) }

func (l *Line) currentSpeed() speed {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.update()
}

// update reads the links if that is due, and returns the speed. The caller holds the lock.
func (l *Line) update() speed {
	now := l.clock.Now()
	isRecent := len(l.samples) > 0 && now.Sub(l.samples[len(l.samples)-1].at) < sampleInterval
	if isRecent || l.validators == nil {
		return l.speed
	}

	newest := sample{at: now, readings: make(map[types.PublicKey]reading, l.validators.Len())}
	for i := range l.validators.Len() {
		key := l.validators.At(i).Key
		newest.readings[key] = reading{votes: l.meter(key, p2p.VoteLink), bulk: l.meter(key, p2p.BulkLink)}
	}

	l.samples = append(l.samples, newest)
	for len(l.samples) > 1 && now.Sub(l.samples[1].at) >= lagTime {
		l.samples = slices.Delete(l.samples, 0, 1)
	}
	if oldest := l.samples[0]; now.Sub(oldest.at) >= lagTime {
		l.compare(oldest, newest)
	}

	backlog := l.backlogOfThird(func(key types.PublicKey) p2p.Traffic { return newest.readings[key].bulk })
	l.gossip = slices.Clone(unsent(l.gossip, backlog))

	return l.speed
}

func (l *Line) compare(before, after sample) {
	paces := map[types.PublicKey]pace{}
	for key, is := range after.readings {
		was := before.readings[key]

		if p := l.paces[key].next(was, is, after.at.Sub(before.at), after.at); !p.laggedAt.IsZero() {
			paces[key] = p
		}
		l.sawSlowProposal = l.sawSlowProposal || arrivesSlowly(was.votes, is.votes)
	}

	l.paces = paces
	l.speed = estimate(paces, l.validators, after.at)
}

func (l *Line) gossipBacklog() int64 {
	return l.backlogOfThird(func(key types.PublicKey) p2p.Traffic { return l.meter(key, p2p.BulkLink) })
}

// backlogOfThird returns the longest backlog that the links to more than a third of the stake have.
func (l *Line) backlogOfThird(traffic func(types.PublicKey) p2p.Traffic) int64 {
	var negated []weighted
	for i := range l.validators.Len() {
		v := l.validators.At(i)
		if backlog := traffic(v.Key).Backlog; backlog > 0 {
			negated = append(negated, weighted{-backlog, v.Stake})
		}
	}

	lowest, _ := lowestOfThird(negated, l.validators)
	return -lowest
}
