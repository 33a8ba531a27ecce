package wallet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// accountHelp is a paragraph of the help of each command that takes an account.
const accountHelp = `ACCOUNT can be:
  - a development account, from dev0 to dev99
  - the name of one of your keys, as "posnet key list" shows it
  - the name of a validator, such as alice
  - a label, such as label:shop, which can receive tokens but never spend them
  - an ed25519 public key, as 64 hex digits
  - a UUID, if the network has open accounts, which need no signatures`

// accountArgument is an account, or a name that only the network can resolve. The zero value is no account.
type accountArgument struct {
	account   types.Account
	validator string

	keyName string // of the key that has the account, if the user has named one
}

// parseAccountArgument needs no node. Keys come before validators, so that a node cannot redirect their names.
func parseAccountArgument(text string) (accountArgument, error) {
	if label, ok := strings.CutPrefix(text, "label:"); ok && label != "" {
		return accountArgument{account: client.AccountOf(label)}, nil // not cleaned: programs must derive the same
	}
	if account, err := parseAccount(text); err == nil {
		if err := account.Check(); err != nil {
			return accountArgument{}, usage.Invalid(err)
		}
		return accountArgument{account: account}, nil
	}
	if strings.Contains(text, "…") || strings.Contains(text, "...") {
		return accountArgument{}, shortenedAccountError(text)
	}

	key, err := FindKey(text)
	switch name := cleanName(text); {
	case err == nil:
		return accountArgument{account: types.KeyedAccount(key.Public()), keyName: name}, nil
	case !errors.Is(err, fs.ErrNotExist):
		return accountArgument{}, err
	case types.CheckName(name) == nil:
		return accountArgument{validator: name}, nil
	}

	return accountArgument{}, noAccountError(text)
}

func shortenedAccountError(text string) error {
	return usage.Errorf("%.80q is a shortened account: use all of its digits, which posnet history and posnet block print with -o json", text)
}

func noAccountError(text string) error {
	if _, isShortened := usage.ShortenedHex(text); isShortened {
		return shortenedAccountError(text)
	}

	return usage.Errorf("%.80q is not an account: use dev0 to dev99, a name of posnet key list, "+
		"the name of a validator, label:TEXT, or 64 hex digits", text)
}

// resolve returns the account. Only the name of a validator causes a request.
func (a accountArgument) resolve(ctx context.Context, c *endpoint.Connection) (types.Account, error) {
	if a.validator == "" {
		return a.account, nil
	}

	ctx, cancel := context.WithTimeout(ctx, endpoint.RequestTimeout)
	defer cancel()

	validators, err := fetchValidators(ctx, c)
	if err != nil {
		return types.Account{}, fmt.Errorf("find the validator %s: %w", a.validator, err)
	}

	i := slices.IndexFunc(validators, func(v namedAccount) bool { return v.name == a.validator })
	if i < 0 {
		return types.Account{}, noAccountError(a.validator)
	}
	return validators[i].account, nil
}

// faucetName is the sender of minted tokens in tables.
const faucetName = "GENESIS"

// resolveForQuery also knows the names of the faucet and of former validators. A payment must not use them, because no
// key may be left to spend it.
func (a accountArgument) resolveForQuery(ctx context.Context, c *endpoint.Connection) (types.Account, error) {
	account, err := a.resolve(ctx, c)
	if usage.ExitCode(err) == usage.ExitUsage {
		if former, found := findFormerValidator(ctx, c, a.validator); found {
			return former, nil
		}
		if strings.EqualFold(a.validator, faucetName) {
			return types.Genesis, nil
		}
	}

	return account, err
}

type namedAccount struct {
	name    string
	account types.Account
}

// fetchValidators returns the accounts of the validators. If a name has had several keys, the current one is first.
func fetchValidators(ctx context.Context, c *endpoint.Connection) ([]namedAccount, error) {
	var current, removed []namedAccount

	if !c.Node.Params.Staking.Enabled() {
		set, err := c.Validators(ctx, 0)
		for _, v := range set.Validators {
			if named := (namedAccount{v.Name, types.KeyedAccount(v.Key)}); v.Stake == 0 {
				removed = append(removed, named)
			} else {
				current = append(current, named)
			}
		}
		return append(current, removed...), err
	}

	staking, err := c.Staking(ctx)
	for _, v := range staking.Validators {
		if named := (namedAccount{v.Name, types.KeyedAccount(v.Key)}); v.State == message.ValidatorRemoved {
			removed = append(removed, named)
		} else {
			current = append(current, named)
		}
	}

	return append(current, removed...), err
}

// accountNames has the names that a table shows instead of accounts.
type accountNames map[types.Account]string

// knownNames names validators, dev accounts and stored keys. After an error, an account is shown by its digits.
func knownNames(ctx context.Context, c *endpoint.Connection) accountNames {
	names := accountNames{types.Genesis: faucetName}

	validators, _ := fetchValidators(ctx, c)
	for _, v := range validators {
		names[v.account] = printable.Line(v.name, types.MaxNameBytes)
	}

	maps.Copy(names, keyNames())

	return names
}

// keyNames names the dev accounts and the stored keys that can be read.
func keyNames() accountNames {
	names := accountNames{}

	keys := devNames(topology.MaxDevAccounts)
	if store, err := openKeyStore(); err == nil {
		stored, _ := store.list()
		keys = append(keys, stored...)
	}
	for _, name := range keys {
		if key, err := loadKey(name); err == nil {
			names[types.KeyedAccount(key.Public())] = name
		}
	}

	return names
}

// addFormerValidators takes missing names from stake records.
func (n accountNames) addFormerValidators(records []message.CommittedRecord) {
	for _, r := range records {
		if account := types.KeyedAccount(r.Record.Validator); r.Record.Type == types.StakeChange && n[account] == "" {
			n[account] = formatWord(r.Record.Name)
		}
	}
}

// shortAccountDigits is the length of an account without a name in a table.
const shortAccountDigits = 8

func (n accountNames) of(account types.Account) string {
	return cmp.Or(n[account], printable.Truncate(account.String(), shortAccountDigits), "-")
}
