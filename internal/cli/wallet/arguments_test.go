package wallet

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/types"
)

// amounts has 0 for those that are refused.
var amounts = map[string]uint64{
	"50\r": 50, "５０": 50, "+5": 5, "1_000": 1000, "1\u202f000": 1000, "1'000": 1000,
	"1,000,000": 1e6, "1.000.000": 1e6,
	"1,000": 0, "1.000": 0, "1,000.000": 0, "1,5": 0, "1 5": 0, "1e3": 0, "0x10": 0, "10²": 0, "-1": 0, "0": 0, "": 0,
}

func TestParseAmount(t *testing.T) {
	for text, want := range amounts {
		if got, err := parseAmount(text); got != want || (err != nil) != (want == 0) {
			t.Errorf("%q: got %d, %v, want %d", text, got, err, want)
		}
	}
}

// An error must not blame what the user has not written.
func TestAmountWithUnit(t *testing.T) {
	for _, unit := range []string{"stake", " tokens", "eth", "E", "k", "%", "€", "个", "uatom.e"} {
		for _, number := range []string{"100", "1_000", "1.5"} {
			if _, err := parseAmount(number + unit); err == nil || !strings.HasSuffix(err.Error(), "without a unit") {
				t.Errorf("%s%s: got %v", number, unit, err)
			}
		}
	}
}

func FuzzParseAmount(f *testing.F) {
	for text := range amounts {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		amount, err := parseAmount(text)
		fuzzcheck.CheckError(t, err)
		if err == nil && (amount == 0 || amount > types.MaxAmount) {
			t.Errorf("%q is accepted as %d", text, amount)
		}
	})
}

func TestParseAccountArgument(t *testing.T) {
	const uuid = "bc70b89d-4521-454c-bebc-6c2456074bf2"
	for text, want := range map[string]string{
		"0x" + strings.ToUpper(testAccount): testAccount,
		`"` + testAccount + "\"\u200b\r":    testAccount,
		"{" + uuid + "}":                    uuid,
		"Dev１":                              topology.DevKey(1).Public().String(),
	} {
		if got, err := parseAccountArgument(text); err != nil || got.account.String() != want {
			t.Errorf("%q: got %s, %v", text, got.account, err)
		}
	}

	if _, err := parseAccountArgument("d75a98…511a"); err == nil || !strings.Contains(err.Error(), "shortened") {
		t.Errorf("got %v", err)
	}
}
