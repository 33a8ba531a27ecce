package admin

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/state"
)

func checkFindError(t *testing.T, dir, name, want string) {
	t.Helper()

	if _, err := Find(t.Context(), dir, name); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("network %q: got the error %v, want %q", name, err, want)
	}
}

func TestFindAmongSeveralNetworks(t *testing.T) {
	dir := t.TempDir()
	beta, err := state.Open(dir, "beta")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { beta.Close() })

	serve(t, openDir(t, dir), Handlers{})
	serve(t, beta, Handlers{})

	checkFindError(t, dir, "", "name one of alpha, beta")
	checkFindError(t, dir, "gamma", "running networks are alpha, beta")
	if n, err := Find(t.Context(), dir, "beta"); err != nil || n.Name != "beta" {
		t.Errorf("got the network %+v, error %v", n, err)
	}
}

// The lock tells a process that does not respond from a killed one, which also leaves its endpoint behind.
func TestFindWithoutResponse(t *testing.T) {
	dir := t.TempDir()
	d, err := state.Open(dir, "alpha")
	if err != nil {
		t.Fatal(err)
	}
	stop, err := Serve(t.Context(), d, Handlers{})
	if err != nil {
		t.Fatal(err)
	}

	file := filepath.Join(d.Path(), state.ControlFile)
	text, err := os.ReadFile(file)
	if err := errors.Join(err, stop(), os.WriteFile(file, text, 0o600)); err != nil {
		t.Fatal(err)
	}
	checkFindError(t, dir, "", SilentError("alpha").Error())

	d.Close()
	for _, empty := range []string{dir, filepath.Join(dir, "none")} {
		checkFindError(t, empty, "", StartAdvice(empty))
	}
}
