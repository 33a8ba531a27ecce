package nettest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// LedgerOrders are what a driver sends to the chain and reads from it, at each observation.
type LedgerOrders struct {
	Record   *types.Record            // to submit until it is committed or dropped; nil: none
	Accounts map[string]types.Account // to read after that, by name

	// Blocks is the height of the first block to read; 0: none.
	Blocks uint64

	Staking bool       // read the pools at the height of the accounts
	Probe   ProbeOrder // zero: none
}

// Ledger is the result of LedgerOrders. It lacks what the nodes did not report.
type Ledger struct {
	Record   message.RecordStatus // a record that a node refuses is dropped
	Accounts map[string]Account

	// Blocks are consecutive, and end with the newest one that a node had after Observation.Time. They can begin
	// before the ordered height, or after it if the older ones are pruned or too many.
	Blocks []Block

	// Votes has the newest height at which some peers have received both votes of a node, by its name. A node has no
	// entry if none of its peers reports votes.
	Votes map[string]uint64

	// StateHeight is the height of all Accounts and of Staking; 0: the genesis, or it is not known.
	StateHeight uint64
	Staking     *message.Staking // nil: it was not ordered
	IsTorn      bool             // they are missing, because they could not all be read at one height

	Matches       int    // responses of nodes that were compared, and equal another one
	Contradiction string // describes one that does not; empty: none
	Probe         ProbeResult
}

// Block is what a test needs to know of a block.
type Block struct {
	Height uint64
	Time   time.Time // when a node committed it, or else the time in its header
	Round  uint32
	Winner string   // the name of a validator; empty: a guest
	Missed []string // the validators whose count of missed heights it has raised

	// Finality lasts from the time in its header to the earliest commit that a node has reported. Unlike Time, it is never
	// adjusted or estimated. So it is negative if the clocks of two nodes differ by more.
	Finality    time.Duration
	HasFinality bool // a node has reported its commit

	Events    []message.ChainEvent
	HasEvents bool // the node knows the events, so none means that nothing happened
}

// Account is the state of a dev account.
type Account struct {
	Balance     message.Balance
	Delegations []message.Delegation
	LastRecord  *message.CommittedRecord // nil: it has none, or the node has no index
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

// accountNames returns the accounts that the entries of a step and some expressions name.
func (s *step) accountNames(list []*expression.Expression) (names []string) {
	for _, d := range s.listDelegations() {
		names = append(names, d.Account)
	}
	for _, key := range keysOf(list) {
		if slices.Contains(accountVariables, key.Map) {
			names = append(names, key.Name)
		}
	}
	return names
}

// accounts returns those that are read during a step, by name; nil: there are none.
func (t *Test) accounts(s *step) (accounts map[string]types.Account) {
	for _, name := range s.accountNames(t.readers(s)) {
		if key, ok := topology.DevKeyByName(name); ok {
			set(&accounts, name, types.KeyedAccount(key.Public()))
		}
	}
	return accounts
}

func readsPools(list []*expression.Expression) bool {
	return slices.ContainsFunc(list, func(e *expression.Expression) bool { return uses(e, poolVariables...) })
}

func (t *Test) ledgerOrders(s *step, seen *v1alpha1.TestedNetwork) LedgerOrders {
	o := LedgerOrders{Accounts: t.accounts(s), Staking: readsPools(t.readers(s))}

	if seen != nil {
		o.Record = pendingRecord(seen)
		o.Blocks = uint64(seen.Height) + 1
	}
	return o
}

// pendingRecord returns the record that is signed and not committed; nil: there is none.
func pendingRecord(seen *v1alpha1.TestedNetwork) *types.Record {
	r, err := types.DecodeRecord(seen.Record)
	if err != nil {
		return nil
	}
	return r
}

// delegator sends the records of a step one at a time. A record is in the status before a driver submits it, so that
// a restart of the operator cannot delegate twice.
type delegator struct{ *view }

// observe decides the checks of the delegations, and signs the next one.
func (g delegator) observe() outcome {
	current, s := g.step()
	seen := g.status.Network
	left := current.delegationsLeft(s)
	if len(left) == 0 {
		return outcome{}
	}

	d := left[0]
	c := g.check(s.Name, d.field)
	r := pendingRecord(seen)

	switch isReported := r != nil && g.Ledger.Record.ID == r.ID(); {
	case r == nil:
		g.record(c, v1alpha1.CheckUnknown, fmt.Sprintf("%v: %s", d, g.signDelegation(d)))
	case isReported && g.Ledger.Record.State == message.Dropped:
		reason := printable.Line(g.Ledger.Record.Reason, maxEvidenceBytes)
		return g.giveUp(c, fmt.Sprintf("the chain rejected that %v: %s", d, reason))
	case isReported && g.Ledger.Record.State == message.Committed:
		s.Records++
		seen.Record = nil
		if seen.Nonces == nil {
			seen.Nonces = map[string]int64{}
		}
		seen.Nonces[d.Account] = toInt64(r.Nonce + 1)

		isLast := len(left) == 1 || left[1].field != d.field
		g.holdIf(c, isLast, fmt.Sprintf("%v: record %s is committed", d, r.ID()))
	}
	return outcome{}
}

func (s *step) delegationsLeft(status *v1alpha1.TestStepStatus) []delegation {
	list := s.listDelegations()

	return list[min(max(int(status.Records), 0), len(list)):]
}

// signDelegation puts the record of an entry into the status if it can, and returns what the entry waits for.
func (g delegator) signDelegation(d delegation) string {
	seen := g.status.Network
	account, isKnown := g.Ledger.Accounts[d.Account]
	validator := g.findPool(d.Validator)

	var network types.Hash
	for _, n := range g.Nodes {
		if n.Status != nil {
			network = n.Status.NetworkID
		}
	}

	switch {
	case pendingEdit(g.status) != nil:
		return "an edit is not rolled out"
	case !isKnown || network.IsZero():
		return "no node has reported the account"
	case validator == nil:
		return "the chain has no such validator"
	}

	key, _ := topology.DevKeyByName(d.Account)
	r := &types.Record{
		Type: types.Delegate, Time: types.TimeOf(g.Time),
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

// findPool returns the validator with a name that is not removed; nil: there is none.
func (g delegator) findPool(name string) *message.StakingValidator {
	if g.Staking == nil {
		return nil
	}

	for i, v := range g.Staking.Validators {
		if v.Name == name && v.ConfiguredStake > 0 {
			return &g.Staking.Validators[i]
		}
	}
	return nil
}
