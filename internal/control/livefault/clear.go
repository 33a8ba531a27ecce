package livefault

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/rpc/message"
)

// Selection is the arguments of posnet fault clear: a fault as the list shows it, a kind, or nothing for all faults.
type Selection string

func (s Selection) matches(label string) bool {
	want := Request{Fault: strings.Join(strings.Fields(string(s)), " ")}.label()
	kind, _, _ := strings.Cut(label, " ")

	return want == "" || want == kind || isSameFault(want, label)
}

// isSameFault also accepts another spelling, such as "delay 1s alice bob" for "delay 1000ms alice,bob".
func isSameFault(a, b string) bool {
	first, err := testfault.Parse(a)
	if err != nil { // such as a truncated label
		return a == b
	}

	second, _ := testfault.Parse(b) // the zero value equals no fault
	return reflect.DeepEqual(first, second)
}

// Remove returns the requests that last without the selected ones, and the validators that start again as a result.
func (s Selection) Remove(requests []Request, now time.Time) (remaining []Request, started []string, err error) {
	var labels []string
	for _, r := range Unexpired(requests, now) {
		labels = append(labels, r.label())
		if !s.matches(r.label()) {
			remaining = append(remaining, r)
		}
	}

	if s != "" && len(remaining) == len(labels) {
		choice := "it has no faults"
		if len(labels) > 0 {
			choice = "name a kind, or one of its faults: " + strings.Join(labels, "; ")
		}
		return nil, nil, fmt.Errorf("the network has no fault %s: %s", printable.Quote(string(s), message.MaxFaultNoticeBytes), choice)
	}

	staysStopped := func(name string) bool { return slices.Contains(Stopped(remaining, now), name) }
	return remaining, slices.DeleteFunc(Stopped(requests, now), staysStopped), nil
}

// AwaitEnd polls until the selected faults are not listed, and no node has them.
func (s Selection) AwaitEnd(ctx context.Context, interval time.Duration, list Lister) error {
	lasts := func(f v1alpha1.FaultStatus) bool { return s.matches(f.Fault) || f.State == v1alpha1.FaultEnding }

	deadline := time.Now().Add(ConfirmTimeout)
	for {
		faults, err := list(ctx)
		i := slices.IndexFunc(faults, lasts)
		if err != nil || i < 0 {
			return err
		}

		if time.Now().After(deadline) || !pause.For(ctx, interval) {
			issue := "check that the operator runs"
			if faults[i].State == v1alpha1.FaultEnding {
				issue = faults[i].Message
			}
			return fmt.Errorf("the faults are withdrawn, but their end was not confirmed: %s", issue)
		}
	}
}
