package simulation

import (
	"context"
	"errors"

	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/internal/transfers"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// observeLedger submits the record of the test, and reads its accounts from the node with the confirmed height.
func (n *network) observeLedger(head string) testrun.Ledger {
	l := testrun.Ledger{Accounts: map[string]testrun.Account{}}
	if r := n.orders.Ledger.Record; r != nil {
		l.Record = n.followRecord(head, r)
	}

	b := n.backend(head)
	for name, account := range n.orders.Ledger.Accounts {
		balance, balanceErr := b.Balance(context.Background(), account)
		delegations, delegationsErr := b.Delegations(context.Background(), account)
		if errors.Join(balanceErr, delegationsErr) == nil {
			l.Accounts[name] = testrun.Account{Balance: balance, Delegations: delegations.Delegations}
		}
	}

	return l
}

// followRecord returns the final state of a record, or else submits it to all nodes.
func (n *network) followRecord(head string, r *types.Record) message.RecordStatus {
	known, err := n.backend(head).Record(context.Background(), r.ID())
	if err == nil && (known.State == message.Committed || known.State == message.Dropped) {
		return message.RecordStatus{ID: r.ID(), State: known.State, Reason: known.Reason}
	}

	for i, name := range n.names {
		if err := n.Merge(i, r); name == head && mergeResult(err) == transfers.Invalid {
			return message.RecordStatus{ID: r.ID(), State: message.Dropped, Reason: err.Error()}
		}
	}

	return message.RecordStatus{}
}
