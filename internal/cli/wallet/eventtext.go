package wallet

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// describeAbsence returns the text for a query without results. It claims nothing for the blocks whose events the node lacks.
func describeAbsence(q message.EventQuery, stored message.IndexStatus) string {
	first := max(q.From, stored.From)
	last := min(cmp.Or(q.To, stored.Head), stored.Head)
	lacksOlder := q.From == 0 && !stored.Complete // a node rejects a From whose events it lacks
	lacksNewer := max(q.From, q.To) > stored.Head

	switch {
	case !lacksOlder && !lacksNewer:
		return "no events"
	case first > last:
		return "unknown: the node lacks the events of these blocks"
	case q.Cursor != "":
		return fmt.Sprintf("no more in blocks %d to %d; unknown for the other blocks", first, last)
	}
	return fmt.Sprintf("none in blocks %d to %d; unknown for the other blocks", first, last)
}

func (n accountNames) formatEvents(events []message.ChainEvent, now time.Time) string {
	rows := []string{"HEIGHT\tAGE\tKIND\tREASON\tVALIDATOR\tDETAILS"}
	for _, e := range events {
		rows = append(rows, fmt.Sprintf("%d\t%s\t%s\t%s\t%s\t%s", e.Height, output.Age(e.Time, now),
			formatWord(e.Kind), formatWord(e.Reason), formatWord(e.Name), n.describeEvent(e)))
	}

	return formatTable(rows)
}

// formatEventLine has fixed widths, because later lines are unknown.
func (n accountNames) formatEventLine(e message.ChainEvent) string {
	return fmt.Sprintf("%-8d %-12s %-11s %-10s %s",
		e.Height, formatWord(e.Kind), formatWord(e.Reason), formatWord(e.Name), n.describeEvent(e))
}

// formatWord returns a name from a node as a cell of a table.
func formatWord[T ~string](word T) string {
	return cmp.Or(printable.Line(string(word), types.MaxNameBytes), "-")
}

// describeEvent returns "-" for a kind of a later release.
func (n accountNames) describeEvent(e message.ChainEvent) string {
	var percent uint64
	if e.Percent != nil {
		percent = *e.Percent
	}

	switch account := n.of(e.Account); e.Kind {
	case message.EventDeposit:
		return fmt.Sprintf("%d of %s wait for the pool", e.Amount, account)
	case message.EventBond:
		return fmt.Sprintf("%d of %s are in the pool", e.Amount, account)
	case message.EventExit:
		return fmt.Sprintf("%d of %s leave the pool", e.Amount, account)
	case message.EventRefund, message.EventPayout:
		return fmt.Sprintf("%d paid to %s", e.Amount, account)
	case message.EventJoin:
		return fmt.Sprintf("stake %d, commission %d%%", e.Amount, percent)
	case message.EventCommission:
		return fmt.Sprintf("commission %d%%", percent)
	case message.EventMaintenance:
		return "maintenance " + formatWord(e.Reason)
	case message.EventRemoval:
		return "removed by the authority"
	case message.EventWeights:
		return describeWeights(e)
	case message.EventSlash:
		return describeSlash(e, percent)
	case message.EventJail:
		return fmt.Sprintf("jailed until block %d", e.Due)
	case message.EventReturn:
		return "returned from jail"
	case message.EventBan:
		return fmt.Sprintf("signed twice at height %d", e.Offense)
	}

	return "-"
}

func describeSlash(e message.ChainEvent, percent uint64) string {
	text := fmt.Sprintf("%d burned (%d%%)", e.Amount, percent)
	if e.Loss > 0 {
		text += fmt.Sprintf(", the account lost %d", e.Loss)
	}

	return text
}

func describeWeights(e message.ChainEvent) string {
	var changes []string
	for _, w := range e.Weights {
		changes = append(changes, fmt.Sprintf("%s %d -> %d", formatWord(w.Name), w.Previous, w.Weight))
	}

	return fmt.Sprintf("from block %d: %s", e.Due, strings.Join(changes, ", "))
}

// formatHistoryEvent returns the row of a refund, payout or slash in the table of posnet history.
func (n accountNames) formatHistoryEvent(account types.Account, e message.ChainEvent, now time.Time) string {
	start := fmt.Sprintf("%d\t%s\t%s", e.Height, output.Age(e.Time, now), formatWord(e.Kind))
	validator, reason := formatWord(e.Name), formatWord(e.Reason)

	if e.Kind == message.EventSlash {
		return fmt.Sprintf("%s\t%s\t-\t%d\t-\t(%s of %s)", start, n.of(account), e.Loss, reason, validator)
	}
	return fmt.Sprintf("%s\t%s\t%s\t%d\t-\t(%s)", start, validator, n.of(account), e.Amount, reason)
}
