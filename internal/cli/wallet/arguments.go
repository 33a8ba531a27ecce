package wallet

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/types"
)

// accountFormats completes an error about an account.
const accountFormats = "use dev0 to dev99, a name of posnet key list, label:TEXT, or 64 hex digits"

// cleanName returns a name as it is stored. Valid names have no capitals.
func cleanName(text string) string { return strings.ToLower(usage.Clean(text)) }

// FindKey returns the key of a name: a dev account, or a stored key.
func FindKey(name string) (types.PrivateKey, error) {
	name = cleanName(name)
	if key, ok := topology.DevKeyByName(name); ok {
		return key, nil
	}

	store, err := openKeyStore()
	if err != nil {
		return types.PrivateKey{}, err
	}
	return store.load(name)
}

// parseAccount parses a public key or a UUID, which Windows writes in braces.
func parseAccount(text string) (types.Account, error) {
	return types.ParseAccount(strings.Trim(usage.CleanHex(text), "{}"))
}

// findAccount returns the account of an argument: the name of a key, a label, or an account itself.
func findAccount(text string) (types.Account, error) {
	if label, ok := strings.CutPrefix(text, "label:"); ok && label != "" {
		return client.AccountOf(label), nil // not cleaned: programs must derive the same account
	}
	if account, err := parseAccount(text); err == nil {
		if err := account.Check(); err != nil {
			return account, usage.Invalid(err)
		}
		return account, nil
	}
	if strings.Contains(text, "…") || strings.Contains(text, "...") {
		return types.Account{}, usage.Errorf("%.80q is a shortened account: use all of its digits", text)
	}

	key, err := FindKey(text)
	if errors.Is(err, fs.ErrNotExist) {
		return types.Account{}, usage.Errorf("%.80q is not an account: %s", text, accountFormats)
	}
	return types.KeyedAccount(key.Public()), err
}

var (
	// groupedAmount matches thousands separators that cannot be a decimal mark.
	groupedAmount = regexp.MustCompile(`^[1-9]\d{0,2}(([_'’\p{Zs}]\d{3})+|(,\d{3}){2,}|(\.\d{3}){2,})$`)
	// ambiguousAmount matches a number with either a thousands separator or a decimal mark.
	ambiguousAmount = regexp.MustCompile(`^[1-9]\d{0,2}[,.]\d{3}$`)
	nonDigit        = regexp.MustCompile(`\D`)
)

func parseAmount(text string) (uint64, error) {
	text = strings.TrimPrefix(usage.Clean(text), "+")
	digits := nonDigit.ReplaceAllString(text, "")

	if ambiguousAmount.MatchString(text) {
		return 0, usage.Errorf("AMOUNT is %s, which could be a fraction: write an integer such as %s", text, digits)
	}
	if groupedAmount.MatchString(text) {
		text = digits
	}

	amount, err := types.ParseInteger(text, 1)
	if err != nil {
		return 0, usage.Errorf("AMOUNT %w", err)
	}
	return amount, nil
}

// commonDevAccounts is the number of dev accounts that are shown unless the user asks for more. The samples
// fund that many.
const commonDevAccounts = 5

func devNames(count int) []string {
	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprint("dev", i)
	}

	return names
}

// CompleteKeys completes the names of stored keys and dev accounts.
func CompleteKeys(_ *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
	names := devNames(commonDevAccounts)
	if len(prefix) > len("dev") {
		names = devNames(topology.MaxDevAccounts)
	}
	if store, err := openKeyStore(); err == nil {
		stored, _ := store.list() // a completion cannot report errors
		names = append(stored, names...)
	}

	var matches []string
	for _, name := range names {
		if strings.HasPrefix(name, prefix) && checkKeyName(name) == nil {
			matches = append(matches, name)
		}
	}

	return matches, cobra.ShellCompDirectiveNoFileComp
}
