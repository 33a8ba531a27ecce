// Package livefault decides what the faults of posnet fault do to a running network. Laptop and operator share it:
// they keep a list of requests, poll the nodes, and follow a Plan.
package livefault

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// DefaultDuration, MinDuration and MaxDuration of a fault are those of a step of a test.
	DefaultDuration = time.Minute
	MinDuration     = time.Second
	MaxDuration     = 24 * time.Hour

	// MaxRequests is the number of faults at a time. Each node reports all of them.
	MaxRequests = message.MaxFaultNotices
	// ConfirmTimeout is how long a command waits for the nodes, before it withdraws its fault.
	ConfirmTimeout = 30 * time.Second
)

// Request is a fault that a user has ordered.
type Request struct {
	Fault string    `json:"fault"` // see testfault.Parse
	Until time.Time `json:"until"`
}

// NewRequest returns the request of a fault that begins now. It ends at a full second, the precision of a status.
func NewRequest(fault string, now time.Time, d time.Duration) Request {
	until := now.Add(d + time.Second - 1).Truncate(time.Second)

	return Request{Fault: strings.Join(strings.Fields(fault), " "), Until: until.UTC()}
}

// IsWipe reports whether a text is a valid fault of the kind wipe.
func IsWipe(fault string) bool {
	f, err := testfault.Parse(fault)

	return err == nil && f.Field == testfault.Wipe
}

// CheckDuration returns an error unless d is a valid value of --for.
func CheckDuration(d time.Duration) error {
	if d < MinDuration || d > MaxDuration {
		return fmt.Errorf("--for %v is invalid: must be from 1s to 24h", d)
	}
	return nil
}

// label returns the fault as nodes and the status show it.
func (r Request) label() string {
	const ellipsis = len("…")

	return printable.Truncate(printable.Line(r.Fault, len(r.Fault)), message.MaxFaultNoticeBytes-ellipsis)
}

// Find returns the state of a request in a status; nil: it is not listed.
func (r Request) Find(faults []v1alpha1.FaultStatus) *v1alpha1.FaultStatus {
	for i, f := range faults {
		if f.Fault == r.label() && f.Until.Time.Equal(r.Until) {
			return &faults[i]
		}
	}
	return nil
}

// Unexpired returns the requests that last beyond a time.
func Unexpired(requests []Request, now time.Time) []Request {
	return slices.DeleteFunc(slices.Clone(requests), func(r Request) bool { return !r.Until.After(now) })
}

// Without returns the requests without those of a fault.
func Without(requests []Request, fault string) []Request {
	return slices.DeleteFunc(slices.Clone(requests), func(r Request) bool { return r.Fault == fault })
}

// Stopped returns the validators that requests ask to stop at a time.
func Stopped(requests []Request, now time.Time) (names []string) {
	for _, r := range Unexpired(requests, now) {
		if f, err := testfault.Parse(r.Fault); err == nil && f.Field == testfault.Stop {
			names = append(names, f.Validators...)
		}
	}
	return names
}

// Stored returns the requests in the annotation of a network.
func Stored(n *v1alpha1.PosNetwork) (requests []Request, err error) {
	text, isSet := n.Annotations[v1alpha1.AnnotationFaults]
	if !isSet {
		return nil, nil
	}

	if json.Unmarshal([]byte(text), &requests) != nil || len(requests) > MaxRequests {
		return nil, fmt.Errorf("the annotation %s is not a JSON list of at most %d objects with fault and until",
			v1alpha1.AnnotationFaults, MaxRequests)
	}
	return requests, nil
}
