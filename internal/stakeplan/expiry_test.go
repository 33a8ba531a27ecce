package stakeplan

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestExpiry(t *testing.T) {
	var e Expiry
	c := Chain{Staking: &message.Staking{}}
	now := time.Unix(1000, 0)
	away := Maintenance{Begin: []types.PublicKey{{1}}, Keep: []types.PublicKey{{1}}}

	// run observes the chain once a second, and reports whether the validator is excused at the end.
	run := func(m Maintenance, length time.Duration, blocksPerSecond uint64) (isExcused bool) {
		for range length / time.Second {
			now = now.Add(time.Second)
			c.Staking.Head += blocksPerSecond
			left := e.Apply(m, c, now)
			isExcused = len(left.Begin)+len(left.Keep) > 0
		}
		return isExcused
	}

	if !run(away, 2*maxMaintenance, 0) || !run(away, maxMaintenance-time.Minute, 1) {
		t.Error("a halt has used up the time")
	}
	if run(away, time.Minute, 1) {
		t.Error("maintenance does not expire")
	}

	run(Maintenance{}, time.Second, 1)
	if !run(away, time.Minute, 1) {
		t.Error("a validator that was back is not excused for its next restart")
	}
}
