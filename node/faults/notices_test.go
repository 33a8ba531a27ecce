package faults

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestNotices(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		injector, _ := newInjector()
		notice := message.FaultNotice{Fault: "stop dave", Until: message.Timestamp(types.TimeOf(time.Now().Add(time.Minute)))}
		order := func(notices ...message.FaultNotice) *message.FaultOrder {
			f := message.Faults{Test: "t", Duration: 30 * time.Second, Notices: notices}
			return new(message.NewFaultOrder(f, injector.Challenge(), authority))
		}

		forged := order(notice)
		forged.Notices = []message.FaultNotice{{Fault: "stop alice", Until: notice.Until}}
		for name, o := range map[string]*message.FaultOrder{
			"forged":   forged,
			"escape":   order(message.FaultNotice{Fault: "\x1b[2J"}),
			"too long": order(message.FaultNotice{Fault: strings.Repeat("x", message.MaxFaultNoticeBytes+1)}),
			"too many": order(slices.Repeat([]message.FaultNotice{notice}, message.MaxFaultNotices+1)...),
		} {
			if _, err := injector.Apply(o); err == nil || injector.Status() != nil {
				t.Errorf("%s: the order was accepted", name)
			}
		}

		if _, err := injector.Apply(order(notice)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(20 * time.Second)
		if got := injector.Status().String(); got != "fault: stop dave (40s left)" {
			t.Errorf("the status is %q", got)
		}

		// Without a renewal, it ends with the order.
		time.Sleep(11 * time.Second)
		if got := injector.Status(); got != nil {
			t.Errorf("the status is %v", got)
		}
	})
}
