package rounds

import (
	"cmp"
	"slices"
	"unsafe"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// A height can have thousands of rounds, in a long halt or if many proposers pass. It keeps those that explain how the
// trouble began, and a window around the current one.
const (
	firstRoundsKept = 4
	// pastRoundsKept is that of the core, whose late precommits can decide a past round.
	pastRoundsKept = 16
	// futureRoundsKept limits what a peer can add. Correct peers are further ahead only if this node was cut off.
	futureRoundsKept = 8
)

// height is what the node saw of one height.
type height struct {
	number     uint64
	validators *types.ValidatorSet
	state      message.RoundsState
	isResumed  bool
	rounds     []*round // in ascending order

	// Of a height in progress:
	schedule consensus.ProposerSchedule // nil until the previous height is decided
	current  *round                     // nil until the first round starts

	start     instant    // of the first round
	startTime types.Time // by the wall clock, which an instant does not follow through a laptop's sleep

	// Of a decided or fetched height:
	end            instant
	committedRound uint32
	committedStake uint64
}

func (h *height) isOpen() bool { return h.state == message.RoundsInProgress }

// hasCurrentRound reports whether the node has entered a round of this height, and has not closed the height.
func (h *height) hasCurrentRound() bool { return h.current != nil }

func (h *height) currentNumber() uint32 {
	if !h.hasCurrentRound() {
		return 0
	}
	return h.current.number
}

func (h *height) search(number uint32) (int, bool) {
	return slices.BinarySearchFunc(h.rounds, number, func(r *round, n uint32) int { return cmp.Compare(r.number, n) })
}

func (h *height) find(number uint32) (r *round, ok bool) {
	if i, ok := h.search(number); ok {
		return h.rounds[i], true
	}
	return nil, false
}

// isKept reports whether a round has a place while the node is in the round center.
func isKept(number, center uint32) bool {
	distance := int64(number) - int64(center)
	return number < firstRoundsKept || (-pastRoundsKept <= distance && distance <= futureRoundsKept)
}

// obtain returns a round, which it creates if necessary.
func (h *height) obtain(number uint32, dropped droppedMessages) *round {
	i, ok := h.search(number)
	if !ok {
		r := newRound(number, h.validators.Len())
		r.unrecorded = dropped.signers(position{h.number, number}, h.validators)
		h.rounds = slices.Insert(h.rounds, i, r)
	}

	return h.rounds[i]
}

// reach moves the height to a round. The rounds on the way count as skipped, and old ones make room.
func (h *height) reach(target uint32, now instant, dropped droppedMessages) *round {
	if !h.hasCurrentRound() {
		h.start = now
	}
	h.rounds = slices.DeleteFunc(h.rounds, func(r *round) bool { return !isKept(r.number, target) })

	for number := int64(0); number <= int64(target); number++ {
		if number == firstRoundsKept {
			number = max(number, int64(target)-pastRoundsKept)
		}

		if r := h.obtain(uint32(number), dropped); !r.isReached {
			slot := h.schedule.At(int(number % int64(h.schedule.Len())))
			proposer, _ := h.validators.Find(slot.Proposer)
			r.reach(slot, uint8(proposer), now)
		}
	}

	return h.obtain(target, dropped)
}

// close ends the height with a certificate. From then on it gets no further rounds.
func (h *height) close(state message.RoundsState, c *types.Certificate, now instant, dropped droppedMessages) {
	if h.hasCurrentRound() {
		h.current.end = now
	}
	if !h.hasCurrentRound() || c.Round > h.current.number {
		h.reach(c.Round, now, dropped)
	}

	h.rounds = slices.DeleteFunc(h.rounds, func(r *round) bool { return !r.isReached })
	h.state = state
	h.end = now
	h.current = nil
	h.schedule = nil

	h.committedRound = c.Round
	for _, s := range c.Signatures {
		signer, _ := h.validators.ByKey(s.Validator)
		h.committedStake += signer.Stake
	}
}

// hasFailedRound reports whether the node needed more than one round.
func (h *height) hasFailedRound() bool { return len(h.rounds) > 1 }

// bytes returns the memory of the height, without its validator set.
func (h *height) bytes() int {
	sum := int(unsafe.Sizeof(*h)) + cap(h.rounds)*int(unsafe.Sizeof(h))
	for _, r := range h.rounds {
		sum += r.bytes()
	}

	return sum
}
