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

// refuseHash returns an error if a receiver is a hash that the node knows. Half of all hashes are also valid public keys.
func (a accountArgument) refuseHash(ctx context.Context, c *endpoint.Connection) error {
	key, isKeyed := a.account.Key()
	if !isKeyed || a.keyName != "" {
		return nil
	}

	if meaning, isKnown := identifyHash(ctx, c, types.Hash(key)); isKnown {
		return usage.Errorf("the receiver %s is %s, so no key could spend its tokens: use the account that posnet key list shows",
			a.account, meaning)
	}
	return nil
}

// identifyHash returns what a hash stands for. After a failed lookup, it is unknown.
func identifyHash(ctx context.Context, c *endpoint.Connection, hash types.Hash) (meaning string, isKnown bool) {
	if hash == c.Node.NetworkID {
		return "the id of the network", true
	}

	ctx, cancel := context.WithTimeout(ctx, endpoint.RequestTimeout)
	defer cancel()

	if _, err := c.Record(ctx, hash); err == nil {
		return "the id of a record", true
	}
	if _, err := findBlock(ctx, c, hash.String()); err == nil {
		return "the hash of a block", true
	}
	return "", false
}
