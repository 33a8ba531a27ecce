package wallet

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

// The first test vector of RFC 8032.
const (
	testSecret  = "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60"
	testAccount = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
)

func testPEM() string {
	key, _ := parseHex(testSecret)
	seed := key.Seed()
	der, _ := x509.MarshalPKCS8PrivateKey(ed25519.NewKeyFromSeed(seed[:]))

	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}

var secretForms = []string{
	testSecret,
	"0X" + strings.ToUpper(testSecret),
	"\ufeff\"" + testSecret + "\" \r\n",
	"\xff\xfe" + strings.Join(strings.Split(testSecret, ""), "\x00") + "\x00",
	testSecret[:60] + "\n" + testSecret[60:],
	testSecret + testAccount,
	`{"name": "mine", "secret": "` + testSecret + `"}`,
	testPEM(),
	strings.ReplaceAll(testPEM(), "\n", "\r\n  "),
}

func TestParseSecret(t *testing.T) {
	for _, text := range secretForms {
		if key, err := parseSecret([]byte(text)); err != nil || key.Public().String() != testAccount {
			t.Errorf("%q: got %v, %v", text, key, err)
		}
	}

	for text, want := range map[string]string{
		"":                                   "got 0 characters",
		testSecret[:63]:                      "got 63 characters",
		testSecret[:63] + "g":                "other than hex",
		testSecret + "\n" + testSecret:       "use one key",
		testPEM() + testPEM():                "exactly one",
		testPEM()[:70]:                       "exactly one",
		`{"account": "` + testAccount + `"}`: `the field "secret"`,
		testSecret + strings.Repeat(" ", maxSecretBytes):             "more than",
		"-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----": `"PUBLIC KEY" is not supported`,
	} {
		_, err := parseSecret([]byte(text))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), testSecret[:8]) {
			t.Errorf("%.80q: got %v, want %q", text, err, want)
		}
	}
}

func FuzzParseSecret(f *testing.F) {
	for _, text := range secretForms {
		f.Add([]byte(text))
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		key, err := parseSecret(data)
		fuzzcheck.CheckError(t, err)
		if err == nil && key.Public().Check() != nil {
			t.Errorf("%q is accepted as an invalid key", data)
		}
	})
}
