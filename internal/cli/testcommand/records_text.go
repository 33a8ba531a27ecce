package testcommand

import (
	"cmp"
	"fmt"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// shortAccountDigits is the length of an account without a name.
	shortAccountDigits = 8
	// maxDataBytes limits the data of a transfer in a report.
	maxDataBytes = 64
)

// recordNames has the printable names of the faucet, the dev accounts and the validators.
type recordNames map[types.Account]string

func newRecordNames() recordNames {
	names := recordNames{types.Genesis: "the faucet"}
	for i := range topology.MaxDevAccounts {
		names[types.KeyedAccount(topology.DevKey(i).Public())] = fmt.Sprintf("dev%d", i)
	}
	return names
}

func (n recordNames) addValidators(list message.Validators) {
	for _, v := range list.Validators {
		n[types.KeyedAccount(v.Key)] = printable.Line(v.Name, types.MaxNameBytes)
	}
}

func (n recordNames) of(account types.Account) string {
	return cmp.Or(n[account], printable.Truncate(account.String(), shortAccountDigits))
}

// describe returns the texts of a record.
func (n recordNames) describe(r *types.Record) testreport.Record {
	record := testreport.Record{Sender: n.of(r.Sender)}
	validator := n.of(types.KeyedAccount(r.Validator))

	switch {
	case r.Type == types.Transfer:
		record.Receiver = n.of(r.Receiver)
		record.Amount = r.Amount
		record.Text = fmt.Sprintf("%s to %s", countTokens(r.Amount), record.Receiver)
		if len(r.Data) > 0 {
			record.Text += " with the data " + printable.Quote(string(r.Data), maxDataBytes)
		}

		// The texts are shortened, so they can be equal for different payments.
		record.Payment = types.SumHash(fmt.Appendf(nil, "%v %v %d %x", r.Sender, r.Receiver, r.Amount, r.Data))

	case r.Type == types.Delegate:
		record.Text = fmt.Sprintf("a delegation of %s to %s", countTokens(r.Amount), validator)
	case r.Type == types.Undelegate && r.All:
		record.Text = "an undelegation of all tokens from " + validator
	case r.Type == types.Undelegate:
		record.Text = fmt.Sprintf("an undelegation of %s from %s", countTokens(r.Amount), validator)
	case r.Type == types.Reading:
		record.Text = fmt.Sprintf("a reading of %d", r.BPM)
	default:
		record.Sender = "guest " + n.of(types.KeyedAccount(r.Session))
		record.Text = "a record of type " + r.Type.String()
	}
	return record
}

func countTokens(amount uint64) string {
	if amount == 1 {
		return "1 token"
	}
	return fmt.Sprintf("%d tokens", amount)
}
