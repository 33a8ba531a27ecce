package nettest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/types"
)

const (
	// maxCauseInputs and maxCauseEvents keep a cause readable.
	maxCauseInputs = 2
	maxCauseEvents = 3
	// minFlowChanges tells a value that moves with the blocks from one that was set, and perhaps reset.
	minFlowChanges = 3
)

// inputHistory is an input that decides a false expression.
type inputHistory struct {
	*v1alpha1.TestedInput
	subject string // the node or account that it names; empty: none
}

// expressionFacts says what the inputs of a false expression did. It knows nothing about their meaning.
func (e explainer) expressionFacts(r result, isAlways bool) (facts []string) {
	inputs := e.decisiveInputs(r, isAlways)
	if len(inputs) == 0 {
		return []string{"no cause is known"}
	}

	var hasEvent, isMoving, spansSteps bool
	for _, h := range inputs {
		events := e.eventsOf(h)
		facts = append(facts, e.describeInput(h), e.lastTransfer(h), cmp.Or(describeEvents(events), e.describeSubject(h)))
		facts = append(facts, e.subjectFacts(h.subject)...)
		facts = append(facts, e.ruleFacts(r, h.subject, isAlways)...)

		hasEvent = hasEvent || slices.ContainsFunc(events, h.follows)
		if h.Changes >= minFlowChanges || h.Changes > 0 && h.Scope != "" {
			isMoving = true
			spansSteps = spansSteps || h.Scope != scopeStep
		}
	}
	if isAlways && hasEvent { // nothing was awaited
		return facts
	}

	facts = append(facts, e.waitFacts()...)
	if spansSteps && !isAlways {
		facts = append(facts, e.earlierPause())
	}
	if backlog := e.backlog(); backlog != "" && inputs[0].Scope == scopeStep {
		return append(facts, backlog)
	}

	// The pace of the blocks does not limit a value that several of them have left alone.
	if (isMoving || countBlocks(r.span) <= 1) && e.halt() == "" {
		facts = append(facts, cmp.Or(e.fullBlock(), e.pace(r.span)))
	}
	return facts
}

// decisiveInputs returns those with the newest changes. Only the last change can have made always false.
func (e explainer) decisiveInputs(r result, isAlways bool) []inputHistory {
	var changed, constant []inputHistory
	for _, input := range expression.DecisiveInputs(r.expression, r.known) {
		subject := input.Key
		if input.Variable == WonByEntry { // the facts about its first replica would not describe an entry
			subject = ""
		}

		switch h := inputLog(e).find(input, r.span); {
		case h == nil:
		case h.Changes > 0:
			changed = append(changed, inputHistory{h, subject})
		default:
			constant = append(constant, inputHistory{h, subject})
		}
	}
	slices.SortStableFunc(changed, func(a, b inputHistory) int { return b.Time.Compare(a.Time.Time) })

	list := slices.Concat(changed, constant)
	if isAlways && len(changed) > 0 {
		list = slices.DeleteFunc(list, func(h inputHistory) bool { return h.Changes == 0 || h.Time.Before(&changed[0].Time) })
	}
	return list[:min(len(list), maxCauseInputs)]
}

func (e explainer) describeInput(h inputHistory) string {
	_, s := e.step()
	age, height := e.at.Sub(h.Time.Time), h.Height
	if h.Changes == 0 && h.Time.Before(s.StartTime) { // the faults in the sentence have lasted only that long
		age, height = e.at.Sub(s.StartTime.Time), s.FromHeight
	}

	unchanged := fmt.Sprintf("for %s and %s", formatValue(age), printable.Count(e.status.Network.Height-height, "block"))
	if height == e.status.Network.Height {
		unchanged = "for " + formatValue(age)
	}

	switch {
	case h.Changes == 0 && age == 0:
		return fmt.Sprintf("%s was %s from the start%s", h.Name, h.Value, e.describeOrders(e.at))
	case h.Changes == 0:
		return fmt.Sprintf("%s stayed %s %s%s", h.Name, h.Value, unchanged, e.describeOrders(e.at))
	}

	text := h.Name + " changed"
	orders := e.describeOrders(h.Time.Time)
	if h.Changes > 1 && h.FirstChangeTime != nil {
		text += fmt.Sprintf(" %d times since it was %s", h.Changes, h.First)
		if first := e.describeOrders(h.FirstChangeTime.Time); first != orders {
			text += first
		}
		text += ", last"
	}

	text += fmt.Sprintf(" from %s to %s at height %d%s", h.Previous, h.Value, h.Height, orders)
	if age < minPause {
		return text
	}

	text += ", and then stayed " + unchanged
	if !h.Time.After(s.RequestTime.Time) {
		text += e.describeOrders(e.at)
	}
	return text
}

// eventsOf returns the newest events of an input's subject, or without one those at its last change. An account
// shares the events of the pools that it has used. A restart in an earlier step counts only at a change.
func (e explainer) eventsOf(h inputHistory) (events []v1alpha1.TestEvent) {
	_, s := e.step()
	pools := map[string]bool{}

	for _, event := range e.status.Events {
		pools[event.Node] = pools[event.Node] || event.Account == h.subject

		var matches bool
		switch {
		case h.subject == "":
			matches = h.follows(event) && !event.Time.Before(h.PreviousTime)
		case isProcess(event):
			matches = event.Node == h.subject && (h.follows(event) || !event.Time.Before(&s.RequestTime))
		default:
			matches = event.Node == h.subject || event.Account == h.subject || pools[event.Node] && event.Account == ""
		}

		if matches {
			events = append(events, event)
		}
	}
	return events[max(0, len(events)-maxCauseEvents):]
}

// follows reports whether the last change came with an event, or just after it.
func (h inputHistory) follows(e v1alpha1.TestEvent) bool {
	if h.PreviousTime == nil || h.Time.Before(&e.Time) {
		return false
	}
	return !e.Time.Before(h.PreviousTime) || e.Height+quorum.WeightDelay >= h.Height
}

// describeSubject is for a node without events.
func (e explainer) describeSubject(h inputHistory) string {
	if h.subject != "" && h.subject == e.slowest {
		return e.slowestNode()
	}
	if chain := e.chain(); chain.key(h.subject) != "" {
		return fmt.Sprintf("%s has %d of %d stake", h.subject, chain.Weights[h.subject], chain.totalWeight())
	}
	return ""
}

// lastTransfer describes the newest record of an account whose value has changed, if that is a transfer in this test.
func (e explainer) lastTransfer(h inputHistory) string {
	last := e.Ledger.Accounts[h.subject].LastRecord
	if h.Changes == 0 || last == nil || last.Record.Record == nil || last.Record.Type != types.Transfer ||
		toInt64(last.Height) <= e.status.Steps[0].FromHeight {
		return ""
	}

	return fmt.Sprintf("the last record of %s is %s in block %d, a transfer of %s from %s to %s",
		h.subject, last.ID.Short(), last.Height, printable.Count(last.Record.Amount, "token"),
		nameAccount(last.Record.Sender), nameAccount(last.Record.Receiver))
}

func nameAccount(a types.Account) string {
	if a == types.Genesis {
		return "the faucet"
	}

	for i := range topology.MaxDevAccounts {
		name := fmt.Sprint("dev", i)
		if key, _ := topology.DevKeyByName(name); types.KeyedAccount(key.Public()) == a {
			return name
		}
	}
	return printable.Truncate(a.String(), 12)
}
