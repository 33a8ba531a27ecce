package wallet

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/posnet/posnet/internal/basics/input"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/types"
)

// maxSecretBytes limits a key file. It has room for an RSA key, so that the error can name the cause.
const maxSecretBytes = 16 << 10

// readSecret reads a private key. On a terminal, it asks for the key and does not show it.
func readSecret(ctx context.Context, in io.Reader, prompt io.Writer) (types.PrivateKey, error) {
	read := func() ([]byte, error) { return io.ReadAll(io.LimitReader(in, maxSecretBytes+1)) }
	if file, ok := in.(*os.File); ok {
		fd := int(file.Fd())
		if state, err := term.GetState(fd); err == nil {
			fmt.Fprint(prompt, "secret (64 hex digits): ")
			defer fmt.Fprintln(prompt)
			defer func() { _ = term.Restore(fd, state) }() // after Ctrl-C, the echo is still off
			read = func() ([]byte, error) { return term.ReadPassword(fd) }
		}
	}

	data, err := input.Await(ctx, read)
	switch {
	case errors.Is(err, input.ErrInterrupted):
		return types.PrivateKey{}, errors.New("interrupted: no key was stored")
	case err != nil:
		return types.PrivateKey{}, fmt.Errorf("read the secret: %w", err)
	}
	return parseSecret(data)
}

// parseSecret parses a private key in hex, in PEM, or in the JSON of key export. The error does not quote it.
func parseSecret(data []byte) (types.PrivateKey, error) {
	if len(data) > maxSecretBytes {
		return types.PrivateKey{}, fmt.Errorf("the input has more than %d bytes: it is not a key", maxSecretBytes)
	}

	text := usage.Clean(string(printable.ToUTF8(data)))
	if strings.Contains(text, pemPrefix) {
		return parsePEM(text)
	}
	if strings.HasPrefix(text, "{") {
		var exported keyInfo
		if json.Unmarshal([]byte(text), &exported) != nil || exported.Secret == "" {
			return types.PrivateKey{}, errors.New(`a key in JSON must be a valid object with the field "secret"`)
		}
		text = exported.Secret
	}

	return parseHex(strings.Join(strings.Fields(usage.CleanHex(text)), ""))
}

func parseHex(text string) (types.PrivateKey, error) {
	var key types.PrivateKey

	raw, err := hex.DecodeString(text)
	if errors.As(err, new(hex.InvalidByteError)) {
		return key, errors.New("private key has characters other than hex digits: it must be 64 hex digits or PEM")
	}
	if err != nil || len(raw) != ed25519.PrivateKeySize {
		err := key.UnmarshalText([]byte(text))
		return key, err
	}

	// Go and libsodium append the public key.
	if !bytes.Equal(ed25519.NewKeyFromSeed(raw[:ed25519.SeedSize]), raw) {
		return key, errors.New("private key has 128 hex digits, but the last 64 are not its public key: use one key")
	}
	return types.NewPrivateKey([ed25519.SeedSize]byte(raw)), nil
}

const pemPrefix = "-----BEGIN"

func parsePEM(text string) (types.PrivateKey, error) {
	const want = "it must be an unencrypted ed25519 key in PKCS #8, as from openssl genpkey -algorithm ed25519"

	// Package pem accepts neither indentation nor a carriage return as the end of a line.
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\r' || r == '\n' })
	for i, line := range lines {
		lines[i] = usage.Clean(line)
	}

	block, _ := pem.Decode([]byte(strings.Join(lines, "\n")))
	if block == nil || strings.Count(text, pemPrefix) > 1 {
		return types.PrivateKey{}, errors.New("the input must have exactly one complete PEM block")
	}

	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	key, isEd25519 := parsed.(ed25519.PrivateKey)
	if err != nil || !isEd25519 {
		return types.PrivateKey{}, fmt.Errorf("the PEM block %.24q is not supported: %s", block.Type, want)
	}

	return types.NewPrivateKey([ed25519.SeedSize]byte(key.Seed())), nil
}
