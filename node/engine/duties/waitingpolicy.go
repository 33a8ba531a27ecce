package duties

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/types"
)

// MaxWait is how long after a commit a precommit is at least on time. It covers a round trip between continents and
// two synced writes.
const MaxWait = time.Second

// waitingPolicy is the signersPolicy of protocol version 2, in which only a signature shows that a validator is online.
// The proposer waits for late precommits. During a grace period it lists none, so that its block counts for no one.
type waitingPolicy struct {
	*Config
	attendance *attendanceTracker
}

func (p *waitingPolicy) complete(r *types.Record) {
	isInGrace := func(v types.Validator) bool {
		if p.Requests.IsMined() && Lists(r.Certificate, v.Key) {
			return false
		}
		return p.Requests.isInGrace(v.Key, p.attendance.IsInGrace(v.Key, p.Clock.Now()))
	}

	if slices.ContainsFunc(p.attendance.Validators(), isInGrace) {
		r.Certificate = nil
	}
}

func (p *waitingPolicy) wait() time.Duration {
	isAwaited := func(v types.Validator) bool { return p.attendance.IsExpected(v.Key) && p.Peers.Get(v.Key).Connected }
	if !slices.ContainsFunc(p.attendance.Validators(), isAwaited) {
		return 0
	}

	return p.longestWait()
}

func (p *waitingPolicy) longestWait() time.Duration { return p.attendance.TimeLeft(p.Clock.Now()) }

// onCommit ends the grace period with the first block that counts. Otherwise a validator could keep all others in
// their grace period by not voting, and its own blocks would be the only ones that count.
func (p *waitingPolicy) onCommit(b *types.Block) {
	if b.Records[0].Certificate != nil {
		p.attendance.EndGrace(p.Offset.HostTime(b.Header.Time))
	}
}
