package testfault

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
)

// Compare returns the number of messages that crossed disconnected connections, and how the faults of a node differ
// from its order. The issue completes a sentence about the node; empty: it follows the order.
func Compare(want message.Faults, have *message.FaultStatus) (messages int64, issue string) {
	messages, issue = compareLinks(want, have)

	return messages, cmp.Or(compareMisbehavior(want, have), issue)
}

func compareLinks(want message.Faults, have *message.FaultStatus) (messages int64, issue string) {
	links := map[string]message.LinkFault{}
	if have != nil {
		for _, l := range have.Links {
			links[l.Validator] = l
		}
	}
	for _, other := range want.Disconnect {
		l := links[other]
		if !l.Disconnected {
			return 0, " is not disconnected from " + other
		}
		messages += int64(l.Sent + l.Received)
		delete(links, other)
	}
	for _, other := range want.Cut {
		if !links[other].Cut {
			return 0, " still sends messages to " + other
		}
		delete(links, other)
	}
	for _, other := range slices.Sorted(maps.Keys(want.Delay)) {
		delay := want.Delay[other]
		if l := links[other]; l.Disconnected || l.Cut || l.Delay != delay {
			return 0, fmt.Sprintf(" does not delay messages to %s by %v", other, delay)
		}
		delete(links, other)
	}
	if len(links) > 0 {
		return 0, " still has an earlier fault for messages to " + slices.Min(slices.Collect(maps.Keys(links)))
	}
	return messages, ""
}

func compareMisbehavior(want message.Faults, have *message.FaultStatus) string {
	differs := func(k *Kind) bool {
		return k.Misbehavior != nil && k.Misbehavior.IsOrdered(want) != (k.Misbehavior.Effect(have) != nil)
	}

	switch {
	case !slices.ContainsFunc(Kinds, differs):
		return ""
	case !want.Misbehaves():
		return " still misbehaves on an earlier order"
	}
	return " has not accepted the order to misbehave"
}
