package local_test

import (
	"bufio"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/programtest"
)

const (
	upOnFreePorts = "up --api-port=0 --p2p-port=0 --metrics-port=0 "

	smallNetworkMiB = 64
	smallNetwork    = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: small}
spec:
  validators: [{name: alice, stake: 1}]
  storage: {size: 64Mi}
  builder: {when: "pool.size >= 1"}
`
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestUpDoesNotCallAFullNetworkReady(t *testing.T) {
	posnet := newFullNetwork(t)

	t.Run("with a command", func(t *testing.T) {
		r := posnet.Run(t.Context(), strings.Fields(upOnFreePorts+"-- "+posnet.Path+" version")...)
		expectLackOfSpace(t, r, usage.ExitFailed)

		if r.Stdout != "" {
			t.Errorf("the command has run: %s", r.Stdout)
		}
	})

	t.Run("tethered", func(t *testing.T) {
		r := runTethered(t, posnet)
		expectLackOfSpace(t, r, usage.ExitFailed)

		if r.Stdout != "" {
			t.Errorf("the owner has received the network: %s", r.Stdout)
		}
	})

	t.Run("detached", func(t *testing.T) {
		posnet.DownAtCleanup(t)
		expectLackOfSpace(t, posnet.Run(t.Context(), strings.Fields(upOnFreePorts+"--detach")...), usage.ExitUnknown)

		posnet.MustRun(t, "checkpoint", "save", "full")
		expectLackOfSpace(t, posnet.Run(t.Context(), "revert", "full"), usage.ExitUnknown)

		posnet.MustRun(t, "stop", "alice")
		expectLackOfSpace(t, posnet.Run(t.Context(), "start", "alice"), usage.ExitUnknown)

		// The network keeps running for the remedy.
		posnet.MustRun(t, "set", "storage: {size: 1Gi}")
		posnet.MustRun(t, "status")
	})
}

func expectLackOfSpace(t *testing.T, r programtest.Result, code int) {
	t.Helper()

	_, message, _ := strings.Cut(r.Stderr, "Error:") // an earlier warning of the node names the field, too
	if r.ExitCode != code || !strings.Contains(message, "storage.size") {
		t.Errorf("exit code %d, want %d and the remedy:\n%s", r.ExitCode, code, r.Stderr)
	}
}

// runTethered closes the input after the first line of output. Before that, it would interrupt the start.
func runTethered(t *testing.T, posnet programtest.Program) programtest.Result {
	var errs strings.Builder
	up := posnet.Command(t.Context(), strings.Fields(upOnFreePorts+"--tethered")...)
	up.Stderr = &errs

	tether, err := up.StdinPipe()
	must(t, err)
	out, err := up.StdoutPipe()
	must(t, err)
	must(t, up.Start())

	line, _ := bufio.NewReader(out).ReadString('\n') // empty if the program has ended
	must(t, tether.Close())
	err = up.Wait()

	return programtest.Result{Stdout: line, Stderr: errs.String(), ExitCode: up.ProcessState.ExitCode(), Err: err}
}

// newFullNetwork returns the program in a project whose stopped network has reached its storage.size.
func newFullNetwork(t *testing.T) programtest.Program {
	path, err := programtest.Build(t.TempDir())
	must(t, err)

	posnet := programtest.Program{Path: path, Dir: t.TempDir(), Env: programtest.Home(t.TempDir())}
	must(t, os.WriteFile(filepath.Join(posnet.Dir, "posnet.yaml"), []byte(smallNetwork), 0o600))
	if r := runTethered(t, posnet); r.Err != nil {
		t.Fatal(r)
	}

	fillDatabase(t, filepath.Join(posnet.Dir, ".posnet", "small", "alice", "data", "chain"))
	return posnet
}

// fillDatabase writes values under a prefix that no node reads. Real records would take seconds of processor time.
func fillDatabase(t *testing.T, dir string) {
	options := &pebble.Options{ErrorIfNotExists: true, DisableWAL: true, DisableAutomaticCompactions: true, MemTableSize: 128 << 20}
	options.ApplyCompressionSettings(func() pebble.DBCompressionSettings { return pebble.DBCompressionNone })

	db, err := pebble.Open(dir, options)
	must(t, err)

	mebibyte := make([]byte, 1<<20)
	for i := range byte(smallNetworkMiB) {
		must(t, db.Set([]byte{'z', i}, mebibyte, pebble.NoSync))
	}
	must(t, errors.Join(db.Flush(), db.Close()))
}
