package client_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest/topology"
)

func TestDevKeysAreThoseOfGenesis(t *testing.T) {
	for i := -1; i <= topology.MaxDevAccounts; i++ {
		name := fmt.Sprint("dev", i)
		want, exists := topology.DevKeyByName(name)

		if got, err := client.DevKey(name); (err == nil) != exists || got.Public() != want.Public() {
			t.Errorf("%s: got %v, %v; want %v", name, got, err, want)
		}
	}
}

func TestInvalidAccountNames(t *testing.T) {
	for _, text := range []string{"", "dev", "dev01", "dev0\n", "label:", "tea", "cafe" + strings.Repeat("0", 60)} {
		if account, err := client.ParseAccount(text); err == nil {
			t.Errorf("%q is the account %s", text, account)
		}
	}
}

func FuzzAccountNames(f *testing.F) {
	for _, text := range []string{"tea", "cafe", "beef", "茶", "\xff", "dev7", "label:x"} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		derived := client.AccountOf(text)
		if derived.Check() != nil || derived == client.AccountOf(text+" ") {
			t.Errorf("the label has the account %s", derived)
		}
		if parsed, err := client.ParseAccount("label:" + text); text != "" && parsed != derived {
			t.Errorf("got %s, %v; want %s", parsed, err, derived)
		}
		if parsed, err := client.ParseAccount(text); err == nil && (parsed.Check() != nil || parsed == derived) {
			t.Errorf("the text is the account %s", parsed)
		}
	})
}
