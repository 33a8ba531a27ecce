package nettest

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/rpc/message"
)

// MaxEvents limits status.events. It keeps the status small, which the operator writes after each observation.
const MaxEvents = 100

// eventLog keeps the events that explain a verdict.
type eventLog struct {
	*view
	accounts map[string]string // the names of those that the test uses, by address; nil: not needed yet
}

func (l *eventLog) addBlock(b *Block) {
	for _, e := range b.Events {
		switch e.Kind {
		case message.EventBond, message.EventWeights, message.EventMaintenance: // they follow from other events
			continue
		}

		l.add(v1alpha1.TestEvent{
			Kind: printable.Line(string(e.Kind), maxWordBytes), Reason: printable.Line(string(e.Reason), maxWordBytes),
			Node: printable.Line(e.Name, maxWordBytes), Account: l.accountName(e.Account.String()),
			Amount: toInt64(e.Amount),
		})
	}
}

func (l *eventLog) accountName(address string) string {
	if address != "" && l.accounts == nil {
		l.accounts = map[string]string{}
		for i := range l.test.steps {
			for name, account := range l.test.accounts(&l.test.steps[i]) {
				l.accounts[account.String()] = name
			}
		}
	}

	if name, isKnown := l.accounts[address]; isKnown {
		return name
	}
	return address
}

// add appends an event at the current moment.
func (l *eventLog) add(e v1alpha1.TestEvent) {
	e.Time = metav1.NewMicroTime(l.at)
	e.Height = l.status.Network.Height

	events := l.status.Events
	if len(events) >= MaxEvents {
		oldest := max(0, slices.IndexFunc(events, func(e v1alpha1.TestEvent) bool { return !isPenalty(e) }))
		events = slices.Delete(events, oldest, oldest+1)
	}
	l.status.Events = append(events, e)
}

func isPenalty(e v1alpha1.TestEvent) bool {
	return isKind(e, message.EventSlash, message.EventJail, message.EventReturn, message.EventBan)
}

func isProcess(e v1alpha1.TestEvent) bool {
	return e.Kind == v1alpha1.TestEventStopped || e.Kind == v1alpha1.TestEventStarted
}

func isKind(e v1alpha1.TestEvent, kinds ...message.EventKind) bool {
	return slices.Contains(kinds, message.EventKind(e.Kind))
}

func describeEvents(events []v1alpha1.TestEvent) string {
	var parts []string
	for _, e := range events {
		parts = append(parts, fmt.Sprintf("%s at height %d", describeEvent(e), e.Height))
	}
	return strings.Join(parts, ", then ")
}

func describeEvent(e v1alpha1.TestEvent) string {
	offense := "downtime"
	if e.Reason == string(message.ReasonDoubleSign) {
		offense = "double signing"
	}
	tokens := printable.Count(e.Amount, "token")
	account := printable.Truncate(e.Account, 12)

	switch message.EventKind(e.Kind) {
	case message.EventSlash:
		return fmt.Sprintf("a slash for %s burned %s of %s", offense, tokens, e.Node)
	case message.EventJail:
		return "jailed for downtime: " + e.Node
	case message.EventBan:
		return "banned for double signing: " + e.Node
	case message.EventReturn:
		return e.Node + " returned from jail"
	case message.EventDeposit:
		return fmt.Sprintf("%s deposited %s with %s", account, tokens, e.Node)
	case message.EventExit:
		return fmt.Sprintf("%s withdrew %s from %s", account, tokens, e.Node)
	case message.EventRefund, message.EventPayout:
		return fmt.Sprintf("%s got %s back from %s", account, tokens, e.Node)
	case message.EventJoin:
		return e.Node + " joined"
	case message.EventRemoval:
		return e.Node + " was removed"
	case message.EventCommission:
		return e.Node + " got another commission"
	}
	return e.Node + " " + e.Kind
}
