// Package accountfilter decides which records are in the history of an account, for the index and for
// subscriptions. It is pure.
package accountfilter

import (
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Accounts returns the accounts in whose history a record is. They differ, and a missing one is zero.
func Accounts(r *types.Record) (first, second types.Account) {
	switch r.Type {
	case types.Transfer, types.Reading:
		first = r.Sender
		second = r.Receiver
	case types.Delegate, types.Undelegate:
		first = r.Sender
		second = types.KeyedAccount(r.Validator)
	case types.StakeChange, types.Unjail:
		first = types.KeyedAccount(r.Validator)
	case types.Entry, types.Leave:
		first = types.KeyedAccount(r.Session)
	case types.Equivocation:
		first = types.KeyedAccount(r.DoubleSign.Validator)
	}

	if first == second {
		return first, types.Account{}
	}
	return first, second
}

// Records returns the records of a block that are in the history of an account. The zero account stands for all.
func Records(b *types.Block, account types.Account) []message.CommittedRecord {
	records := []message.CommittedRecord{}
	var previous types.Hash

	for i, r := range b.Records {
		first, second := Accounts(r)
		matches := account.Kind == types.NoAccount || account == first || account == second
		if matches && r.Type != types.Signers {
			records = append(records, Committed(&b.Header, i, r, previous))
		}
		previous = r.ID()
	}

	return records
}

// Committed returns a record of a block as the API reports it. previous is the id of the record before it.
func Committed(h *types.Header, index int, r *types.Record, previous types.Hash) message.CommittedRecord {
	return message.CommittedRecord{
		ID:     r.ID(),
		Height: h.Height,
		Index:  uint32(index),
		Time:   message.Timestamp(h.Time),
		Record: message.Item{Record: r, PrevRecordID: previous, WithID: true, WithTime: true},
	}
}
