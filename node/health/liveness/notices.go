package liveness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
)

// faultRules returns the faults of the whole network, as far as a node reports them.
//
// A node omits the rules if they are too large, or until the fault file reaches its pod. They are then parsed from the
// texts of the faults. A long text is truncated, so the result can lack a fault, and the caller can miss a halt.
func faultRules(s message.Status) (rules message.FaultRules) {
	if s.Faults == nil {
		return rules
	}
	if s.Faults.Rules != nil {
		return *s.Faults.Rules
	}

	for _, active := range s.Faults.Active {
		f := parseNotice(active.Fault)
		rules.Disconnect = append(rules.Disconnect, f.Disconnect...)
		rules.Cut = append(rules.Cut, f.Cut...)
		rules.Withhold = append(rules.Withhold, f.Withhold...)
		rules.Stop = append(rules.Stop, f.Stop...)
	}
	return rules
}

// WithStopped returns a status in which further nodes count as stopped, although the node may not have noticed that yet.
func WithStopped(s message.Status, names []string) message.Status {
	rules := faultRules(s)
	rules.Stop = slices.Concat(rules.Stop, names)

	faults := *cmp.Or(s.Faults, &message.FaultStatus{})
	faults.Rules = &rules
	s.Faults = &faults

	return s
}

// notices returns a cache key that changes whenever the known faults do.
func notices(s message.Status) []string {
	if s.Faults == nil {
		return nil
	}
	return []string{fmt.Sprint(faultRules(s))}
}

// stoppedNodes returns the nodes that a fault stops.
func stoppedNodes(s message.Status) []string { return faultRules(s).Stop }

// knownFaults returns the rules of a status as a file, which can evaluate them.
func knownFaults(s message.Status) (file faultfile.File) {
	if s.Faults == nil {
		return file
	}

	r := faultRules(s)
	file.Faults = []faultfile.Fault{{Disconnect: r.Disconnect, Cut: r.Cut, Withhold: r.Withhold, Stop: r.Stop}}
	if s.Faults.Withhold != nil { // a test sends no notices
		file.Faults = append(file.Faults, faultfile.Fault{Withhold: []string{s.Name}})
	}
	return file
}

// parseNotice is the fallback for a status without rules: that of a pod whose order has arrived before its fault file.
// Nodes cannot import testfault.Parse, so a test compares the two.
func parseNotice(notice string) (f faultfile.Fault) {
	kind, args, _ := strings.Cut(notice, " ")

	switch {
	case kind == "stop":
		f.Stop = splitNames(args)
	case kind == "withhold":
		f.Withhold = splitNames(args)
	case strings.HasSuffix(args, "…"): // a part of the names would give other links
	case kind == "disconnect":
		f.Disconnect = faultfile.Across(splitNames(args))
	case kind == "partition":
		for group := range strings.FieldsSeq(args) {
			f.Disconnect = append(f.Disconnect, faultfile.Across(splitNames(group))...)
		}
	case kind == "cut":
		for route := range strings.FieldsSeq(args) {
			from, to, _ := strings.Cut(route, ":")
			f.Cut = append(f.Cut, faultfile.Route{From: splitNames(from), To: splitNames(to)})
		}
	}
	return f
}

func splitNames(lists string) []string {
	return slices.Collect(strings.FieldsSeq(strings.ReplaceAll(lists, ",", " ")))
}
