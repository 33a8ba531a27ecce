package wallet

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/types"
)

type sendFlags struct {
	submitFlags
	to   string
	data dataFlags
}

// NewSend returns the command send.
func NewSend(node endpoint.Endpoint) *cobra.Command {
	f := sendFlags{submitFlags: submitFlags{node: node}}
	cmd := &cobra.Command{
		Use:   "send --from NAME --to ACCOUNT AMOUNT",
		Short: "Transfer tokens and wait until the transfer is final",
		Long: `Sign a transfer, and wait until it is in a block. If it is rejected, the error
says why. Several commands can send from one account at the same time.

NAME is the key that pays. Use one of your own keys, or a development account
such as dev0 if the network has spec.ledger.devAccounts. In a network with open
accounts, NAME can also be a UUID.

` + accountHelp + `

AMOUNT may contain separators, as in 1_000 or 1,000,000. Hex values may begin
with 0x.

A transfer can carry data, which everyone can read. Add it with --data or
--data-file. The setting ledger.maxDataBytes limits its size. To store data
without paying anyone, omit AMOUNT and --to.

By default, the command relies on what the node reports. If you do not trust the
node, pass the id of the network with --network. The transfer is then valid only
in that network, and the node must prove that it is in a block.

If --timeout passes while the result is still unknown, the exit code is 3. The
transfer may still be included later. The error shows a command with which you
can continue to wait.`,
		Example: `  posnet send --from dev0 --to dev1 50
  posnet send --from dev0 --to dev1 50 --data order-17
  sha256sum contract.pdf | posnet send --from dev0 --data-file -`,
		Args:              usage.Args("[AMOUNT]"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              f.run,
	}

	f.add(cmd)
	f.data.add(cmd)
	cmd.Flags().StringVar(&f.from, "from", "", "name of the key that pays (required)")
	cmd.Flags().StringVar(&f.to, "to", "", "account that receives the tokens (required)")
	usage.CompleteFlag(cmd, "from", CompleteKeys)
	usage.CompleteFlag(cmd, "to", CompleteKeys)

	return cmd
}

func (f *sendFlags) run(cmd *cobra.Command, args []string) (err error) {
	record := types.Record{Type: types.Transfer}
	if record.Data, err = f.data.read(cmd); err != nil {
		return err
	}

	isDataOnly := record.Data != nil && (len(args) == 0 || usage.Clean(args[0]) == "0")
	if isDataOnly && !cmd.Flags().Changed("to") {
		f.to = f.from
	}
	if f.from == "" || f.to == "" {
		return usage.Errorf("--from and --to are required, such as --from dev0 --to dev1")
	}

	if !isDataOnly {
		if err := usage.Args("AMOUNT")(cmd, args); err != nil {
			return err
		}
		if record.Amount, err = parseAmount(args[0]); err != nil {
			return err
		}
	}

	var receiver accountArgument
	if cmd.Flags().Changed("to") {
		if receiver, err = parseAccountArgument(f.to); err != nil {
			return fmt.Errorf("--to: %w", err)
		}
	}

	content := formatTokens(record.Amount)
	if record.Data != nil {
		content += " and " + printable.Count(uint64(len(record.Data)), "byte") + " of data"
	}

	summary := fmt.Sprintf("sent %s from %s to %s", content, cleanName(f.from), usage.Clean(f.to))
	return f.transfer(cmd, record, receiver, summary)
}

// NewMint returns the command for transfers from the account GENESIS, which needs no key.
func NewMint() *cobra.Command {
	f := submitFlags{node: &endpoint.Flags{}, from: types.Genesis.String()}
	cmd := &cobra.Command{
		Use:   "mint ACCOUNT AMOUNT",
		Short: "Transfer tokens from the faucet to an account",
		Long: `Create new tokens for an account, and wait until they are in a block. They
appear as a transfer from the faucet, whose account is called GENESIS. The
faucet of the network must be enabled.

` + accountHelp,
		Example:           "  posnet mint mine 100",
		Args:              usage.Args("ACCOUNT AMOUNT"),
		ValidArgsFunction: usage.CompleteArgs(CompleteKeys),
		RunE: func(cmd *cobra.Command, args []string) error {
			receiver, err := parseAccountArgument(args[0])
			if err != nil {
				return err
			}
			amount, err := parseAmount(args[1])
			if err != nil {
				return err
			}

			summary := fmt.Sprintf("minted %s for %s", formatTokens(amount), usage.Clean(args[0]))
			return f.transfer(cmd, types.Record{Type: types.Transfer, Amount: amount}, receiver, summary)
		},
	}
	f.add(cmd)

	return cmd
}

// transfer sends a transfer and waits until it is in a block. Without a receiver, it goes to the sender.
func (f *submitFlags) transfer(cmd *cobra.Command, record types.Record, to accountArgument, summary string) error {
	s, err := f.connect(cmd)
	if err != nil {
		return err
	}
	defer s.close()

	if err := checkDataSize(record.Data, s.params.MaxDataBytes); err != nil {
		return err
	}

	receiver, err := to.resolve(cmd.Context(), s.connection)
	if err != nil {
		return err
	}
	if err := to.refuseHash(cmd.Context(), s.connection); err != nil {
		return err
	}

	to.warnOfValidator(cmd, s.connection)

	record.Receiver = cmp.Or(receiver, s.sender)
	r, err := s.submit(record)
	if err != nil {
		return err
	}

	return s.print(r, summary)
}

func formatTokens(amount uint64) string { return printable.Count(amount, "token") }
