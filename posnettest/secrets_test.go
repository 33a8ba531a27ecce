package posnettest_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/posnettest"
)

func TestPrintedValuesHidePrivateKey(t *testing.T) {
	key := types.GenerateKey()
	seed := key.Seed()
	values := []any{
		key, &key, posnettest.Account{Key: key}, client.NewAccount(key, types.Hash{}, 0), client.SendOptions{Key: &key},
		struct{ key types.PrivateKey }{key}, struct{ key *types.PrivateKey }{&key},
	}
	verbs := []string{"%v", "%+v", "%#v", "%s", "%q", "%d", "%x", "%t"}

	for _, value := range values {
		var out strings.Builder
		slog.New(slog.NewTextHandler(&out, nil)).Info("test", "value", value)
		slog.New(slog.NewJSONHandler(&out, nil)).Info("test", "value", value)
		for _, verb := range verbs {
			fmt.Fprintf(&out, verb, value)
		}

		for _, verb := range verbs {
			if strings.Contains(out.String(), fmt.Sprintf(verb, seed)) {
				t.Errorf("%T shows the seed in the format %s", value, verb)
			}
		}
	}
}
