package wallet

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// NewBalance returns the command balance.
func NewBalance(node endpoint.Endpoint) *cobra.Command {
	var format output.Format[message.Balance]
	cmd := &cobra.Command{
		Use:   "balance ACCOUNT",
		Short: "Print the tokens of an account",
		Long:  "Print the tokens of an account.\n\n" + accountHelp,
		Example: `  posnet balance dev0
  posnet balance mine -o json`,
		Args:              usage.Args("ACCOUNT"),
		ValidArgsFunction: usage.CompleteArgs(CompleteKeys),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := usage.CheckOutput(format, "", "json", "yaml"); err != nil {
				return err
			}

			query := func(ctx context.Context, c *endpoint.Connection, account types.Account) error {
				balance, err := c.Balance(ctx, account)
				if err != nil {
					return err
				}
				if balance.Balance == 0 {
					noteUnusedAccount(ctx, cmd, c, account)
				}
				return format.Print(cmd, balance, fmt.Sprint(balance.Balance))
			}
			return queryAccount(cmd, node, args[0], query)
		},
	}
	node.AddFlags(cmd)
	cmd.Flags().VarP(&format, "output", "o", "print the account with its next nonce: json or yaml")
	return cmd
}
