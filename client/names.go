package client

import (
	"encoding/binary"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/posnet/posnet/node/types"
)

const (
	devDomain   = "posnet/dev/"
	labelDomain = "posnet/label/v1"
)

var devName = regexp.MustCompile(`^dev([1-9]?[0-9])$`)

// possibleSecret matches a private key in a wrong argument, such as the content of a key file.
var possibleSecret = regexp.MustCompile(`[0-9a-fA-F]{64}`)

// DevKey returns the key of a dev account, "dev0" to "dev99". These keys are public, and the same on every
// network. spec.ledger.devAccounts gives the accounts tokens.
func DevKey(name string) (types.PrivateKey, error) {
	match := devName.FindStringSubmatch(name)
	if match == nil { // not quoted: it could be a secret
		return types.PrivateKey{}, errors.New("unknown dev account: use dev0 to dev99")
	}

	return types.NewPrivateKey(types.SumHash([]byte(devDomain + match[1]))), nil
}

// AccountOf derives an account from any text. Its private key is unknown, so it can receive tokens but never
// spend them. Labels are compared byte by byte.
func AccountOf(label string) types.Account {
	for counter := uint32(0); ; counter++ { // about half of all hashes are valid keys
		input := binary.BigEndian.AppendUint32([]byte(labelDomain), counter)
		key := types.PublicKey(types.SumHash(append(input, label...)))

		if key.Check() == nil {
			return types.KeyedAccount(key)
		}
	}
}

// ParseAccount parses the name of a dev account, "label:TEXT" (see AccountOf), a public key or a UUID.
func ParseAccount(text string) (types.Account, error) {
	if label, ok := strings.CutPrefix(text, "label:"); ok && label != "" {
		return AccountOf(label), nil
	}
	if key, err := DevKey(text); err == nil {
		return types.KeyedAccount(key.Public()), nil
	}

	account, err := types.ParseAccount(text)
	if err != nil {
		shown := possibleSecret.ReplaceAllString(fmt.Sprintf("%.1000s", text), "...")
		return account, fmt.Errorf("%.80q is not an account: use dev0 to dev99, label:TEXT, 64 hex digits or a UUID", shown)
	}

	return account, account.Check()
}
