package wallet

import (
	"context"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/node/types"
)

// queryAccount connects to a node, and calls query with the account of an argument.
func queryAccount(
	cmd *cobra.Command, node endpoint.Endpoint, argument string,
	query func(context.Context, *endpoint.Connection, types.Account) error,
) error {
	parsed, err := parseAccountArgument(argument)
	if err != nil {
		return err
	}

	c, err := endpoint.Connect(cmd.Context(), node) // a port-forward ends with this context
	if err != nil {
		return err
	}
	defer c.Close()

	ctx, cancel := context.WithTimeout(cmd.Context(), endpoint.RequestTimeout)
	defer cancel()

	c.NoteLag(cmd.ErrOrStderr())
	parsed.warnOfValidator(cmd, c)

	account, err := parsed.resolveForQuery(ctx, c)
	if err != nil {
		return err
	}

	if err := query(ctx, c, account); err != nil {
		return err
	}
	return c.CheckCurrent()
}

// FindAccount returns the account that a query uses for an argument. It connects only for the name of a validator.
func FindAccount(ctx context.Context, node endpoint.Endpoint, argument string) (types.Account, error) {
	parsed, err := parseAccountArgument(argument)
	if err != nil || parsed.validator == "" {
		return parsed.account, err
	}

	ctx, cancel := context.WithTimeout(ctx, endpoint.RequestTimeout)
	defer cancel()

	c, err := endpoint.Connect(ctx, node)
	if err != nil {
		return types.Account{}, err
	}
	defer c.Close()

	return parsed.resolveForQuery(ctx, c)
}

// formatTable aligns rows whose cells are separated by tabs. The result has no final newline.
func formatTable(rows []string) string {
	var text strings.Builder

	w := tabwriter.NewWriter(&text, 0, 0, 3, ' ', 0)
	fmt.Fprint(w, strings.Join(rows, "\n"))
	_ = w.Flush() // a strings.Builder does not fail

	return text.String()
}
