package wallet

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// recentEvents is the number of events that the command delegations shows. They fit on a screen with the delegations.
const recentEvents = 10

// accountDelegations is the result of the command delegations.
type accountDelegations struct {
	message.Delegations
	accountEvents
	Earnings *earnings `json:"earnings,omitempty"` // absent if they are unknown
}

// NewDelegations returns the command delegations.
func NewDelegations(node endpoint.Endpoint) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "delegations ACCOUNT",
		Short: "Print the bonded and unbonding tokens of an account",
		Long: `Print the tokens that an account has delegated to each validator:

  BONDED      what the delegation is worth now, after rewards and slashing
  PENDING     tokens that will be bonded at the end of the epoch
  EXITING     the part of BONDED that starts to unbond at the end of the epoch
  UNBONDING   tokens that return to the balance after the unbonding period

The totals of earned and lost tokens include delegations that have ended, but
no commission. They are left out if the node has pruned old events, or if the
account has more than 1,000 deposits, refunds, payouts and slashes.

A second table lists the newest events of the account, such as payouts and
tokens lost to slashing.

` + accountHelp,
		Example:           "  posnet delegations dev0",
		Args:              usage.Args("ACCOUNT"),
		ValidArgsFunction: usage.CompleteArgs(CompleteKeys),
	}

	var format output.Format[accountDelegations]
	node.AddFlags(cmd)
	format.AddFlag(cmd)

	query := func(ctx context.Context, c *endpoint.Connection, account types.Account) error {
		if !c.Node.Params.Staking.Enabled() {
			return errNoStaking
		}

		list, err := c.Delegations(ctx, account)
		if err != nil {
			return err
		}
		if len(list.Delegations) == 0 {
			noteUnusedAccount(ctx, cmd, c, account)
		}

		q := message.EventQuery{EventFilter: message.EventFilter{Account: account}, To: list.Head, Limit: recentEvents}
		events, err := fetchAccountEvents(ctx, c, q)
		if err != nil {
			return err
		}

		totals, err := fetchEarnings(ctx, c, list, events)
		if err != nil {
			return err
		}
		if format != "" {
			return format.Print(cmd, accountDelegations{list, events, totals}, "")
		}

		text := formatDelegations(list)
		if hasDelegated := len(list.Delegations) > 0 || len(events.Events) > 0; hasDelegated && totals != nil {
			text += "\n" + totals.String()
		}
		if len(events.Events) > 0 {
			text += "\n\n" + knownNames(ctx, c).formatEvents(events.Events, c.ChainTime())
		}

		err = format.Print(cmd, accountDelegations{}, text)
		events.printNotes(cmd, account)
		return err
	}
	cmd.RunE = func(_ *cobra.Command, args []string) error { return queryAccount(cmd, node, args[0], query) }

	return cmd
}

func formatDelegations(list message.Delegations) string {
	if len(list.Delegations) == 0 {
		return fmt.Sprintf("no delegations after block %d", list.Head)
	}

	rows := []string{"VALIDATOR\tSTATE\tBONDED\tPENDING\tEXITING\tUNBONDING"}
	for _, d := range list.Delegations {
		var payouts []string
		for _, u := range d.Unbonding {
			payouts = append(payouts, fmt.Sprintf("%d until block %d", u.Amount, u.Due))
		}

		rows = append(rows, fmt.Sprintf("%s\t%s\t%d\t%d\t%d\t%s",
			d.Name, d.State, d.Tokens, d.Pending, d.Exiting, cmp.Or(strings.Join(payouts, ", "), "0")))
	}

	text := fmt.Sprintf("%s\n\nafter block %d; the epoch ends with %s\n%s", formatTable(rows), list.Head,
		nodestatus.FormatEpochEnd(list.EpochEnd, list.EpochDelay), nodestatus.ExplainAwaited(list.Awaited))

	return strings.TrimSuffix(text, "\n")
}
