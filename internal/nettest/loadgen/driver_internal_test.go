package loadgen

import (
	"io"
	"testing"

	"github.com/posnet/posnet/internal/nettest/transfers"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestResultOfAnError(t *testing.T) {
	busy := message.Errorf(message.StatusTooManyRequests, "busy")

	for want, err := range map[transfers.Result]error{
		transfers.Overloaded:  busy,
		transfers.LineFull:    busy.WithReason(message.ReasonLineFull),
		transfers.Invalid:     message.Errorf(message.StatusBadRequest, "wrong"),
		transfers.Unreachable: io.EOF,
	} {
		if got := resultOf(err); got != want {
			t.Errorf("%v gives the result %d, want %d", err, got, want)
		}
	}
}
