package admission

import (
	"bytes"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// The limits of how far a time may be ahead of the chain's. Both are well within ledger.UnsignedMaxLead.
const (
	// maxOfferLead applies to the status, which omits its time beyond it.
	maxOfferLead = time.Second
	// maxStampLead applies to records without a time, which are refused beyond it. It is larger, so that no number of
	// requests for the status can cause that. The largest merge takes a second with 100 nodes.
	maxStampLead = 5 * time.Second
)

var errTooManyStamps = errdefs.ResourceExhausted.Errorf(
	"too many records without t are arriving, and each needs a time of its own: send this again in a moment")

// UnsignedTimes hands out the times of unsigned records. Those have no nonce, so only their times tell equal ones apart.
// It is safe for concurrent use. These rules keep a time from being handed out twice:
//
//   - The times of a node increase, also if its clock stands still.
//   - Each of n nodes uses only the microseconds whose remainder modulo n is its rank among their keys. The keys are the
//     configured ones, because connections and validator sets differ between nodes more often than those.
//   - A process begins maxOfferLead ahead of its clock, which is beyond all that an earlier one has offered.
//
// Nothing is stored. So only chance separates the times of two processes if the clock was set back between them, and
// those of two nodes while they have different lists of peers.
type UnsignedTimes struct {
	clock  clock.Clock
	offset *clockfile.Offset
	self   types.PublicKey

	mu    sync.Mutex
	head  types.Time // of the newest block, or of the genesis
	last  types.Time // no later time was handed out
	nodes types.Time // their number, as microseconds
	rank  types.Time // the number of nodes with a lower key, likewise
}

func newUnsignedTimes(c clock.Clock, offset *clockfile.Offset, self types.PublicKey, head types.Time) *UnsignedTimes {
	u := &UnsignedTimes{clock: c, offset: offset, self: self, head: head}
	u.SetPeers(nil)
	u.begin(offset.ChainTime(c.Now()))

	return u
}

// begin starts the sequence. While the clock is behind the chain, the chain's time stands still, and each process would
// begin at the same one. The fraction of the clock then separates them.
func (u *UnsignedTimes) begin(now types.Time) {
	u.last = max(now.Add(maxOfferLead), u.head+now%types.Time(maxOfferLead/2))
}

// SetPeers replaces the keys of all other nodes, with or without stake.
func (u *UnsignedTimes) SetPeers(peers []types.PublicKey) {
	const microsecond = types.Time(time.Microsecond)

	u.mu.Lock()
	defer u.mu.Unlock()

	u.nodes, u.rank = microsecond, 0
	for _, key := range peers {
		u.nodes += microsecond
		if bytes.Compare(key[:], u.self[:]) < 0 {
			u.rank += microsecond
		}
	}
}

func (u *UnsignedTimes) setHead(head types.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()

	u.head = head
}

// Offer returns a time for one record of a client. There is none while requests have used up the next second.
func (u *UnsignedTimes) Offer() (t types.Time, ok bool) {
	t, _, ok = u.take(1, maxOfferLead)
	return t, ok
}

// stamp finalizes the records that have no time, all or none.
func (u *UnsignedTimes) stamp(records []*types.Record) error {
	var timeless []*types.Record
	for _, r := range records {
		if r.ID().IsZero() {
			timeless = append(timeless, r)
		}
	}
	if len(timeless) == 0 {
		return nil
	}

	first, step, ok := u.take(len(timeless), maxStampLead)
	if !ok {
		return errTooManyStamps
	}

	for i, r := range timeless {
		r.Time = first + types.Time(i)*step
		r.Finalize()
	}
	return nil
}

// take uses up count times that are a step apart, unless the last one would be more than maxLead ahead of the chain.
func (u *UnsignedTimes) take(count int, maxLead time.Duration) (first, step types.Time, ok bool) {
	u.mu.Lock()
	defer u.mu.Unlock()

	now := u.offset.ChainTime(u.clock.Now())
	chainTime := max(now, u.head)
	if wasClockSetBack := u.last.Sub(chainTime) > ledger.UnsignedMaxLead; wasClockSetBack {
		u.begin(now)
	}

	earliest := max(u.last+1, chainTime)
	first = earliest + (u.rank+u.nodes-earliest%u.nodes)%u.nodes
	last := first + types.Time(count-1)*u.nodes
	if last.Sub(chainTime) > maxLead {
		return 0, 0, false
	}

	u.last = last
	return first, u.nodes, true
}
