package testfault

import (
	"slices"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/rpc/message"
)

// Fault is a fault that a step has.
type Fault struct {
	*Kind
	Validators []string // that it lists
	step       *step
}

// Of returns the faults of a step.
func Of(s *step) []Fault {
	var faults []Fault
	for _, k := range Kinds {
		f := Fault{Kind: k, step: s}
		for _, list := range k.Lists(s) {
			f.Validators = append(f.Validators, *list...)
		}

		if len(f.Validators) > 0 || k.isSet != nil && k.isSet(s) {
			faults = append(faults, f)
		}
	}
	return faults
}

// Validators returns those that a step lists in the selected kinds of faults.
func Validators(s *step, selects func(*Kind) bool) []string { return listed(Of(s), selects) }

// Listed returns the validators that the faults with these fields list.
func Listed(faults []Fault, fields ...string) []string {
	return listed(faults, func(k *Kind) bool { return slices.Contains(fields, k.Field) })
}

func listed(faults []Fault, selects func(*Kind) bool) (names []string) {
	for _, f := range faults {
		if selects(f.Kind) {
			names = append(names, f.Validators...)
		}
	}
	return names
}

// Killed returns the nodes whose processes a step ends.
func Killed(s *step) []string { return Validators(s, func(k *Kind) bool { return k.Kills }) }

// Misbehaving returns the validators that a step makes break the protocol.
func Misbehaving(s *step) []string {
	return Validators(s, func(k *Kind) bool { return k.Misbehavior != nil })
}

// String describes the fault, as in "stop: dave".
func (f Fault) String() string {
	if f.value != nil {
		return f.Field + ": " + f.value(f.step)
	}
	return f.Field + ": " + ListNames(f.Validators)
}

// Label returns what a report shows for the fault at one node; empty: it does not concern the node.
func (f Fault) Label(node string) string {
	switch {
	case f.label != nil:
		return f.label(f.step, node)
	case slices.Contains(f.Validators, node):
		return f.Field
	}
	return ""
}

// IsOrdered reports whether a node's order has this misbehavior.
func (m *Misbehavior) IsOrdered(order message.Faults) bool { return *m.flag(&order) }

// Effect returns what a node reports about this misbehavior; nil: it has no such order.
func (m *Misbehavior) Effect(s *message.FaultStatus) *message.FaultEffect {
	if s == nil {
		return nil
	}
	return m.effect(s.Misbehavior)
}

// maxListedNames keeps a sentence readable in a large network.
const maxListedNames = 5

// ListNames joins the first few names with commas.
func ListNames(names []string) string { return printable.List(names, ", ", maxListedNames) }
