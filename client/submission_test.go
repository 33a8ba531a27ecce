package client

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

func TestDelayReasonNamesUnsignedLimit(t *testing.T) {
	status := message.Status{Ready: true, PoolSize: 9000}
	status.Params.MaxUnsignedPerSecond = 100

	for _, isSigned := range []bool{false, true} {
		reason := delayReason(status, isSigned)
		if strings.Contains(reason, "100 unsigned records per second") == isSigned {
			t.Errorf("signed %v: %s", isSigned, reason)
		}
	}
}
