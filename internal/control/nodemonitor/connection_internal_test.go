package nodemonitor

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

// An order that is only two seconds old must be renewed if it would end just before its fault.
func TestLastOrderReachesTheEnd(t *testing.T) {
	c := connection{duration: message.MaxFaultDuration}
	status := &message.Status{Faults: &message.FaultStatus{SecondsLeft: 28}}

	if !c.isFresh(status, message.MaxFaultDuration) {
		t.Error("a recent order is renewed")
	}
	if c.isFresh(status, 29*time.Second) {
		t.Error("the order ends a second before its fault")
	}
}
