package duties

import (
	"time"

	"github.com/posnet/posnet/node/internal/attendance"
	"github.com/posnet/posnet/node/types"
)

// waitBackoff is how long a proposer does not wait for precommits after it has waited in vain. It limits what a
// validator can cost that is always almost on time.
const waitBackoff = time.Minute

// excusingPolicy is the signersPolicy of protocol version 3. The proposer excuses the validators whose precommits are on
// their way, and those in a grace period. It waits only for precommits without which new weights have no quorum.
type excusingPolicy struct {
	*Config
	attendance *attendance.Tracker

	hasWaited  bool      // at this height
	noWaitTill time.Time // see waitBackoff
}

func (p *excusingPolicy) complete(r *types.Record) {
	now := p.Clock.Now()

	for _, v := range p.attendance.Validators() {
		isOnline := p.isConnected(v.Key) && p.attendance.IsOnTime(v.Key, now)
		if !attendance.Lists(r.Certificate, v.Key) && (isOnline || p.attendance.IsInGrace(v.Key, now)) {
			r.Excused = append(r.Excused, v.Key)
		}
	}

	if p.hasWaited && p.attendance.TimeLeft(now) == 0 {
		p.noWaitTill = now.Add(waitBackoff)
	}
}

func (p *excusingPolicy) wait() time.Duration {
	left := p.longestWait()
	if left == 0 || p.Clock.Now().Before(p.noWaitTill) || !p.lacksNeededPrecommit() {
		return 0
	}

	p.hasWaited = true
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
	if p.Chain.State().Staking().Awaited() == nil {
		return 0
	}

	return p.attendance.TimeLeft(p.Clock.Now())
}

func (p *excusingPolicy) onCommit(*types.Block) { p.hasWaited = false }

func (p *excusingPolicy) isConnected(key types.PublicKey) bool {
	return key == p.Self || p.Peers.Get(key).Connected
}
