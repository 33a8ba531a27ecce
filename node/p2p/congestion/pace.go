package congestion

import (
	"cmp"
	"slices"
	"time"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

const (
	// lagTime is how long bytes must wait until a link lags. It exceeds the round trip of any terrestrial line.
	lagTime = 500 * time.Millisecond
	// packetBytes may wait without a lag: a peer can delay its acknowledgment, and a single packet can be lost.
	packetBytes = 1500
	// paceMemory is how long a pace holds after the last lag. It outlasts the time between two proposals of one validator.
	paceMemory = 10 * time.Minute
	// busyMemory is how long a link counts as busy after the last lag.
	busyMemory = 10 * time.Second
)

// reading is the traffic on both links to a peer.
type reading struct{ votes, bulk p2p.Traffic }

// pace is what the line has carried on a link to one peer. A peer whose links have never lagged has the zero value.
type pace struct {
	bytesPerSecond int64
	laggedAt       time.Time
}

// next returns the pace after two readings that are at least lagTime apart.
//
// A lag measures the pace. Without one, the links can only show that it has grown. A lost link ends it, because the
// first moments of a partition look like a slow line.
func (p pace) next(before, after reading, elapsed time.Duration, now time.Time) pace {
	if isNewLink := after.votes.Offered < before.votes.Offered || after.bulk.Offered < before.bulk.Offered; isNewLink {
		return pace{}
	}

	sent := max(sentBytes(before.votes, after.votes), sentBytes(before.bulk, after.bulk))
	measured := int64(float64(sent) / elapsed.Seconds())

	if lags(before.votes, after.votes) || lags(before.bulk, after.bulk) {
		return pace{bytesPerSecond: measured, laggedAt: now}
	}
	return pace{bytesPerSecond: max(p.bytesPerSecond, measured), laggedAt: p.laggedAt}
}

func sentBytes(before, after p2p.Traffic) int64 {
	return (after.Offered - after.Backlog) - (before.Offered - before.Backlog)
}

// lags reports whether a link has sent only a part of its earlier backlog. One that has sent nothing is broken, not slow.
func lags(before, after p2p.Traffic) bool {
	sent := sentBytes(before, after)
	return sent > 0 && before.Backlog-sent > packetBytes
}

// arrivesSlowly reports whether the same message was arriving at two readings, and has grown.
func arrivesSlowly(before, after p2p.Traffic) bool {
	return before.Arriving > 0 && after.Arriving > before.Arriving && after.Received == before.Received
}

// speed is what a node knows about its line.
type speed struct {
	isKnown        bool
	bytesPerSecond int64 // on each link, while the node sends to all peers
	isBusy         bool
}

// estimate returns the speed that follows from the paces of the validators.
func estimate(paces map[types.PublicKey]pace, validators *types.ValidatorSet, now time.Time) speed {
	var known []weighted
	var busyStake uint64

	for i := range validators.Len() {
		v := validators.At(i)
		p := paces[v.Key]

		if now.Sub(p.laggedAt) < paceMemory {
			known = append(known, weighted{p.bytesPerSecond, v.Stake})
		}
		if now.Sub(p.laggedAt) < busyMemory {
			busyStake += v.Stake
		}
	}

	bytesPerSecond, isKnown := lowestOfThird(known, validators)
	return speed{isKnown: isKnown, bytesPerSecond: bytesPerSecond, isBusy: validators.ExceedsThird(busyStake)}
}

// weighted is a figure about a validator.
type weighted struct {
	value int64
	stake uint64
}

// lowestOfThird returns the lowest value that more than a third of the stake has or undercuts. It reports false if the
// list has less stake than that. It sorts the list.
func lowestOfThird(list []weighted, validators *types.ValidatorSet) (int64, bool) {
	slices.SortFunc(list, func(a, b weighted) int { return cmp.Compare(a.value, b.value) })

	var stake uint64
	for _, w := range list {
		stake += w.stake
		if validators.ExceedsThird(stake) {
			return w.value, true
		}
	}
	return 0, false
}
