package wallet

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/node/types"
)

// This file warns of accounts that the user probably does not mean. The commands succeed anyway, because scripts rely on them.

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

// warnOfRecordID warns if a receiver is the id of a record. Half of all ids are also valid public keys.
func (a accountArgument) warnOfRecordID(cmd *cobra.Command, c *endpoint.Connection) {
	key, isKeyed := a.account.Key()
	if !isKeyed || a.keyName != "" {
		return
	}

	ctx, cancel := context.WithTimeout(cmd.Context(), mixupTimeout)
	defer cancel()

	if _, err := c.Record(ctx, types.Hash(key)); err == nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "Warning: the receiver %s is the id of a record, so no key can spend its tokens: "+
			"use the account that posnet key list shows\n", a.account)
	}
}
