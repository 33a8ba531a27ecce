package chain

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestStatusUnderAFault(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	ago := func(d time.Duration) message.Timestamp { return message.Timestamp(types.TimeOf(now.Add(-d))) }

	for name, test := range map[string]struct {
		status   message.Status
		isHalted bool
	}{
		"votes are missing": {message.Status{Step: "prevote", HeadTime: ago(time.Minute)}, true},
		"a recent block":    {message.Status{Step: "prevote", HeadTime: ago(time.Second)}, false},
		"idle":              {message.Status{Step: "idle", HeadTime: ago(time.Hour)}, false},
		"a new record":      {message.Status{Step: "propose", HeadTime: ago(time.Hour), PoolOldest: ago(time.Second)}, false},
	} {
		s := test.status
		s.Ready, s.OnlineStake, s.TotalStake = true, 1, 1
		s.Faults = &message.FaultStatus{Active: []message.ActiveFault{{Fault: "withhold a b"}}}

		if err := statusError(s, now); (err != nil) != test.isHalted {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
