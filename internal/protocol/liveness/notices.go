package liveness

import (
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/protocol/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
)

// parseNotice returns the votes and links that a fault of posnet fault takes away. The notice is all that a client or a
// node of any release knows of the orders of other nodes. Nodes cannot import testfault.Parse, so a test compares the two.
func parseNotice(notice string) (f faultfile.Fault) {
	kind, args, _ := strings.Cut(notice, " ")

	switch {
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

func notices(s message.Status) (texts []string) {
	if s.Faults == nil {
		return nil
	}

	for _, f := range s.Faults.Active {
		texts = append(texts, f.Fault)
	}
	return texts
}

// stoppedNodes returns those that a fault stops.
func stoppedNodes(s message.Status) (names []string) {
	for _, notice := range notices(s) {
		if args, isStop := strings.CutPrefix(notice, "stop "); isStop {
			names = append(names, splitNames(args)...)
		}
	}
	return names
}

// knownFaults returns the faults of the whole network, as far as a node reports them.
func knownFaults(s message.Status) (file faultfile.File) {
	if s.Faults == nil {
		return file
	}

	for _, f := range s.Faults.Active {
		file.Faults = append(file.Faults, parseNotice(f.Fault))
	}
	if s.Faults.Withhold != nil { // a test sends no notices
		file.Faults = append(file.Faults, faultfile.Fault{Withhold: []string{s.Name}})
	}
	return file
}
