package localnet

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/testkits/await"
)

func awaitPprofStatus(t *testing.T, n *supervisor.Supervisor, want int) {
	t.Helper()

	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	await.NoError(t, "the status of /debug/pprof/", func() error {
		response, err := client.Get("http://" + n.State().Nodes[0].Metrics + "/debug/pprof/")
		if err != nil {
			return err
		}
		defer response.Body.Close()

		if response.StatusCode != want {
			return fmt.Errorf("status %d, want %d", response.StatusCode, want)
		}
		return nil
	})
}

func TestPprofOptionLastsOneRun(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	const validators = "[{name: a, stake: 1}]"
	o := testRunOptions(t, t.TempDir(), testManifest(t, validators, ""), 0).Options
	o.Pprof = true
	n, err := supervisor.Start(o)
	must(err)
	defer n.Close()
	awaitPprofStatus(t, n, http.StatusOK)

	must(n.Reset(supervisor.NewChain{}))
	awaitPprofStatus(t, n, http.StatusOK)

	must(n.Apply(&testManifest(t, validators, "  pprof: false\n  logLevel: warn\n").Spec))
	must(n.Stop("a"))
	must(n.Start("a"))
	awaitPprofStatus(t, n, http.StatusOK)

	id := n.State().ID
	must(n.Close())
	files, err := filepath.Glob(filepath.Join(n.Dir.Path(), "manifest.*"))
	must(err)
	if len(files) != 1 {
		t.Fatalf("stored manifests: %v", files)
	}
	if stored, err := os.ReadFile(files[0]); err != nil || strings.Contains(string(stored), "pprof") {
		t.Errorf("stored manifest: %v\n%s", err, stored)
	}

	// In the next run, only the manifest decides.
	o.Pprof = false
	n, err = supervisor.Start(o)
	must(err)
	defer n.Close()
	awaitPprofStatus(t, n, http.StatusNotFound)

	must(n.Apply(&testManifest(t, validators, "  pprof: true\n").Spec))
	awaitPprofStatus(t, n, http.StatusOK)
	if got := n.State().ID; got != id {
		t.Errorf("the network id changed from %v to %v", id, got)
	}
}
