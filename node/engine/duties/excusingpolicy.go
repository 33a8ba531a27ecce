package duties

import (
	"math/bits"
	"time"

	"github.com/posnet/posnet/node/types"
)

// maxWaitPeriod is the number of blocks between two waits for a change that stays unconfirmed. Proposers wait in its
// blocks 1, 2, 4 and so on, up to this. So a validator that is always almost on time costs little.
const maxWaitPeriod = 128

// excusingPolicy is the signersPolicy of protocol version 3. The proposer excuses the validators whose precommits are on
// their way, and those in a grace period. It waits only for precommits without which new weights have no quorum.
type excusingPolicy struct {
	*Config
	attendance *attendanceTracker

	// unconfirmed is the number of newest blocks that have made a change wait. Nodes that have committed each of
	// them count alike, so the waits do not grow with the number of proposers.
	unconfirmed uint64
}

func (p *excusingPolicy) complete(r *types.Record) {
	now := p.Clock.Now()

	for _, v := range p.attendance.Validators() {
		isOnline := p.isConnected(v.Key) && p.attendance.IsOnTime(v.Key, now)
		isInGrace := p.Requests.isInGrace(v.Key, p.attendance.IsInGrace(v.Key, now))
		if !Lists(r.Certificate, v.Key) && (isOnline || isInGrace) {
			r.Excused = append(r.Excused, v.Key)
		}
	}
}

func (p *excusingPolicy) wait() time.Duration {
	isDue := bits.OnesCount64(p.unconfirmed) == 1 || p.unconfirmed%maxWaitPeriod == 0

	left := p.longestWait()
	if left == 0 || !isDue || !p.lacksNeededPrecommit() {
		return 0
	}

	return left
}

// lacksNeededPrecommit reports whether the precommits that can still arrive would confirm a change that waits.
func (p *excusingPolicy) lacksNeededPrecommit() bool {
	mayStillSign := func(key types.PublicKey) bool {
		return p.attendance.HasSigned(key) || p.attendance.IsExpected(key) && p.isConnected(key)
	}

	state := p.Chain.State().Staking()
	return state.Deferred(mayStillSign) < state.Deferred(p.attendance.HasSigned)
}

func (p *excusingPolicy) longestWait() time.Duration {
	if p.unconfirmed == 0 {
		return 0
	}

	return p.attendance.TimeLeft(p.Clock.Now())
}

func (p *excusingPolicy) onCommit(*types.Block) {
	p.unconfirmed++
	if p.Chain.State().Staking().Awaited() == nil {
		p.unconfirmed = 0
	}
}

func (p *excusingPolicy) isConnected(key types.PublicKey) bool {
	return key == p.Self || p.Peers.Get(key).Connected
}
