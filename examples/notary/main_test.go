package main

import (
	"encoding/hex"
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/posnettest"
)

// TestMain builds the posnet program of this repository. Your own tests do not need it.
func TestMain(m *testing.M) { programtest.Main(m) }

func TestNotary(t *testing.T) {
	network := posnettest.Start(t)
	urls := network.URLs
	id := network.Client.ID().String()

	t.Chdir(t.TempDir())
	os.WriteFile("original", []byte("pay 5"), 0o600)
	os.WriteFile("changed", []byte("pay 6"), 0o600)

	if _, err := stamp(t.Context(), urls, "original"); err != nil {
		t.Fatal(err)
	}
	if _, err := stamp(t.Context(), urls, "original"); err == nil {
		t.Error("the earlier proof was overwritten")
	}

	for _, validator := range network.Validators {
		network.Stop(validator)
	}
	if result, err := check("original", id); err != nil || !strings.HasPrefix(result, "original existed at ") {
		t.Fatalf("got %q, %v", result, err)
	}

	text, _ := os.ReadFile("original" + proofSuffix)
	proof := string(text)
	original, _ := fingerprint("original")
	changed, _ := fingerprint("changed")
	forged := strings.Replace(proof, hex.EncodeToString(original), hex.EncodeToString(changed), 1)

	for name, test := range map[string]struct{ file, proof, network, want string }{
		"changed document": {"changed", proof, id, "differs"},
		"forged hash":      {"changed", forged, id, "invalid proof"},
		"empty proof":      {"original", "{}", id, "invalid proof"},
		"other network":    {"original", proof, strings.Repeat("1", 64), "is of network"},
		"no network":       {"original", proof, "", "is of network"},
	} {
		os.WriteFile(test.file+proofSuffix, []byte(test.proof), 0o600)

		if _, err := check(test.file, test.network); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want %q", name, err, test.want)
		}
	}
}
