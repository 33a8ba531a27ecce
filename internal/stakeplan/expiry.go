package stakeplan

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/types"
)

// maxMaintenance is how long a validator is excused while the chain runs without it. It leaves time to get a host
// and an image, or to revert an edit. After it, the validator is down like any other, and can be jailed.
const maxMaintenance = time.Hour

// Expiry ends the maintenance of validators that do not return. The zero value is ready for use.
type Expiry struct {
	head     uint64
	headTime time.Time
	used     map[types.PublicKey]time.Duration // of the validators in the last call
}

// Apply returns m without the validators that all calls have listed for too long. Only blocks use up that time, so
// a halt or a hibernation does not.
func (e *Expiry) Apply(m Maintenance, c Chain, now time.Time) Maintenance {
	var passed time.Duration
	if c.Staking != nil && c.Staking.Head > e.head {
		passed = min(now.Sub(e.headTime), maxBlockWait)
		e.head = c.Staking.Head
		e.headTime = now
	}

	used := map[types.PublicKey]time.Duration{}
	for _, key := range slices.Concat(m.Begin, m.Keep) {
		used[key] = e.used[key] + passed
	}
	e.used = used

	isExpired := func(key types.PublicKey) bool { return used[key] >= maxMaintenance }

	return Maintenance{
		Begin: slices.DeleteFunc(slices.Clone(m.Begin), isExpired),
		Keep:  slices.DeleteFunc(slices.Clone(m.Keep), isExpired),
	}
}
