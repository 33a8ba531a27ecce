package control

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/internal/basics/shell"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

// fakeNetwork records the requests.
type fakeNetwork struct{ requests []string }

func (f *fakeNetwork) Stop(name string) error {
	f.requests = append(f.requests, "stop "+name)
	if name == "eve" {
		return errors.New("no such validator")
	}
	return nil
}

func (f *fakeNetwork) Start(name string) error {
	f.requests = append(f.requests, "start "+name)
	return nil
}

func (f *fakeNetwork) Reset(file string) error {
	f.requests = append(f.requests, "reset"+file)
	return nil
}

func serve(t *testing.T, dir, name string) (*fakeNetwork, func() error) {
	t.Helper()
	d, err := state.Open(dir, name)
	if err != nil {
		t.Fatal(err)
	}
	f := &fakeNetwork{}
	stop, err := Serve(t.Context(), d, f)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close() })
	return f, stop
}

func TestControl(t *testing.T) {
	dir := t.TempDir()
	alpha, stop := serve(t, dir, "alpha")
	c, err := Find(t.Context(), dir, "")
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(c.Stop("bob"), c.Start("bob"), c.Reset(""), c.Reset(" a&b"))
	if got := strings.Join(alpha.requests, ", "); err != nil || got != "stop bob, start bob, reset, reset a&b" {
		t.Errorf("requests %q, error %v", got, err)
	}
	if err := c.Stop("eve"); err == nil || err.Error() != "no such validator" {
		t.Errorf("error %v", err)
	}

	_, stopSecond := serve(t, dir, "beta")
	findError(t, dir, "", "several networks are running in "+dir+": name one of alpha, beta, by adding --network NETWORK")
	findError(t, dir, "gamma", "network gamma is not running in "+dir+": running networks are alpha, beta")
	if c, err := Find(t.Context(), dir, "beta"); err != nil || c.Name != "beta" {
		t.Errorf("client %+v, error %v", c, err)
	}
	file := filepath.Join(dir, "alpha", state.ControlFile)
	text, err := os.ReadFile(file)
	if err := errors.Join(err, stop(), stopSecond(), os.WriteFile(file, text, 0o600)); err != nil { // alpha leaves its file, like a killed process
		t.Fatal(err)
	}
	findError(t, dir, "", "network alpha has a process, but does not respond: it may be busy or suspended: try again, or continue it with fg")

	if err := os.Remove(filepath.Join(dir, "alpha", "network.lock")); err != nil { // a killed process has no lock
		t.Fatal(err)
	}
	for _, empty := range []string{dir, dir + "/none"} {
		advice := "start one with posnet up --dir " + shell.Words(empty) + ", or set --dir"
		findError(t, empty, "", "no network is running in "+empty+": "+advice)
	}
}

func findError(t *testing.T, dir, name, want string) {
	t.Helper()
	if _, err := Find(t.Context(), dir, name); err == nil || err.Error() != want {
		t.Errorf("error %v, want %s", err, want)
	}
}
