package testreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

// eventSymbols mark events on the timeline. Other kinds get otherSymbol.
var eventSymbols = map[message.EventKind]string{
	v1alpha1.TestEventStopped: "×",
	v1alpha1.TestEventStarted: "►",
	message.EventJail:         "□",
	message.EventReturn:       "◊",
	message.EventBan:          "■",
	message.EventSlash:        "▼",
	message.EventDeposit:      "▲",
	message.EventExit:         "○",
}

const otherSymbol = "●"

func symbolOf(e *v1alpha1.TestEvent) string {
	return cmp.Or(eventSymbols[message.EventKind(e.Kind)], otherSymbol)
}

// nameEvent returns the kind and the amount, as in "slash of 30".
func nameEvent(e *v1alpha1.TestEvent) string {
	if e.Amount == 0 {
		return e.Kind
	}
	return fmt.Sprintf("%s of %d", e.Kind, e.Amount)
}

// describeEvent adds the account and the reason, as in "deposit of 30 (dev0, delegate)".
func describeEvent(e *v1alpha1.TestEvent) string {
	details := slices.DeleteFunc([]string{e.Account, e.Reason}, func(text string) bool { return text == "" })
	if len(details) == 0 {
		return nameEvent(e)
	}
	return fmt.Sprintf("%s (%s)", nameEvent(e), strings.Join(details, ", "))
}

// penalty is the time for which a validator was jailed or banned.
type penalty struct {
	state    v1alpha1.ValidatorState
	from, to time.Time
}

// penaltiesOf returns those of a node between begin and end. It omits one whose begin or end is unknown.
func penaltiesOf(s *v1alpha1.PosTestStatus, node string, begin, end time.Time) []penalty {
	var final v1alpha1.ValidatorState
	if i := slices.IndexFunc(s.Nodes, func(n v1alpha1.TestedNode) bool { return n.Name == node }); i >= 0 {
		final = s.Nodes[i].Staking.State
	}

	// If no event is missing, a penalty without one is older than the test. A stored status can lack all events of the chain.
	isComplete := len(s.Events) < nettest.MaxEvents && slices.ContainsFunc(s.Events, isOfChain)

	var open penalty
	isFirst := true

	var all []penalty
	for _, e := range s.Events {
		if e.Node != node {
			continue
		}

		switch kind := message.EventKind(e.Kind); kind {
		case message.EventJail:
			open = penalty{state: v1alpha1.ValidatorJailed, from: e.Time.Time}
		case message.EventBan, message.EventReturn, message.EventRemoval:
			if kind == message.EventReturn && isFirst && isComplete {
				open = penalty{state: v1alpha1.ValidatorJailed, from: begin}
			}
			if open.state == v1alpha1.ValidatorJailed {
				all = append(all, penalty{open.state, open.from, e.Time.Time})
				open = penalty{}
			}
			if kind == message.EventBan {
				open = penalty{state: v1alpha1.ValidatorBanned, from: e.Time.Time}
			}
		default:
			continue
		}
		isFirst = false
	}

	switch {
	case open.state == v1alpha1.ValidatorBanned || open.state != "" && (isComplete || open.state == final):
		all = append(all, penalty{open.state, open.from, end})
	case isFirst && isComplete && (final == v1alpha1.ValidatorJailed || final == v1alpha1.ValidatorBanned):
		all = append(all, penalty{final, begin, end})
	}
	return all
}

func isOfChain(e v1alpha1.TestEvent) bool {
	return e.Kind != v1alpha1.TestEventStopped && e.Kind != v1alpha1.TestEventStarted
}
