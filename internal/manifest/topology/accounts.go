package topology

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// MaxDevAccounts is the largest value of spec.ledger.devAccounts.count.
const MaxDevAccounts = 100

// DevKey returns the key of dev0, dev1 and so on. These keys are public and never change: their seed
// is the SHA-256 hash of "posnet/dev/0".
func DevKey(i int) types.PrivateKey {
	return types.NewPrivateKey(types.SumHash([]byte("posnet/dev/" + strconv.Itoa(i))))
}

// DevKeyByName returns the key of a name such as dev0. It reports whether the name is valid.
func DevKeyByName(name string) (key types.PrivateKey, ok bool) {
	digits, _ := strings.CutPrefix(name, "dev")
	i, err := strconv.Atoi(digits)
	if err != nil || i < 0 || i >= MaxDevAccounts || name != devName(i) {
		return types.PrivateKey{}, false
	}
	return DevKey(i), true
}

func devName(i int) string { return "dev" + strconv.Itoa(i) }

func devAccount(i int) types.Account { return types.KeyedAccount(DevKey(i).Public()) }

// replacedSnapshot precedes the name of the spec's snapshot in a genesis that was restored from another one.
const replacedSnapshot = "instead of "

// isRestored reports whether a snapshot has replaced all accounts of the spec.
func isRestored(origin *genesis.Origin) bool {
	return origin.Snapshot == "" || strings.HasPrefix(origin.Snapshot, replacedSnapshot)
}

func initialAccounts(in Input) ([]genesis.Account, error) {
	isOpen := func(a genesis.Account) bool { return a.Account.Kind == types.Open }
	if in.Snapshot != nil && !in.Spec.Ledger.OpenAccounts && slices.ContainsFunc(in.Snapshot.Accounts, isOpen) {
		return nil, errors.New("the snapshot has open accounts: set spec.ledger.openAccounts to true")
	}

	if in.Snapshot == nil || !in.Restore {
		return Accounts(in.Name, in.Spec, in.Snapshot)
	}

	_, err := Accounts(in.Name, in.Spec, nil) // the next start of the network needs a valid spec
	return slices.Clone(in.Snapshot.Accounts), err
}

// Accounts returns the initial accounts of a network: those of the snapshot, which may be nil, and of
// the spec. A dev account that the snapshot contains keeps its balance, and so do all accounts if the
// network returns to a snapshot of its own. This includes the open accounts that the snapshot lacks:
// they have no nonce, so the ledger forgets them when they are empty. The error is a *field.Error.
func Accounts(network string, spec *v1alpha1.PosNetworkSpec, snapshot *genesis.Snapshot) ([]genesis.Account, error) {
	return mergeAccounts(network, spec, snapshot, true)
}

func mergeAccounts(
	network string, spec *v1alpha1.PosNetworkSpec, snapshot *genesis.Snapshot, checkKeys bool,
) ([]genesis.Account, error) {
	var out []genesis.Account
	saved, dev := map[types.Account]bool{}, map[types.Account]bool{}
	if snapshot != nil {
		out = slices.Clone(snapshot.Accounts)
		for _, a := range out {
			saved[a.Account] = true
		}
	}
	if d := spec.Ledger.DevAccounts; d != nil {
		for i := range min(int(d.Count), MaxDevAccounts) {
			account := devAccount(i)
			dev[account] = true
			if !saved[account] {
				out = append(out, genesis.Account{Account: account, Balance: uint64(d.Balance)})
			}
		}
	}
	for i, a := range spec.Ledger.Accounts {
		account, err := types.ParseAccount(a.Account)
		if err == nil && checkKeys {
			err = account.Check()
		}
		switch {
		case err != nil:
		case dev[account]:
			err = fmt.Errorf("%s is the account %s of devAccounts: remove it from accounts", account, devAccountName(account))
		case snapshot != nil && snapshot.Name == network && (saved[account] || account.Kind == types.Open):
			continue
		case saved[account]:
			err = fmt.Errorf("%s is in the snapshot %s already: remove it from accounts", account, spec.Ledger.Snapshot)
		}
		if err != nil {
			path := field.NewPath("spec", "ledger", "accounts").Index(i).Child("account")
			return nil, field.Invalid(path, field.OmitValueType{}, err.Error())
		}
		out = append(out, genesis.Account{Account: account, Balance: uint64(a.Balance)})
	}
	return out, nil
}

// devAccountName returns the name of a dev account, and "" for other accounts.
func devAccountName(a types.Account) string {
	for i := range MaxDevAccounts {
		if devAccount(i) == a {
			return devName(i)
		}
	}
	return ""
}

// balanceField returns the field of the manifest that sets the initial balance of an account.
func balanceField(a types.Account) string {
	if name := devAccountName(a); name != "" {
		return fmt.Sprintf("spec.ledger.devAccounts (balance of %s)", name)
	}
	return fmt.Sprintf("spec.ledger.accounts (balance of %s)", a)
}
