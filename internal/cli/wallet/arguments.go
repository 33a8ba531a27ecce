package wallet

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/types"
)

// cleanName returns a name as it is stored. Valid names have no capitals.
func cleanName(text string) string { return strings.ToLower(usage.Clean(text)) }

// keyName is like cleanName, and replaces the account of a dev key or a stored key with its name.
func keyName(text string) string {
	if account, err := parseAccount(text); err == nil {
		if name, isKnown := keyNames()[account]; isKnown {
			return name
		}
	}
	return cleanName(text)
}

// FindKey returns a dev key or a stored key, by its name or its account.
func FindKey(text string) (types.PrivateKey, error) { return loadKey(keyName(text)) }

func loadKey(name string) (types.PrivateKey, error) {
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

var (
	// groupedAmount matches thousands separators that cannot be a decimal mark.
	groupedAmount = regexp.MustCompile(`^[1-9]\d{0,2}(([_'’\p{Zs}]\d{3})+|(,\d{3}){2,}|(\.\d{3}){2,})$`)
	// ambiguousAmount matches a number with either a thousands separator or a decimal mark.
	ambiguousAmount = regexp.MustCompile(`^[1-9]\d{0,2}[,.]\d{3}$`)
	// decimalNumber matches a number that may have a fraction or an exponent.
	decimalNumber = regexp.MustCompile(`^-?\d+(\.\d*)?([eE][-+]?\d+)?$`)
	nonDigit      = regexp.MustCompile(`\D`)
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
	if digits != "" && !decimalNumber.MatchString(text) {
		return 0, usage.Errorf("AMOUNT is %.40q: write the number of tokens in decimal digits, without a unit", text)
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
