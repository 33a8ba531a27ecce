// Package faultfile is the format of the file in which posnet up and the operator keep the faults of a network.
// A signed order reaches only a node that runs. The file gives a node its faults before its first message.
package faultfile

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// Name is that of the file. It is in the directory of the peers file, and as trusted as that.
	Name = "faults.json"
	// MaxBytes is the size of the largest ConfigMap.
	MaxBytes = 1 << 20
)

// File is the same for all nodes of a network. The zero value has no faults.
type File struct {
	Network types.Hash `json:"network"`
	Test    string     `json:"test"`
	// Binding means that the file is never outdated, so that its faults need no orders. Otherwise orders have
	// precedence, and the faults end after message.MaxFaultDuration without one.
	Binding bool    `json:"binding,omitempty"`
	Faults  []Fault `json:"faults"`
}

// Fault is a rule by names, so that it also applies to nodes that join later.
type Fault struct {
	Notice message.FaultNotice `json:"notice,omitzero"` // zero: it belongs to the step of a test, whose end is unknown

	Disconnect Routes        `json:"disconnect,omitempty"`
	Cut        Routes        `json:"cut,omitempty"`
	Delay      Routes        `json:"delay,omitempty"`
	DelayBy    time.Duration `json:"delayBy,omitempty"`

	Equivocate []string `json:"equivocate,omitempty"`
	Withhold   []string `json:"withhold,omitempty"`
	Censor     []string `json:"censor,omitempty"`
	Forge      []string `json:"forge,omitempty"`

	Stop []string `json:"stop,omitempty"` // the driver stops these nodes; their peers only report that
}

// hasRule is false for a fault that has only its notice, such as a stop in a file that release 0.3.0 has stored.
func (f Fault) hasRule() bool {
	links := len(f.Disconnect) + len(f.Cut) + len(f.Delay)
	misbehaving := len(f.Equivocate) + len(f.Withhold) + len(f.Censor) + len(f.Forge)

	return links+misbehaving+len(f.Stop) > 0
}

// Route selects messages by sender and receiver.
type Route = message.FaultRoute

// Routes select the messages of any of them.
type Routes []Route

// Across returns the routes between a group and all other nodes, in both directions.
func Across(group []string) Routes { return Routes{{From: group}, {To: group}} }

func (routes Routes) contain(from, to string) bool {
	return slices.ContainsFunc(routes, func(r Route) bool {
		isSender := slices.Contains(r.From, from) || len(r.From) == 0 && !slices.Contains(r.To, from)
		isReceiver := slices.Contains(r.To, to) || len(r.To) == 0 && !slices.Contains(r.From, to)
		return isSender && isReceiver
	})
}

// Link is what happens to the messages from one node to another. At most one field is set.
type Link struct {
	Disconnected bool // in both directions
	Cut          bool
	Delay        time.Duration
}

// Link combines the faults of the messages from one node to another. Of several delays, the longest counts.
func (f File) Link(from, to string) (l Link) {
	for _, fault := range f.Faults {
		switch {
		case fault.Disconnect.contain(from, to):
			return Link{Disconnected: true}
		case l.Cut || fault.Cut.contain(from, to):
			l = Link{Cut: true}
		case fault.Delay.contain(from, to):
			l.Delay = max(l.Delay, fault.DelayBy)
		}
	}
	return l
}

// Order returns what a node must do, given the names of its peers. They may include its own.
func (f File) Order(node string, peers []string) message.Faults {
	order := message.Faults{Test: f.Test, Notices: f.Notices()}
	for _, fault := range f.Faults {
		order.Equivocate = order.Equivocate || slices.Contains(fault.Equivocate, node)
		order.Withhold = order.Withhold || slices.Contains(fault.Withhold, node)
		order.Censor = order.Censor || slices.Contains(fault.Censor, node)
		order.Forge = order.Forge || slices.Contains(fault.Forge, node)
	}

	for _, peer := range peers {
		switch l := f.Link(node, peer); {
		case peer == node:
		case l.Disconnected:
			order.Disconnect = append(order.Disconnect, peer)
		case l.Cut:
			order.Cut = append(order.Cut, peer)
		case l.Delay > 0:
			if order.Delay == nil {
				order.Delay = map[string]time.Duration{}
			}
			order.Delay[peer] = l.Delay
		}
	}

	return order
}

// Notices returns those of the faults that have one.
func (f File) Notices() (notices []message.FaultNotice) {
	for _, fault := range f.Faults {
		if fault.Notice != (message.FaultNotice{}) {
			notices = append(notices, fault.Notice)
		}
	}
	return notices
}

// Rules combines the faults for the status of a node; nil: the result would be incomplete or too large.
func (f File) Rules() *message.FaultRules {
	var rules message.FaultRules
	for _, fault := range f.Faults {
		if !fault.hasRule() {
			return nil
		}

		rules.Disconnect = append(rules.Disconnect, fault.Disconnect...)
		rules.Cut = append(rules.Cut, fault.Cut...)
		rules.Withhold = append(rules.Withhold, fault.Withhold...)
		rules.Stop = append(rules.Stop, fault.Stop...)
	}

	data, _ := json.Marshal(rules) // cannot fail with these field types
	if len(data) > message.MaxFaultRulesBytes {
		return nil
	}
	return &rules
}

// At returns the file without the faults that have ended at a time.
func (f File) At(now time.Time) File {
	f.Faults = slices.DeleteFunc(slices.Clone(f.Faults), func(fault Fault) bool {
		return fault.Notice.Until != 0 && !End(fault.Notice).After(now)
	})
	return f
}

// End returns the time at which the fault of a notice ends.
func End(n message.FaultNotice) time.Time { return types.Time(n.Until).Std() }

// FromOrders returns the file for the orders of a test, which are by node.
func FromOrders(orders map[string]message.Faults) (f File) {
	for _, node := range slices.Sorted(maps.Keys(orders)) {
		f.Test = orders[node].Test
		f.Faults = append(f.Faults, fromOrder([]string{node}, orders[node]))
	}
	return f
}

func fromOrder(node []string, order message.Faults) Fault {
	to := func(peers []string) Routes {
		if len(peers) == 0 {
			return nil
		}
		return Routes{{From: node, To: peers}}
	}
	nodeIf := func(isOrdered bool) []string {
		if !isOrdered {
			return nil
		}
		return node
	}

	fault := Fault{
		Disconnect: to(order.Disconnect), Cut: to(order.Cut), Delay: to(slices.Sorted(maps.Keys(order.Delay))),
		Equivocate: nodeIf(order.Equivocate), Withhold: nodeIf(order.Withhold), Censor: nodeIf(order.Censor),
		Forge: nodeIf(order.Forge),
	}
	for _, delay := range order.Delay { // a step has one delay
		fault.DelayBy = max(fault.DelayBy, delay)
	}
	return fault
}

// Encode returns the content of the file for a network; nil: there are no faults, so the file must not exist.
func (f File) Encode(network types.Hash) []byte {
	if len(f.Faults) == 0 {
		return nil
	}

	f.Network = network
	data, _ := json.Marshal(f) // cannot fail with these field types
	return data
}

// Parse reads a file. It ignores unknown fields, because a later release may have written it.
func Parse(data []byte) (f File, err error) {
	if err := json.Unmarshal(data, &f); err != nil {
		return File{}, err
	}

	for _, fault := range f.Faults {
		switch {
		case fault.DelayBy < 0 || fault.DelayBy > message.MaxFaultDelay:
			return File{}, fmt.Errorf("delayBy is %v: it must be from 0 to %v", fault.DelayBy, message.MaxFaultDelay)
		case f.Binding && fault.Notice.Until == 0:
			return File{}, fmt.Errorf("the fault %.40q has no end: a binding file needs one", fault.Notice.Fault)
		}
	}
	return f, nil
}
