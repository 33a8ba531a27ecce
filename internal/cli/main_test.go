package cli

import (
	"log"
	"os"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

// keyStoreVariables locate the key store on Linux, macOS and Windows.
var keyStoreVariables = []string{"XDG_CONFIG_HOME", "HOME", "AppData"}

// TestMain hides the user's keys, whose names would take precedence over those of validators.
func TestMain(m *testing.M) {
	home, err := os.MkdirTemp("", "posnet-home-")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(home)

	for _, name := range keyStoreVariables {
		os.Setenv(name, home)
	}
	m.Run()
}

// useOwnKeyStore is for a test that stores keys.
func useOwnKeyStore(t *testing.T) {
	for _, name := range keyStoreVariables {
		t.Setenv(name, t.TempDir())
	}
}
