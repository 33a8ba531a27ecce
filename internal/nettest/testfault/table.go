// Package testfault has the table of the faults that a step of a test can have. Validation, the orders to the nodes,
// evidence, reports, shrinking and posnet fault all read it, so that a fault is one row and one field of TestStep.
package testfault

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
)

// The fields of a step that are faults. Their checks have the same names.
const (
	Disconnect = "disconnect"
	Partition  = "partition"
	Cut        = "cut"
	Stop       = "stop"
	Wipe       = "wipe"
	Equivocate = "equivocate"
	Withhold   = "withhold"
	Censor     = "censor"
	Forge      = "forge"
	Delay      = "delay"
)

type step = v1alpha1.TestStep

// Kind is a row of the table.
type Kind struct {
	Field       string
	Description string // of its check
	Command     Command
	IsTestOnly  bool // posnet fault does not offer it, because only a verdict shows its effect

	Kills         bool // it ends the processes of its validators
	IsDestructive bool // it does lasting harm

	// Excludes lists the faults that a validator with this one cannot have, for the reason Exclusion.
	Excludes  []string
	Exclusion string

	// Lists returns the lists of validators in the field, for reading or changing.
	Lists func(*step) []*[]string
	// Remove deletes the field.
	Remove func(*step)

	Links       *LinkFault   // nil: it changes no link
	Misbehavior *Misbehavior // nil: its validators follow the protocol

	rule  func(*step) faultfile.Fault       // nil: the nodes have no part in it
	isSet func(*step) bool                  // nil: it lists a validator
	value func(*step) string                // nil: its validators
	label func(s *step, node string) string // nil: the field, for its validators
}

// LinkFault describes a fault that changes the links between nodes.
type LinkFault struct {
	// Is reports whether a link has a fault of this kind.
	Is func(faultfile.Link) bool
	// Evidence describes the confirmed fault, with a number of links such as "2 links".
	Evidence func(s *step, links string) string
	// NoEffect is the error for a step in which it changes no link.
	NoEffect string
}

// Misbehavior describes a fault by which a validator breaks the protocol.
type Misbehavior struct {
	// NoEffect says what a validator did not do, if it reports no effect.
	NoEffect string

	flag   func(*message.Faults) *bool
	effect func(message.Misbehavior) *message.FaultEffect
}

const hadNoTurn = "had nothing to propose or vote on"

// Kinds is the table, in the order of the checks.
var Kinds = []*Kind{
	listing(func(s *step) *[]string { return &s.Disconnect }, Kind{
		Field: Disconnect, Description: "no message crosses the disconnected links",
		Command: Command{
			Example: "dave", Short: "Disconnect validators from all others",
		},
		Links: &LinkFault{
			Is: isDisconnected, Evidence: silentLinks,
			NoEffect: "disconnect has no effect with all validators that run, " +
				"because these stay connected to each other: remove some",
		},
		rule: func(s *step) faultfile.Fault { return faultfile.Fault{Disconnect: faultfile.Across(s.Disconnect)} },
	}),
	{
		Field: Partition, Description: "no message crosses between the groups",
		Command: Command{
			Arguments: "GROUP...", Example: "alice,bob", parse: parsePartition,
			Short: "Split the network into groups; the validators that are not listed form one more",
		},
		Lists:  partitionLists,
		Remove: func(s *step) { s.Partition = nil },
		Links: &LinkFault{
			Is: isDisconnected, Evidence: silentLinks,
			NoEffect: "partition has no effect, because all validators that run are in one group: split it",
		},
		rule:  partitionRule,
		value: func(s *step) string { return fmt.Sprint(s.Partition) },
		label: func(s *step, node string) string { return fmt.Sprintf("partition group %d", partitionOf(s, node)+1) },
	},
	{
		Field: Cut, Description: "no message crosses the links in the cut direction",
		Command: Command{
			Arguments: "[FROM]:[TO]...", Example: "dave:", parse: parseCuts,
			Short: "Drop messages in one direction; an empty side stands for all others",
		},
		Lists:  cutLists,
		Remove: func(s *step) { s.Cut = nil },
		Links: &LinkFault{
			Is: func(l faultfile.Link) bool { return l.Cut },
			Evidence: func(_ *step, links string) string {
				return "the senders on " + links + " report that they drop all messages"
			},
			NoEffect: "cut has no effect, because its senders exchange no messages with its receivers: remove it",
		},
		rule:  cutRule,
		value: describeCuts,
		label: labelCuts,
	},
	listing(func(s *step) *[]string { return &s.Stop }, Kind{
		Field: Stop, Description: "the nodes are stopped", Kills: true,
		Command: Command{
			Example: "dave", Short: "Kill validators, and start them again when the fault ends",
		},
		Excludes:  []string{Equivocate, Withhold, Censor, Wipe},
		Exclusion: "a stopped validator cannot also be in equivocate, withhold, censor or wipe: use one after the other",
	}),
	listing(func(s *step) *[]string { return &s.Wipe }, Kind{
		Field: Wipe, Description: "the nodes lose their data, and the others restore them",
		Command: Command{
			Example: "dave", Short: "Restart validators without their data",
		},
		Kills: true, IsDestructive: true,
	}),
	listing(func(s *step) *[]string { return &s.Equivocate }, Kind{
		Field: Equivocate, Description: "the validators sign conflicting messages, which become evidence",
		Command: Command{
			Example: "dave", Short: "Make validators sign conflicting proposals and votes",
			Expect: "the others get evidence",
		},
		IsDestructive: true,
		Misbehavior: &Misbehavior{
			NoEffect: hadNoTurn,
			flag:     func(f *message.Faults) *bool { return &f.Equivocate },
			effect:   func(m message.Misbehavior) *message.FaultEffect { return m.Equivocate },
		},
		rule: func(s *step) faultfile.Fault { return faultfile.Fault{Equivocate: s.Equivocate} },
	}),
	listing(func(s *step) *[]string { return &s.Withhold }, Kind{
		Field: Withhold, Description: "the validators withhold proposals or votes",
		Command: Command{
			Example: "dave", Short: "Make validators stay connected, but send no proposals or votes",
		},
		Excludes:  []string{Equivocate, Censor},
		Exclusion: "a validator that withholds its messages cannot also equivocate or censor: use one after the other",
		Misbehavior: &Misbehavior{
			NoEffect: hadNoTurn,
			flag:     func(f *message.Faults) *bool { return &f.Withhold },
			effect:   func(m message.Misbehavior) *message.FaultEffect { return m.Withhold },
		},
		rule: func(s *step) faultfile.Fault { return faultfile.Fault{Withhold: s.Withhold} },
	}),
	listing(func(s *step) *[]string { return &s.Censor }, Kind{
		Field: Censor, Description: "the validators propose blocks without the records that wait",
		Command: Command{
			Example: "dave", Short: "Make validators propose blocks without records",
			Expect: "records wait for a block of a validator that does not censor",
		},
		Misbehavior: &Misbehavior{
			NoEffect: "proposed no block while records waited",
			flag:     func(f *message.Faults) *bool { return &f.Censor },
			effect:   func(m message.Misbehavior) *message.FaultEffect { return m.Censor },
		},
		rule: func(s *step) faultfile.Fault { return faultfile.Fault{Censor: s.Censor} },
	}),
	listing(func(s *step) *[]string { return &s.Forge }, Kind{
		Field: Forge, Description: "the validators propose invalid blocks", IsTestOnly: true,
		Excludes:  []string{Stop, Withhold},
		Exclusion: "a validator that forges blocks must send them, and cannot be in stop or withhold: use one after the other",
		Misbehavior: &Misbehavior{
			NoEffect: "proposed no block",
			flag:     func(f *message.Faults) *bool { return &f.Forge },
			effect:   func(m message.Misbehavior) *message.FaultEffect { return m.Forge },
		},
		rule: func(s *step) faultfile.Fault { return faultfile.Fault{Forge: s.Forge} },
	}),
	{
		Field: Delay, Description: "messages are delayed",
		Command: Command{
			Arguments: "DURATION [VALIDATOR...]", Example: "200ms dave", parse: parseDelay,
			Short:  "Delay the messages of validators, or all messages; of several delays, the longest counts",
			Expect: "a block can take several times the delay",
		},
		Lists:  delayLists,
		Remove: func(s *step) { s.Delay = nil },
		Links: &LinkFault{
			Is: func(l faultfile.Link) bool { return l.Delay > 0 },
			Evidence: func(s *step, links string) string {
				return fmt.Sprintf("both ends of %s report a delay of %v", links, s.Delay.By.Duration)
			},
			NoEffect: "delay has no effect, because its validators exchange no messages: remove it",
		},
		rule:  delayRule,
		isSet: func(s *step) bool { return s.Delay != nil },
		value: func(s *step) string { return s.Delay.By.Duration.String() },
		label: labelDelay,
	},
}

// listing completes a row whose field is one list of validators.
func listing(field func(*step) *[]string, k Kind) *Kind {
	k.Lists = func(s *step) []*[]string { return []*[]string{field(s)} }
	k.Remove = func(s *step) { *field(s) = nil }
	k.Command.Arguments = "VALIDATOR..."
	k.Command.parse = func(args []string, s *step) (err error) {
		*field(s), err = parseNames(args...)
		return err
	}
	return &k
}

func isDisconnected(l faultfile.Link) bool { return l.Disconnected }

func silentLinks(_ *step, links string) string {
	return "both ends of " + links + " report that no message crosses"
}

func partitionLists(s *step) (lists []*[]string) {
	for i := range s.Partition {
		lists = append(lists, &s.Partition[i])
	}
	return lists
}

func partitionRule(s *step) (f faultfile.Fault) {
	for _, group := range s.Partition {
		if len(group) > 0 {
			f.Disconnect = append(f.Disconnect, faultfile.Across(group)...)
		}
	}
	return f
}

// partitionOf returns the index of a node's group. The nodes that are not listed follow the last group.
func partitionOf(s *step, node string) int {
	if i := slices.IndexFunc(s.Partition, func(group []string) bool { return slices.Contains(group, node) }); i >= 0 {
		return i
	}
	return len(s.Partition)
}

func cutLists(s *step) (lists []*[]string) {
	for i := range s.Cut {
		lists = append(lists, &s.Cut[i].From, &s.Cut[i].To)
	}
	return lists
}

func cutRule(s *step) (f faultfile.Fault) {
	for _, c := range s.Cut {
		f.Cut = append(f.Cut, faultfile.Route{From: c.From, To: c.To})
	}
	return f
}

func describeCuts(s *step) string {
	var parts []string
	for _, c := range s.Cut {
		parts = append(parts, "from "+orOthers(c.From)+" to "+orOthers(c.To))
	}
	return strings.Join(parts, ", and ")
}

func labelCuts(s *step, node string) string {
	var parts []string
	for _, c := range s.Cut {
		if slices.Contains(c.From, node) {
			parts = append(parts, "cut to "+orOthers(c.To))
		}
		if slices.Contains(c.To, node) {
			parts = append(parts, "cut from "+orOthers(c.From))
		}
	}
	return strings.Join(parts, "; ")
}

func orOthers(names []string) string {
	if len(names) == 0 {
		return "the others"
	}
	return ListNames(names)
}

func delayLists(s *step) []*[]string {
	if s.Delay == nil {
		return nil
	}
	return []*[]string{&s.Delay.Validators}
}

func delayRule(s *step) faultfile.Fault {
	slow := s.Delay.Validators

	return faultfile.Fault{Delay: append(faultfile.Across(slow), faultfile.Route{From: slow, To: slow}), DelayBy: s.Delay.By.Duration}
}

func delays(s *step, node string) bool {
	return len(s.Delay.Validators) == 0 || slices.Contains(s.Delay.Validators, node)
}

func labelDelay(s *step, node string) string {
	if !delays(s, node) {
		return ""
	}
	return "delay " + s.Delay.By.Duration.String()
}
