package livefault

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/config/faultfile"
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
	// File must be stored for the nodes before they get the orders.
	File faultfile.File
	// Confirmed lists the faults that were reported as active. A node that runs without one causes a gap.
	Confirmed []message.FaultNotice

	now      time.Time
	network  Network
	faults   []testfault.Fault
	statuses []v1alpha1.FaultStatus
}

// Plan applies the requests that last and are within the limits. Earlier ones have precedence.
func (n Network) Plan(requests []Request, now time.Time) Plan {
	p := Plan{network: n, now: now, File: faultfile.File{Test: orderName}}

	for _, r := range Unexpired(requests, now) {
		status := v1alpha1.FaultStatus{Fault: r.label(), Until: metav1.NewTime(r.Until), State: v1alpha1.FaultPending}
		if f, err := p.check(r, now); err != nil {
			status.State = v1alpha1.FaultRejected
			status.Message = err.Error()
		} else {
			p.add(r, f)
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
			order.Notices = p.File.Notices()
			p.Orders[name] = order
		}
	}

	return p
}

func (p *Plan) add(r Request, f testfault.Fault) {
	rule := f.Rule()
	rule.Stop = testfault.Listed([]testfault.Fault{f}, testfault.Stop)
	rule.Notice = message.FaultNotice{Fault: r.label(), Until: message.Timestamp(types.TimeOf(r.Until))}

	p.faults = append(p.faults, f)
	p.File.Faults = append(p.File.Faults, rule)
	if s := r.Find(p.network.Status.Faults); s != nil && s.State == v1alpha1.FaultActive {
		p.Confirmed = append(p.Confirmed, rule.Notice)
	}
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

// VotingGroups numbers, from 1, the groups of nodes that can vote together while one node is down. It leaves out the
// nodes on whose votes a chain cannot rely.
func (p Plan) VotingGroups(without string) map[string]int {
	absent := slices.Concat(testfault.Listed(p.faults, testfault.Withhold), testfault.Listed(p.faults, testfault.Equivocate))
	names := slices.DeleteFunc(p.network.names(), func(name string) bool { return name == without || slices.Contains(absent, name) })

	// A slower proposal misses its round.
	return testfault.Apply(p.faults, names).GroupsWithin(p.network.Spec.Consensus.ProposeTimeout.Duration)
}

// IsEmpty reports whether the plan applies no fault.
func (p Plan) IsEmpty() bool { return len(p.faults) == 0 }

// HasOrder reports whether a node follows the order of a plan. The status can be nil.
func HasOrder(s *message.Status) bool {
	return s != nil && s.Faults != nil && s.Faults.Test == orderName
}
