package liveness

import (
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

// In each case, a node at height 5 has 7 records, and the other one has 1.
func TestPendingRecords(t *testing.T) {
	type status = message.Status
	cutOff := &message.Halt{Reason: message.HaltCutOff}
	noQuorum := &message.Halt{Reason: message.HaltNoQuorum}
	faults := func(links ...message.LinkFault) *message.FaultStatus { return &message.FaultStatus{Links: links} }

	for name, tt := range map[string]struct {
		node        status
		otherHeight uint64
		want        int
	}{
		"it is healthy":                     {status{}, 5, 7},
		"it only lags":                      {status{}, 6, 7},
		"it is cut off, and behind":         {status{Halt: cutOff}, 6, 1},
		"it is cut off, but not behind":     {status{Halt: cutOff}, 5, 7},
		"a fault takes its quorum":          {status{Halt: noQuorum, Faults: faults(message.LinkFault{Cut: true})}, 6, 1},
		"it lacks a quorum, with a delay":   {status{Halt: noQuorum, Faults: faults(message.LinkFault{Delay: 1})}, 6, 7},
		"it is full, and behind":            {status{VolumeFull: true}, 6, 1},
		"it is full, but has more blocks":   {status{VolumeFull: true}, 4, 7},
		"it lags, and only rejects records": {status{Warning: "the node rejects records"}, 6, 7},
	} {
		tt.node.Height, tt.node.PoolSize, tt.node.PoolQueued = 5, 4, 3

		if got := PendingRecords([]*status{&tt.node, {Height: tt.otherHeight, PoolSize: 1}}); got != tt.want {
			t.Errorf("%s: %d records wait, want %d", name, got, tt.want)
		}
	}

	if got := PendingRecords([]*status{{Height: 5, VolumeFull: true, PoolSize: 2}}); got != 2 {
		t.Errorf("the only node is full: %d records wait, want 2", got)
	}
}
