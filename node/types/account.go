package types

import (
	"encoding/hex"
	"fmt"
	"uuid"
)

// AccountKind distinguishes keyed from open accounts.
type AccountKind uint8

// The account kinds. The zero value means "no account".
const (
	NoAccount AccountKind = iota
	Keyed
	Open
)

// Account holds tokens. It is an ed25519 public key (keyed) or a UUID from which
// anyone can spend (open). It is comparable.
type Account struct {
	Kind AccountKind
	id   [32]byte
}

// Genesis is the open account 00000000-0000-0000-0000-000000000000. A transfer from it
// mints tokens.
var Genesis = Account{Kind: Open}

// KeyedAccount returns the account of a public key.
func KeyedAccount(key PublicKey) Account { return Account{Kind: Keyed, id: key} }

// OpenAccount returns the account of a UUID, which may be of any package.
func OpenAccount(id [16]byte) Account {
	a := Account{Kind: Open}
	copy(a.id[:], id[:])
	return a
}

// ParseAccount parses 64 hex digits (keyed) or a UUID of 36 characters (open).
func ParseAccount(text string) (Account, error) {
	var a Account
	return a, a.UnmarshalText([]byte(text))
}

// Key returns the public key of a keyed account, and whether a is one.
func (a Account) Key() (PublicKey, bool) { return PublicKey(a.id), a.Kind == Keyed }

// Check returns an ErrPublicKey that names the account if its key is invalid.
func (a Account) Check() error {
	if key, keyed := a.Key(); keyed && key.Check() != nil {
		return fmt.Errorf("%s is %w", a, ErrPublicKey)
	}
	return nil
}

// Bytes returns the id without the kind: 32 bytes for a keyed account, 16 for an open
// one.
func (a Account) Bytes() []byte {
	if a.Kind == Keyed {
		return a.id[:]
	}
	return a.id[:16]
}

// String returns the text form of the account, or "" for no account.
func (a Account) String() string {
	switch a.Kind {
	case Keyed:
		return hex.EncodeToString(a.id[:])
	case Open:
		return uuid.UUID(a.id[:16]).String()
	}
	return ""
}

// MarshalText implements encoding.TextMarshaler.
func (a Account) MarshalText() ([]byte, error) { return []byte(a.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler. See ParseAccount for the format.
func (a *Account) UnmarshalText(text []byte) error {
	switch len(text) {
	case 64:
		var key PublicKey
		if _, err := hex.Decode(key[:], text); err == nil {
			*a = KeyedAccount(key)
			return nil
		}
	case 36:
		if id, err := uuid.Parse(string(text)); err == nil {
			*a = OpenAccount(id)
			return nil
		}
	}
	return fmt.Errorf("%q is not an account: it must be an ed25519 public key (64 hex digits) or a UUID (8-4-4-4-12 hex digits)", truncate(string(text)))
}

func (e *Encoder) account(a Account) {
	e.Uint8(uint8(a.Kind))
	e.Fixed(a.Bytes())
}

func (d *Decoder) account() Account {
	a := Account{Kind: AccountKind(d.Uint8())}
	switch a.Kind {
	case Keyed:
		d.Fixed(a.id[:])
	case Open:
		d.Fixed(a.id[:16])
	default:
		d.fail("account kind %d: it must be 1 (keyed) or 2 (open)", a.Kind)
	}
	return a
}
