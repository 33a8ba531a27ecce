package livefault

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testfault"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// orderName is the test of the orders. A PosTest cannot have this name.
const orderName = "posnet fault"

// maxClockSkew is how far the clock of the user who wrote a request may be ahead.
const maxClockSkew = time.Hour

// Plan is what a driver must ensure at one time. The zero value has no faults.
type Plan struct {
	// Orders are those to the nodes that run, by name.
	Orders map[string]message.Faults
	// Stop lists the validators that must not run.
	Stop []string

	network  Network
	faults   []testfault.Fault
	statuses []v1alpha1.FaultStatus
}

// Plan applies the requests that last and are within the limits. Earlier ones have precedence.
func (n Network) Plan(requests []Request, now time.Time) Plan {
	p := Plan{network: n}
	var notices []message.FaultNotice

	for _, r := range Unexpired(requests, now) {
		status := v1alpha1.FaultStatus{Fault: r.label(), Until: metav1.NewTime(r.Until), State: v1alpha1.FaultPending}
		if f, err := p.check(r, now); err != nil {
			status.State = v1alpha1.FaultRejected
			status.Message = err.Error()
		} else {
			p.faults = append(p.faults, f)
			notices = append(notices, message.FaultNotice{Fault: r.label(), Until: message.Timestamp(types.TimeOf(r.Until))})
		}
		p.statuses = append(p.statuses, status)
	}
	if len(p.faults) == 0 {
		return p
	}

	p.Stop = testfault.Listed(p.faults, testfault.Stop)
	p.Orders = map[string]message.Faults{}
	names := n.names()
	faulty := testfault.Apply(p.faults, names)
	for _, name := range names {
		if !slices.Contains(p.Stop, name) {
			order, _ := faulty.Order(orderName, name) // a node without faults gets the notices
			order.Notices = notices
			p.Orders[name] = order
		}
	}

	return p
}

func (p Plan) check(r Request, now time.Time) (testfault.Fault, error) {
	f, err := testfault.Parse(r.Fault)

	switch {
	case err != nil:
		return f, err
	case f.Field == testfault.Wipe:
		return f, fmt.Errorf("%s has no duration: use the command", f.Field)
	case r.Until.Sub(now) > MaxDuration+maxClockSkew:
		return f, fmt.Errorf("a fault lasts at most %v", MaxDuration)
	}
	return f, p.network.checkLimits(append(slices.Clone(p.faults), f))
}

// IsEmpty reports whether the plan applies no fault.
func (p Plan) IsEmpty() bool { return len(p.faults) == 0 }

// HasOrder reports whether a node follows the order of a plan. The status can be nil.
func HasOrder(s *message.Status) bool {
	return s != nil && s.Faults != nil && s.Faults.Test == orderName
}

// IsWithholding reports whether a node sends no votes on the order of a plan, although it looks healthy.
func IsWithholding(s *message.Status) bool { return HasOrder(s) && s.Faults.Withhold != nil }

// Current returns a stored status at a later time. An operator that does not run cannot report an end.
func Current(faults []v1alpha1.FaultStatus, now time.Time) []v1alpha1.FaultStatus {
	faults = slices.Clone(faults)
	for i, f := range faults {
		if !f.Until.IsZero() && f.Until.Time.Before(now) {
			faults[i].State = v1alpha1.FaultEnding
			faults[i].Message = "its time is over, but the operator has not reported its end"
		}
	}
	return faults
}

// Status returns the state of each request. nodes has the status of those that respond, by name.
func (p Plan) Status(nodes map[string]*message.Status) []v1alpha1.FaultStatus {
	statuses := slices.Clone(p.statuses)
	if len(statuses) == 0 {
		return p.findEnding(nodes)
	}

	next := 0
	for i := range statuses {
		s := &statuses[i]
		if s.State == v1alpha1.FaultRejected {
			continue
		}

		s.Message = p.findUnconfirmed(p.faults[next], nodes)
		if s.Message == "" {
			s.State = v1alpha1.FaultActive
			s.Message = p.expect(p.faults[next])
		}
		next++
	}

	return statuses
}

func (p Plan) findEnding(nodes map[string]*message.Status) []v1alpha1.FaultStatus {
	var names []string
	for name, s := range nodes {
		if HasOrder(s) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil
	}

	slices.Sort(names)
	waiting := "waiting for " + testfault.ListNames(names)

	return []v1alpha1.FaultStatus{{Fault: "clear", State: v1alpha1.FaultEnding, Message: waiting}}
}

// findUnconfirmed returns which node does not follow the plan; empty: all do. A node that does not respond
// counts as down, unless the fault f needs it.
func (p Plan) findUnconfirmed(f testfault.Fault, nodes map[string]*message.Status) string {
	if len(nodes) == 0 && len(p.Orders) > 0 {
		return "no node responds"
	}

	for _, name := range p.network.names() {
		s, want := nodes[name], p.Orders[name]
		switch {
		case s == nil && p.network.needs(f, name) && !slices.Contains(p.Stop, name):
			return name + " does not respond"
		case s == nil:
		case slices.Contains(p.Stop, name):
			return name + " is not stopped yet"
		default:
			if _, issue := testfault.Compare(want, s.Faults, testfault.IsOldNode(s)); issue != "" {
				return name + issue
			}
		}
	}

	return ""
}
