package types

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/oasisprotocol/curve25519-voi/curve"
	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"

	"github.com/posnet/posnet/node/internal/signaturecache"
)

// PublicKey is an ed25519 public key (RFC 8032). Its text form is 64 hex digits.
type PublicKey [32]byte

// Signature is an ed25519 signature. Its text form is 128 hex digits.
type Signature [64]byte

// PrivateKey is an ed25519 private key, represented by its 32-byte seed (RFC 8032).
type PrivateKey struct {
	_ [0]func() // forbids ==, which would compare addresses

	// fmt does not call String for a key in an unexported field. It then follows one pointer at most, so two hide the secret.
	full **voi.PrivateKey
	pub  PublicKey
}

// NewPrivateKey derives a private key from a 32-byte seed.
func NewPrivateKey(seed [32]byte) PrivateKey {
	full := voi.NewKeyFromSeed(seed[:])
	return PrivateKey{full: new(&full), pub: PublicKey(full[32:])}
}

// GenerateKey returns a random key.
func GenerateKey() PrivateKey {
	var seed [32]byte
	if _, err := rand.Read(seed[:]); err != nil {
		panic("types: cannot generate a random key: " + err.Error())
	}
	return NewPrivateKey(seed)
}

// Public returns the public key.
func (k PrivateKey) Public() PublicKey { return k.pub }

// Seed returns the 32-byte seed, which is the secret itself.
func (k PrivateKey) Seed() [32]byte {
	if k.full == nil {
		return [32]byte{}
	}
	return [32]byte(**k.full)
}

// Sign signs message. The message must start with a domain of this package, so that the
// signature is valid for one purpose only.
func (k PrivateKey) Sign(message []byte) Signature {
	signature := voi.Sign(**k.full, message)
	signaturecache.Add(k.pub, message, signature)
	return Signature(signature)
}

// MarshalText returns the seed as 64 hex digits. Use it for key files only.
func (k PrivateKey) MarshalText() ([]byte, error) {
	seed := k.Seed()
	return hexText(seed[:]), nil
}

// UnmarshalText parses 64 hex digits. Errors never include the input, which is a secret.
func (k *PrivateKey) UnmarshalText(b []byte) error {
	var seed [32]byte
	if _, err := hex.Decode(seed[:], b[:min(len(b), 64)]); err != nil || len(b) != 64 {
		return fmt.Errorf("private key must have 64 hex digits (got %d characters)", len(b))
	}
	*k = NewPrivateKey(seed)
	return nil
}

// String returns the public key only, so that logging a private key does not leak it.
func (k PrivateKey) String() string { return "private key of " + k.pub.String() }

// LogValue is like String. Without it, slog would use MarshalText.
func (k PrivateKey) LogValue() slog.Value { return slog.StringValue(k.String()) }

// GoString is like String.
func (k PrivateKey) GoString() string { return k.String() }

// String returns 64 hex digits.
func (p PublicKey) String() string { return hex.EncodeToString(p[:]) }

// Short returns the first eight hex digits, for logs and terminals.
func (p PublicKey) Short() string { return hex.EncodeToString(p[:4]) }

// IsZero reports whether p is unset.
func (p PublicKey) IsZero() bool { return p == PublicKey{} }

// ErrPublicKey means that a public key is invalid: nobody can sign with it, or anyone can
// forge its signatures.
var ErrPublicKey = errors.New("not a valid ed25519 public key: it must be the canonical encoding of a curve point that is not of small order")

// validKeyCache caches keys that passed Check, indexed by their first bytes. It takes
// 0.6 MB. A record is checked on arrival and again in its block, usually less than 16,000
// records later.
var validKeyCache [1 << 14]atomic.Pointer[PublicKey]

// Check returns ErrPublicKey unless p is a valid public key. An uncached check takes
// 6 µs. It is not needed for keys with a verified signature.
func (p PublicKey) Check() error {
	cached := &validKeyCache[int(binary.LittleEndian.Uint16(p[:]))%len(validKeyCache)]
	if key := cached.Load(); key != nil && *key == p {
		return nil
	}
	if err := p.check(); err != nil {
		return err
	}
	valid := p // a cache hit then allocates nothing
	cached.Store(&valid)
	return nil
}

func (p PublicKey) check() error {
	var point curve.EdwardsPoint
	encoded := curve.CompressedEdwardsY(p)
	if !encoded.IsCanonicalVartime() {
		return ErrPublicKey
	}
	if _, err := point.SetCompressedY(&encoded); err != nil || point.IsSmallOrder() {
		return ErrPublicKey
	}
	return nil
}

// MarshalText implements encoding.TextMarshaler.
func (p PublicKey) MarshalText() ([]byte, error) { return hexText(p[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (p *PublicKey) UnmarshalText(b []byte) error { return unhexText(p[:], b, "public key") }

// String returns 128 hex digits.
func (s Signature) String() string { return hex.EncodeToString(s[:]) }

// IsZero reports whether s is unset.
func (s Signature) IsZero() bool { return s == Signature{} }

// MarshalText implements encoding.TextMarshaler.
func (s Signature) MarshalText() ([]byte, error) { return hexText(s[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *Signature) UnmarshalText(b []byte) error { return unhexText(s[:], b, "signature") }
