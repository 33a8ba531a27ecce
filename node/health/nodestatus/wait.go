package nodestatus

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
)

// ExplainHalt says why a node expects no block, and under which faults; empty: it expects one.
func ExplainHalt(s message.Status) string {
	if s.Halt == nil {
		return ""
	}

	text := s.Halt.Message
	if s.Halt.Reason == message.HaltNoQuorum {
		text = "no quorum: " + text
	}
	if s.Faults != nil {
		text += "; " + NameFaults(s.Faults)
	}
	return text
}

// ExplainWait says why the records of a ready node are in no block yet, although the chain is not halted. The text has
// no rounds or times, because callers report each change of it.
func ExplainWait(s message.Status) string {
	isRuleFalse := s.RuleHolds != nil && !*s.RuleHolds

	switch {
	case s.RuleError != "":
		return "the rule fails, and counts as false: " + s.RuleError
	case s.Step == "idle" && s.PoolSize > 0 && isRuleFalse:
		return fmt.Sprintf("the builder rule of the network, %s, determines when a block is built; records in the pool: %d",
			strings.Join(strings.Fields(s.BuilderRule), " "), s.PoolSize)
	case s.Faults != nil:
		return "no block has included the record yet; " + NameFaults(s.Faults)
	case s.Step == "wait":
		return "the next block waits for the end of consensus.minBlockInterval"
	case s.Step == "idle":
		return "no validator has proposed a block with the record yet"
	}
	return "the validators are deciding on the next block"
}

// NameFaults is like FaultStatus.String, but without the time that is left.
func NameFaults(s *message.FaultStatus) string {
	if len(s.Active) == 0 {
		return "faults of test " + s.Test
	}

	var names []string
	for _, f := range s.Active {
		names = append(names, f.Fault)
	}
	return "fault: " + strings.Join(names, ", ")
}

// HasDelay reports whether a fault delays messages, so that a block can take minutes.
func HasDelay(s *message.FaultStatus) bool {
	return s != nil && slices.ContainsFunc(s.Links, func(l message.LinkFault) bool { return l.Delay > 0 })
}
