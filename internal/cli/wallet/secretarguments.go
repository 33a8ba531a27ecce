package wallet

import (
	"crypto/ed25519"
	"encoding/hex"
	"regexp"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/types"
)

// secretDigits matches a secret, and likewise an account, a hash or an id.
var secretDigits = regexp.MustCompile(`[0-9a-f]{64}`)

// RefuseSecrets returns an error if a command line contains the secret of a stored key or of a dev account.
//
// Half of all secrets are valid accounts, so a transfer to one would publish it in a block. A query would send it to the node, and
// an error would quote it. No command takes a secret as an argument, so the check covers all arguments, before any is parsed.
func RefuseSecrets(args []string) error {
	if name, account, isFound := findSecret(args...); isFound {
		return usage.Errorf("an argument contains the secret of the key %s: use the name %[1]s, or its account %s", name, account)
	}
	return nil
}

// findSecret returns a key whose secret is in one of the texts.
func findSecret(texts ...string) (name string, account types.Account, isFound bool) {
	var accounts []types.Account // which the digits would have as a secret
	for _, text := range texts {
		for _, digits := range secretDigits.FindAllString(usage.CleanHex(text), -1) {
			seed, _ := hex.DecodeString(digits) // the pattern admits only valid ones
			key := types.NewPrivateKey([ed25519.SeedSize]byte(seed))
			accounts = append(accounts, types.KeyedAccount(key.Public()))
		}
	}
	if len(accounts) == 0 {
		return "", account, false
	}

	names := keyNames()
	for _, account := range accounts {
		if name, isKnown := names[account]; isKnown {
			return name, account, true
		}
	}
	return "", account, false
}
