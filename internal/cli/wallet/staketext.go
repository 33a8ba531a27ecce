package wallet

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// stakeEvents are the events of a validator in the block of a stake record, by the id of that record.
// A record repeats all settings of its validator, so only the events tell which ones it has changed.
type stakeEvents map[types.Hash][]message.ChainEvent

// fetchStakeEvents leaves out the records whose events are missing, or may be those of another record.
func fetchStakeEvents(ctx context.Context, c *endpoint.Connection, records []message.CommittedRecord) stakeEvents {
	events := stakeEvents{}

	for _, r := range records {
		sharesEvents := func(other message.CommittedRecord) bool {
			return other.Record.Type == types.StakeChange && other.ID != r.ID &&
				other.Height == r.Height && other.Record.Validator == r.Record.Validator
		}
		if r.Record.Type != types.StakeChange || slices.ContainsFunc(records, sharesEvents) {
			continue
		}

		q := message.EventQuery{From: r.Height, To: r.Height, Limit: message.MaxEvents}
		q.Validator = r.Record.Validator.String()

		page, err := c.Events(ctx, q)
		if err != nil {
			break // the other records are older
		}
		if page.Next == "" {
			events[r.ID] = page.Events
		}
	}

	return events
}

// describe returns the cells of a stake record in the table of posnet history.
func (s stakeEvents) describe(r *types.Record, hasStaking bool) (kind, amount, details string) {
	if r.Stake == 0 {
		return string(message.EventRemoval), "-", formatData(nil)
	}

	kind, changes := listStakeChanges(r, s[r.ID()])
	amount = fmt.Sprint(r.Stake)
	if kind == string(message.EventCommission) || kind == string(message.EventMaintenance) {
		amount = "-"
	}

	switch {
	case !hasStaking:
		details = formatData(nil)
	case len(changes) > 0:
		details = "(" + strings.Join(changes, ", ") + ")"
	case r.Maintenance:
		details = fmt.Sprintf("(with commission %d%%, in maintenance)", r.CommissionPercent)
	default:
		details = fmt.Sprintf("(with commission %d%%)", r.CommissionPercent)
	}

	return cmp.Or(kind, r.Type.String()), amount, details
}

// listStakeChanges returns what a record has changed, and the kind of the first change. The events of a join or of
// a new stake precede those of the settings.
func listStakeChanges(r *types.Record, events []message.ChainEvent) (kind string, changes []string) {
	for _, e := range events {
		switch {
		case e.Kind == message.EventJoin, e.Kind == message.EventCommission:
			kind = cmp.Or(kind, string(e.Kind))
			changes = append(changes, fmt.Sprintf("commission %d%%", r.CommissionPercent))
		case e.Kind == message.EventMaintenance:
			kind = cmp.Or(kind, string(e.Kind))
			changes = append(changes, "maintenance "+formatWord(e.Reason))
		case kind != "" || e.Reason != message.ReasonStake:
		case e.Kind == message.EventDeposit:
			kind = r.Type.String()
			changes = append(changes, "stake raised")
		case e.Kind == message.EventExit, e.Kind == message.EventRefund:
			kind = r.Type.String()
			changes = append(changes, "stake lowered")
		}
	}

	return kind, changes
}
