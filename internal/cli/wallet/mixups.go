package wallet

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/types"
)

// This file finds accounts that the user probably does not mean.

// mixupTimeout limits a request that serves only a warning.
const mixupTimeout = 3 * time.Second

// warnOfValidator warns if the name of a key hides that of a validator.
func (a accountArgument) warnOfValidator(cmd *cobra.Command, c *endpoint.Connection) {
	if _, err := client.DevKey(a.keyName); a.keyName == "" || err == nil {
		return
	}

	ctx, cancel := context.WithTimeout(cmd.Context(), mixupTimeout)
	defer cancel()

	validators, _ := fetchValidators(ctx, c)
	i := slices.IndexFunc(validators, func(v namedAccount) bool { return v.name == a.keyName })
	if i >= 0 && validators[i].account != a.account {
		fmt.Fprintf(cmd.ErrOrStderr(), "Warning: %s means your key, not the validator of that name: for the validator, use the account %s\n",
			a.keyName, validators[i].account)
	}
}

// checkRecordID returns an error if a receiver is the id of a record. Half of all ids are also valid public keys.
func (a accountArgument) checkRecordID(ctx context.Context, c *endpoint.Connection) error {
	key, isKeyed := a.account.Key()
	if !isKeyed || a.keyName != "" {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, endpoint.RequestTimeout)
	defer cancel()

	if _, err := c.Record(ctx, types.Hash(key)); err == nil {
		return usage.Errorf("the receiver %s is the id of a record, so no key could spend its tokens: "+
			"use the account that posnet key list shows", a.account)
	}
	return nil
}
