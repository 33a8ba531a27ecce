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

func TestExpiryWarnsOnce(t *testing.T) {
	var e Expiry
	c := Chain{Staking: &message.Staking{Validators: []message.StakingValidator{
		{Name: "stuck", Key: types.PublicKey{1}, Maintenance: true},
		{Name: "not excused", Key: types.PublicKey{2}},
	}}}
	away := Maintenance{Keep: []types.PublicKey{{1}, {2}}}
	start := time.Unix(1000, 0)

	var times []time.Duration
	for passed := time.Duration(0); passed < 2*maxMaintenance; passed += maxBlockWait {
		c.Staking.Head++
		e.Apply(away, c, start.Add(passed))

		for _, w := range e.TakeWarnings() {
			times = append(times, passed)
			if w.Validator != "stuck" {
				t.Errorf("after %v: %+v", passed, w)
			}
		}
	}

	if len(times) != 1 || times[0] < 10*time.Minute || times[0] > maxMaintenance/2 {
		t.Errorf("there were warnings after %v, want one in the first half of the maintenance", times)
	}
}
