package testrun

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/printable"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// LedgerOrders are what a driver sends and reads for a test of staking, at each observation.
type LedgerOrders struct {
	Record   *types.Record            // to submit until it is committed or dropped; nil: none
	Accounts map[string]types.Account // to read after that, by name
}

// Ledger is the result of LedgerOrders. It lacks what the nodes did not report.
type Ledger struct {
	Record   message.RecordStatus // a record that a node refuses is dropped
	Accounts map[string]Account
}

// Account is the state of a dev account.
type Account struct {
	Balance     message.Balance
	Delegations []message.Delegation
}

// delegation is an entry of the field delegate or undelegate.
type delegation struct {
	v1alpha1.TestDelegation
	field string
}

// listDelegations returns the entries of a step in the order in which they are sent.
func (s *step) listDelegations() (list []delegation) {
	for _, d := range s.Delegate {
		list = append(list, delegation{d, checkDelegate})
	}
	for _, d := range s.Undelegate {
		list = append(list, delegation{d, checkUndelegate})
	}
	return list
}

func (d delegation) String() string {
	switch {
	case d.field == checkDelegate:
		return fmt.Sprintf("%s delegates %d to %s", d.Account, d.Amount, d.Validator)
	case d.Amount == 0:
		return fmt.Sprintf("%s undelegates all from %s", d.Account, d.Validator)
	}
	return fmt.Sprintf("%s undelegates %d from %s", d.Account, d.Amount, d.Validator)
}

// describeDelegations describes one of the two fields; empty: the step lacks it.
func (s *step) describeDelegations(field string) string {
	var parts []string
	for _, d := range s.listDelegations() {
		if d.field == field {
			parts = append(parts, d.String())
		}
	}
	return printable.Line(strings.Join(parts, ", "), maxEvidenceBytes)
}

// accountNames returns the accounts that the entries and expressions of a step name.
func (s *step) accountNames() (names []string) {
	for _, d := range s.listDelegations() {
		names = append(names, d.Account)
	}
	for _, key := range s.keys() {
		if slices.Contains(accountVariables, key.Map) {
			names = append(names, key.Name)
		}
	}
	return names
}

func (s *step) ledgerOrders(seen *v1alpha1.TestedNetwork) (o LedgerOrders) {
	names := s.accountNames()
	if len(names) == 0 {
		return o
	}

	o.Accounts = map[string]types.Account{}
	for _, name := range names {
		if key, ok := topology.DevKeyByName(name); ok {
			o.Accounts[name] = types.KeyedAccount(key.Public())
		}
	}
	o.Record = pendingRecord(seen)
	return o
}

// pendingRecord returns the record that is signed and not committed; nil: there is none.
func pendingRecord(seen *v1alpha1.TestedNetwork) *types.Record {
	if seen == nil {
		return nil
	}

	r, err := types.DecodeRecord(seen.Record)
	if err != nil {
		return nil
	}
	return r
}

// observeDelegations sends the records of a step one at a time, and decides their checks. A record is in the status
// before a driver submits it, so that a restart of the operator cannot delegate twice.
func (u *update) observeDelegations(current *step, s *v1alpha1.TestStepStatus) outcome {
	seen := u.status.Network
	left := current.delegationsLeft(s)
	if len(left) == 0 {
		return outcome{}
	}

	d := left[0]
	c := u.check(s.Name, d.field)
	r := pendingRecord(seen)

	switch isReported := r != nil && u.Ledger.Record.ID == r.ID(); {
	case r == nil:
		u.record(c, v1alpha1.CheckUnknown, fmt.Sprintf("%v: %s", d, u.signDelegation(d)))
	case isReported && u.Ledger.Record.State == message.Dropped:
		reason := printable.Line(u.Ledger.Record.Reason, maxEvidenceBytes)
		return u.giveUp(c, fmt.Sprintf("the chain rejected that %v: %s", d, reason))
	case isReported && u.Ledger.Record.State == message.Committed:
		s.Records++
		seen.Record = nil
		if seen.Nonces == nil {
			seen.Nonces = map[string]int64{}
		}
		seen.Nonces[d.Account] = toInt64(r.Nonce + 1)

		isLast := len(left) == 1 || left[1].field != d.field
		u.holdIf(c, isLast, fmt.Sprintf("%v: record %s is committed", d, r.ID()))
	}
	return outcome{}
}

func (s *step) delegationsLeft(status *v1alpha1.TestStepStatus) []delegation {
	list := s.listDelegations()

	return list[min(max(int(status.Records), 0), len(list)):]
}

// signDelegation puts the record of an entry into the status if it can, and returns what the entry waits for.
func (u *update) signDelegation(d delegation) string {
	seen := u.status.Network
	account, isKnown := u.Ledger.Accounts[d.Account]
	validator := u.findPool(d.Validator)

	var network types.Hash
	for _, n := range u.Nodes {
		if n.Status != nil {
			network = n.Status.NetworkID
		}
	}

	switch {
	case pendingEdit(u.status) != nil:
		return "an edit is not rolled out"
	case !isKnown || network.IsZero():
		return "no node has reported the account"
	case validator == nil:
		return "the chain has no such validator"
	}

	key, _ := topology.DevKeyByName(d.Account)
	r := &types.Record{
		Type: types.Delegate, Time: types.TimeOf(u.Time),
		Sender: types.KeyedAccount(key.Public()), Validator: validator.Key, Amount: uint64(d.Amount),
		Nonce: max(account.Balance.PendingNonce, uint64(seen.Nonces[d.Account])), // the node can be a block behind
	}
	if d.field == checkUndelegate {
		r.Type = types.Undelegate
		r.All = d.Amount == 0
	}

	seen.Record = r.Sign(network, key).Raw()
	return "no block has included the record"
}
