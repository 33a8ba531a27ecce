package wallet

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strconv"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// submitFlags are the flags of all commands that send a record.
type submitFlags struct {
	node    endpoint.Endpoint
	from    string
	timeout time.Duration
	format  output.Format[receipt]
}

func (f *submitFlags) add(cmd *cobra.Command) {
	usage.KeepErrors(cmd)
	f.node.AddFlags(cmd)
	cmd.Flags().DurationVar(&f.timeout, "timeout", time.Minute, "time to wait for the block")
	f.format.AddFlag(cmd)
}

// receipt is the output of a command that has sent a record.
type receipt struct {
	ID        types.Hash          `json:"id"`
	State     client.OutcomeState `json:"state"`
	Height    uint64              `json:"height,omitempty"`
	Sender    types.Account       `json:"sender"`
	Receiver  types.Account       `json:"receiver,omitzero"`
	Validator types.PublicKey     `json:"validator,omitzero"`
	Amount    uint64              `json:"amount"`
	All       bool                `json:"all,omitempty"`
	Data      string              `json:"data,omitempty"` // hex
	NetworkID types.Hash          `json:"networkId"`
	Pending   string              `json:"pending,omitempty"` // unknown: the argument of resolve

	// The parts of an undelegated amount. They are absent if the node cannot report them.
	Refunded *uint64 `json:"refunded,omitempty"` // back in the balance
	Exiting  *uint64 `json:"exiting,omitempty"`  // leaves the pool at the end of the epoch

	schedule
}

func newReceipt(network types.Hash, record *types.Record, outcome client.Outcome) receipt {
	r := receipt{
		ID: outcome.ID, State: outcome.State, Height: outcome.Height, NetworkID: network,
		Sender: record.Sender, Receiver: record.Receiver, Validator: record.Validator,
		Amount: record.Amount, All: record.All, Data: fmt.Sprintf("%x", record.Data),
	}
	if outcome.State == client.Unknown {
		r.Pending = formatPending(outcome.Pending)
	}

	return r
}

// submitter sends the record of a command.
type submitter struct {
	*submitFlags
	cmd        *cobra.Command
	connection *endpoint.Connection
	network    *client.Network
	params     genesis.Params
	sender     types.Account
	key        *types.PrivateKey // nil for an open account
	lastRemedy string
}

// connect loads the key of --from, if set, and connects to the network.
func (f *submitFlags) connect(cmd *cobra.Command) (_ *submitter, err error) {
	if err := usage.CheckTimeout(f.timeout); err != nil {
		return nil, err
	}

	s := &submitter{submitFlags: f, cmd: cmd}
	if f.from != "" {
		f.from = keyName(f.from)
		if s.key, s.sender, err = f.signer(); err != nil {
			return nil, err
		}
	}

	if s.connection, err = endpoint.Connect(cmd.Context(), f.node); err != nil {
		return nil, err
	}
	s.connection.OnSkippedSets = sync.OnceFunc(func() { fmt.Fprintln(cmd.ErrOrStderr(), "Warning:", validation.SkippedSetsWarning) })
	if s.network, err = s.connection.OpenNetwork(cmd.Context(), f.timeout); err != nil {
		s.connection.Close()
		return nil, err
	}

	s.params = s.connection.Node.Params
	return s, nil
}

func (s *submitter) close() {
	s.network.Close()
	s.connection.Close()
}

func (s *submitter) sendOptions() client.SendOptions {
	var once sync.Once
	explain := func(reason string) {
		once.Do(func() { fmt.Fprintf(output.Escaping(s.cmd.ErrOrStderr()), "waiting for a block: %s\n", reason) })
		s.noteRemedy()
	}

	return client.SendOptions{Key: s.key, OnWait: explain}
}

// noteRemedy says what the user must do to get a block, unless it has just said so.
func (s *submitter) noteRemedy() {
	if remedy, isNeeded := s.connection.Remedy(s.cmd); isNeeded && remedy != s.lastRemedy {
		s.lastRemedy = remedy
		printNote(s.cmd, remedy)
	}
}

// submit waits until a record is in a block. With --output, it prints the receipt of an unknown result.
func (s *submitter) submit(record types.Record) (receipt, error) {
	record.Sender = s.sender
	outcome, err := s.network.Send(s.cmd.Context(), &record, s.sendOptions())
	r := newReceipt(s.network.ID(), &record, outcome)

	switch {
	case outcome.State == client.Committed:
		return r, nil
	case outcome.State == client.Dropped:
		return r, s.droppedError(outcome, err)
	case errors.Is(err, client.ErrReverted): // resolve would only repeat this
		return r, errors.Join(usage.Unknown(s.unknownError(outcome, err)), s.printForPrograms(r))
	default:
		s.noteRemedy()
		err = usage.Unknown(s.unknownError(outcome, err))
	}

	err = fmt.Errorf("%w\nbefore you send it again, get the result with:\n  %s", err, resolveCommand(s.cmd, r.Pending))
	return r, errors.Join(err, s.printForPrograms(r))
}

// printForPrograms prints the receipt of a record that is not committed. In text, the error replaces it.
func (s *submitter) printForPrograms(r receipt) error {
	if s.format == "" {
		return nil
	}
	return s.format.Print(s.cmd, r, "")
}

// print prints the receipt of a committed record. In text, it has a summary and further lines.
func (s *submitter) print(r receipt, summary string, lines ...string) error {
	summary = fmt.Sprintf("%s: record %s in block %d", summary, r.ID, r.Height)

	text := summary
	for _, line := range lines {
		text += "\n" + line
	}

	if err := s.format.Print(s.cmd, r, text); err != nil {
		return fmt.Errorf("%s, but the output failed: %w", summary, err) // the user must not pay again
	}
	return nil
}

func (s *submitter) droppedError(outcome client.Outcome, err error) error {
	if funds, ok := errors.AsType[*client.FundsError](err); ok {
		return s.fundsError(funds)
	}

	switch {
	case s.cmd.Context().Err() != nil:
		return errors.New("interrupted: nothing was transferred")
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("the node did not accept the record within %v: %s", s.timeout, outcome.Reason)
	}

	return err
}

func (s *submitter) unknownError(outcome client.Outcome, err error) error {
	switch {
	case s.cmd.Context().Err() != nil:
		return fmt.Errorf("interrupted: record %s may still be included", outcome.ID)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("record %s is not in a block after %v, and may still be included: %s",
			outcome.ID, s.timeout, outcome.Reason)
	case errors.Is(err, client.ErrReverted):
		return fmt.Errorf("%w: if the next block lacks it, send a new one", err)
	}

	return err
}

func (s *submitter) fundsError(e *client.FundsError) error {
	has := formatTokens(e.Available)
	if e.Available < e.Balance {
		has += " after its pending transfers"
	}
	text := fmt.Sprintf("%s has %s, %d are needed: the account is %s", s.from, has, e.Amount, e.Account)

	_, hasMintCommand := s.node.(*endpoint.Flags) // the plugin of kubectl has none
	if e.Balance == 0 && s.params.Faucet && hasMintCommand {
		amount := strconv.FormatUint(min(e.Amount, s.params.FaucetMax), 10)
		text += "; get tokens with " + endpoint.Command(s.cmd, "mint", s.from, amount)
	}
	if _, err := client.DevKey(s.from); e.Balance == 0 && err == nil {
		text += "; spec.ledger.devAccounts funds dev accounts in a new chain"
	}

	return errors.New(text)
}

// signer returns the key of --from and its account. The key is nil for an open account.
func (f *submitFlags) signer() (*types.PrivateKey, types.Account, error) {
	account, err := parseAccount(f.from)
	if err == nil && account.Kind == types.Open {
		return nil, account, nil
	}
	if err == nil { // not quoted: it could be a secret
		return nil, account, usage.Errorf("--from is 64 hex digits, but not the account of one of your keys: see posnet key --help")
	}
	key, err := FindKey(f.from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, account, usage.Errorf(
			"--from %.80q has no key: use dev0, or create a key with posnet key new NAME", f.from)
	}
	return &key, types.KeyedAccount(key.Public()), err
}
