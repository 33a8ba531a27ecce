package admin

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/internal/localnet/state"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

func openDir(t *testing.T, dir string) *state.NetworkDir {
	t.Helper()
	d, err := state.Open(dir, "alpha")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close() })

	return d
}

// serve runs a network's server until the test ends. Without h.Info, the network has only a name and a directory.
func serve(t *testing.T, d *state.NetworkDir, h Handlers) {
	t.Helper()
	if h.Info == nil {
		h.Info = func() Info { return Info{Name: filepath.Base(d.Path()), Dir: d.Path()} }
	}

	stop, err := Serve(t.Context(), d, h)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stop() })
}

func TestRunning(t *testing.T) {
	dir := t.TempDir()
	d := openDir(t, dir)
	want := Info{Name: "alpha", Dir: d.Path(), Nodes: []Node{{Name: "a", URL: "ws://127.0.0.1:1/ws", Running: true}}}
	serve(t, d, Handlers{Info: func() Info { return want }})

	running, err := Running(t.Context(), dir)
	if err != nil || len(running) != 1 || !reflect.DeepEqual(running[0].Info, want) {
		t.Fatalf("networks %+v, error %v", running, err)
	}

	copied := t.TempDir()
	if err := openDir(t, copied).WriteSecret(state.ControlFile, running[0].endpoint); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(copied+"/notes.txt", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if running, err := Running(t.Context(), copied); err != nil || len(running) > 0 {
		t.Errorf("a copy of the directory has networks %+v, error %v", running, err)
	}
}

// TestRunningIgnoresOtherServers checks the file of a killed process whose port another program uses, and
// addresses that are not loopback addresses.
func TestRunningIgnoresOtherServers(t *testing.T) {
	var requests atomic.Int32
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	defer other.Close()

	dir := t.TempDir()
	d := openDir(t, dir)
	port := strings.TrimPrefix(other.URL, "http://127.0.0.1")
	addresses := []string{"127.0.0.1" + port, "0.0.0.0" + port, "127.0.0.1" + port + "/path?", "localhost" + port}
	for _, address := range addresses {
		if err := d.WriteSecret(state.ControlFile, endpoint{Address: address, Token: "secret"}); err != nil {
			t.Fatal(err)
		}
		if running, err := Running(t.Context(), dir); err != nil || len(running) > 0 {
			t.Errorf("%s: networks %+v, error %v", address, running, err)
		}
	}

	if requests.Load() != 1 {
		t.Errorf("the token was sent to %d addresses, want one", requests.Load())
	}
}

// TestTokenIsRequired checks that web pages cannot change the network.
func TestTokenIsRequired(t *testing.T) {
	dir := t.TempDir()
	serve(t, openDir(t, dir), Handlers{Reset: func(string) error { return nil }})
	n, err := Find(t.Context(), dir, "alpha")
	if err != nil {
		t.Fatal(err)
	}

	response, err := http.Post("http://"+n.endpoint.Address+"/reset", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	if response.StatusCode != http.StatusUnauthorized {
		t.Errorf("status %s without a token", response.Status)
	}

	n.endpoint.Token = "other"
	if err := n.Reset(t.Context(), ""); err == nil {
		t.Error("another token is accepted")
	}
}
