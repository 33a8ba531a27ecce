package wallet

import (
	"cmp"
	"context"
	"slices"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// undelegation is the effect of one record, in tokens.
type undelegation struct{ refunded, exiting uint64 }

// addEffect completes the receipt of a committed change of a delegation, and returns lines that describe it.
// Without a response, the receipt lacks details. The command must not fail, because the record is final.
func (s *submitter) addEffect(r *receipt, kind types.RecordType) []string {
	if (kind != types.Delegate && kind != types.Undelegate) || !s.params.Staking.Enabled() {
		return nil
	}

	ctx, cancel := context.WithTimeout(s.cmd.Context(), endpoint.RequestTimeout)
	defer cancel()

	if kind == types.Undelegate {
		if u, ok := s.fetchUndelegation(ctx, *r); ok {
			r.Amount, r.Refunded, r.Exiting = u.refunded+u.exiting, &u.refunded, &u.exiting
		}
	}

	// Scripts read the heights of every receipt, even if a refund has completed the undelegation.
	now, _ := s.connection.Delegations(ctx, r.Sender)
	r.schedule = scheduleOf(kind, r.Height, s.connection.Node, now)
	r.listCommand = endpoint.Command(s.cmd, "delegations", cmp.Or(s.from, r.Sender.String()))
	if r.Exiting != nil && *r.Exiting == 0 {
		r.Awaited = nil
	}

	return r.describe(kind)
}

// fetchUndelegation reads the effect of a record from the events of its block.
func (s *submitter) fetchUndelegation(ctx context.Context, r receipt) (undelegation, bool) {
	q := message.EventQuery{From: r.Height, To: r.Height, Limit: message.MaxEvents}
	q.Account = r.Sender
	q.Validator = r.Validator.String()
	q.Kinds = []message.EventKind{message.EventRefund, message.EventExit}

	page, err := s.network.Events(ctx, q)
	effects := undelegationsOf(page.Events)
	switch {
	case err != nil || page.Next != "" || len(effects) == 0:
		return undelegation{}, false
	case len(effects) == 1:
		return effects[0], true
	}

	// Events do not name their records, but have the same order.
	history, err := s.network.History(ctx, r.Sender, client.HistoryArgs{Limit: message.MaxHistory})
	var ids []types.Hash
	for _, committed := range slices.Backward(history.Records) {
		record := committed.Record.Record
		isSimilar := record.Type == types.Undelegate && record.Sender == r.Sender && record.Validator == r.Validator
		if isSimilar && committed.Height == r.Height {
			ids = append(ids, record.ID())
		}
	}

	i := slices.Index(ids, r.ID)
	if err != nil || i < 0 || len(ids) != len(effects) {
		return undelegation{}, false
	}
	return effects[i], true
}

// undelegationsOf groups the refunds and exits of one delegation in one block by their records. A record causes an
// exit, a refund, or both in this order. After an exit nothing is pending, so the refund of another record can only
// follow the event of a new deposit.
func undelegationsOf(events []message.ChainEvent) (effects []undelegation) {
	var previous message.ChainEvent
	for _, e := range events {
		switch {
		case e.Reason != message.ReasonUndelegate:
			continue
		case e.Kind == message.EventExit:
			effects = append(effects, undelegation{exiting: e.Amount})
		case previous.Kind == message.EventExit && previous.Index+1 == e.Index:
			effects[len(effects)-1].refunded = e.Amount
		default:
			effects = append(effects, undelegation{refunded: e.Amount})
		}
		previous = e
	}

	return effects
}

// tokens returns the amount of a committed record as text.
func (r receipt) tokens() string {
	switch {
	case !r.All:
		return formatTokens(r.Amount)
	case r.Exiting == nil:
		return "all tokens"
	}

	return "all " + formatTokens(r.Amount)
}
