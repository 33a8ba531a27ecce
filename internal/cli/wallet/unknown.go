package wallet

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// noteUnusedAccount explains an empty result if the chain has no trace of an account, as after a typing error.
// It says nothing if the node cannot tell.
func noteUnusedAccount(ctx context.Context, cmd *cobra.Command, c *endpoint.Connection, account types.Account) {
	if account.Kind == types.NoAccount || c.Node.Index == nil || !c.Node.Index.Complete {
		return
	}

	history, err := c.History(ctx, account, client.HistoryArgs{Limit: 1})
	if err != nil || history.Exists {
		return
	}

	validators, err := fetchValidators(ctx, c) // those of the genesis have no record
	if err == nil && !slices.ContainsFunc(validators, func(v namedAccount) bool { return v.account == account }) {
		printNote(cmd, fmt.Sprintf("account %s has no tokens and no records up to block %d", account, history.Index.Head))
	}
}

// noteUnknownValidator explains an empty result if no validator has had a name or key. That is no error, because
// one can join later.
func noteUnknownValidator(ctx context.Context, cmd *cobra.Command, c *endpoint.Connection, nameOrKey string) {
	if nameOrKey == "" {
		return
	}

	validators, err := fetchValidators(ctx, c)
	if err != nil {
		return
	}

	var names []string
	for _, v := range validators {
		if v.name == nameOrKey || v.account.String() == nameOrKey {
			return
		}
		names = append(names, formatWord(v.name))
	}
	slices.Sort(names)

	if _, found := findFormerValidator(ctx, c, nameOrKey); !found {
		printNote(cmd, fmt.Sprintf("the node knows no validator %q: the network has %s",
			nameOrKey, strings.Join(names, ", ")))
	}
}

// findFormerValidator returns the account of a removed validator, if the node has that event.
func findFormerValidator(ctx context.Context, c *endpoint.Connection, nameOrKey string) (types.Account, bool) {
	q := message.EventQuery{Newest: true, Limit: 1}
	q.Validator = nameOrKey
	q.Kinds = []message.EventKind{message.EventRemoval}

	page, err := fetchEvents(ctx, c, q)
	if err != nil || len(page.Events) == 0 {
		return types.Account{}, false
	}
	return types.KeyedAccount(page.Events[0].Validator), true
}
