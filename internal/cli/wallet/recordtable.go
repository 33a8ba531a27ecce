package wallet

import (
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// recordColumns are the titles of the cells that formatRecord returns.
const recordColumns = "TYPE\tFROM\tTO\tAMOUNT\tID\tDATA"

// recordTable has what a table needs to know in addition to its records.
type recordTable struct {
	names      accountNames
	stakes     stakeEvents
	hasStaking bool
}

func newRecordTable(ctx context.Context, c *endpoint.Connection, records []message.CommittedRecord) recordTable {
	names := knownNames(ctx, c)
	names.addFormerValidators(records)

	return recordTable{names: names, stakes: fetchStakeEvents(ctx, c, records), hasStaking: c.Node.Params.Staking.Enabled()}
}

// formatRecord returns cells that are separated by tabs, and safe for a terminal.
func (t recordTable) formatRecord(r *types.Record, isOfGuest bool) string {
	from, to := parties(r)

	kind, amount, data := r.Type.String(), formatAmount(r), formatData(r.Data)
	switch {
	case r.Type == types.StakeChange:
		kind, amount, data = t.stakes.describe(r, t.hasStaking)
	case isCancellation(r) && !isOfGuest:
		kind, data = "cancel", fmt.Sprintf("(in place of a dropped record with nonce %d)", r.Nonce)
	case r.Type == types.Reading:
		data = fmt.Sprintf("(%d bpm)", r.BPM)
	}

	return strings.Join([]string{kind, t.names.of(from), t.names.of(to), amount, r.ID().String(), data}, "\t")
}

// isCancellation reports whether a record is what the clients send to use up a nonce: a signed reading of 0.
// The reading of a guest can look the same.
func isCancellation(r *types.Record) bool {
	return r.Type == types.Reading && r.BPM == 0 && r.Sender.Kind == types.Keyed
}

// parties returns the accounts of a record, in the direction of its tokens.
func parties(r *types.Record) (from, to types.Account) {
	switch r.Type {
	case types.Delegate, types.StakeChange:
		return r.Sender, types.KeyedAccount(r.Validator)
	case types.Undelegate, types.Unjail:
		return types.KeyedAccount(r.Validator), r.Sender
	case types.Entry, types.Leave:
		return types.KeyedAccount(r.Session), types.Account{}
	case types.Equivocation:
		return types.KeyedAccount(r.DoubleSign.Validator), types.Account{}
	}

	return r.Sender, r.Receiver
}

func formatAmount(r *types.Record) string {
	switch {
	case r.All:
		return "all"
	case r.Type == types.Transfer || r.Type == types.Delegate || r.Type == types.Undelegate:
		return fmt.Sprint(r.Amount)
	}

	return "-"
}
