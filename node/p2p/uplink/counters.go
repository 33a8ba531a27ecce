package uplink

import (
	"math"
	"slices"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxWaits limits the list of the longest waits, and with it a node's status. Only a backlog that shrinks for long fills it.
const maxWaits = 64

type counters struct {
	since     time.Duration
	sentBytes uint64        // of the packets that have ended
	busy      time.Duration // of the packets that have begun
	waits     longestWaits
}

// Status returns the counters. origin is the time on the node's clock from which all durations count.
func (u *Uplink[M]) Status(now time.Duration, origin types.Time) *message.Uplink {
	u.Advance(now)

	timestamp := func(t time.Duration) message.Timestamp { return message.Timestamp(origin.Add(t)) }
	stillToSend := max(u.packet.end-now, 0)
	status := &message.Uplink{
		BitsPerSecond: u.bitsPerSecond, Since: timestamp(u.since), Time: timestamp(now),
		SentBytes: u.sentBytes, BusySeconds: (u.busy - stillToSend).Seconds(),
	}

	waits := u.waits
	if oldest := u.oldestQueuedAt(now); oldest < now {
		waits = slices.Clone(waits).add(oldest, now)
	}
	for _, w := range waits {
		status.LongestWaits = append(status.LongestWaits, message.UplinkWait{End: timestamp(min(w.end, now)), Seconds: w.length.Seconds()})
	}
	return status
}

// oldestQueuedAt returns since when the oldest message waits, or now if there is none.
func (u *Uplink[M]) oldestQueuedAt(now time.Duration) time.Duration {
	oldest := now
	if len(u.packet.ending) > 0 {
		oldest = u.packet.ending[0].queuedAt
	}
	for _, f := range u.turns {
		oldest = min(oldest, f.entries[0].queuedAt)
	}
	return oldest
}

// longestWaits has the waits that are longer than all later ones. So each entry is shorter than the one before it.
type longestWaits []wait

type wait struct {
	end, length time.Duration
	shortest    time.Duration // of the waits that were merged into this entry; otherwise its length
}

func (list longestWaits) add(start, end time.Duration) longestWaits {
	length := end - start
	for len(list) > 0 && list[len(list)-1].length <= length {
		list = list[:len(list)-1]
	}

	list = append(list, wait{end: end, length: length, shortest: length})
	if len(list) > maxWaits {
		return list.mergeClosest()
	}
	return list
}

// mergeClosest joins the two neighbors that differ by the smallest factor. The result has the greater length and the later end,
// so that the list never understates a wait.
func (list longestWaits) mergeClosest() longestWaits {
	closest, smallestFactor := 0, math.Inf(1)
	for i := range len(list) - 1 {
		if factor := float64(list[i].length) / float64(list[i+1].shortest); factor < smallestFactor {
			closest, smallestFactor = i, factor
		}
	}

	list[closest+1].length = list[closest].length
	return slices.Delete(list, closest, closest+1)
}
