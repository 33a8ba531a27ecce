//go:build unix

package supervisor_test

import (
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/config"
)

func TestMain(m *testing.M) {
	validator.Main("test")

	if len(os.Args) == 7 && os.Args[3] == "--config" {
		runStub(filepath.Dir(os.Args[4]))
		return
	}
	m.Run()
}

// runStub stands in for the node in a directory. It records "first" or "start", and "stop" unless it is killed.
func runStub(dir string) {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	fmt.Fprintln(os.Stderr, `{"msg":"node started"}`) // otherwise, an exit is a failed start

	events, err := os.OpenFile(eventsPath(dir), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		panic(err)
	}

	if list, _ := os.ReadFile(filepath.Join(dir, config.FirstStartFile)); string(list) == string(config.FirstStart{}.Encode()) {
		fmt.Fprint(events, " start")
	} else {
		fmt.Fprint(events, " first")
	}

	<-stop
	fmt.Fprint(events, " stop")
}

// eventsPath is outside the network's directory, so that the events outlast a reset.
func eventsPath(nodeDir string) string {
	return filepath.Join(nodeDir, "..", "..", filepath.Base(nodeDir)+".events")
}

// stubs returns the programs of the validators a, b and c.
func stubs(t *testing.T) map[string]string {
	stub, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return map[string]string{"a": stub, "b": stub, "c": stub}
}

// twoValidators is a spec in which only b is needed for a quorum, and only a is an archive.
const twoValidators = `{validators: [{name: a, stake: 1, storage: {archive: true}}, {name: b, stake: 9}], storage: {keepBlocks: 1000}}`

func readManifest(t *testing.T, spec string) *v1alpha1.PosNetwork {
	const header = "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: alpha}\nspec: "

	m, err := manifest.Read("test", strings.NewReader(header+spec))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// blocksDir stands in for the data of a stub.
const blocksDir = state.DataDir + "/blocks"

// network runs twoValidators as stubs.
type network struct {
	*supervisor.Supervisor
	t       *testing.T
	options supervisor.Options
}

// startNetwork returns when both validators run and have data.
func startNetwork(t *testing.T) *network {
	t.Parallel()

	n := &network{t: t}
	n.options = supervisor.Options{
		Manifest: readManifest(t, twoValidators), Dir: t.TempDir(), Ports: ports.Config{Host: "127.0.0.1"}, Programs: stubs(t),
	}
	n.must(n.open())

	for _, name := range []string{"a", "b"} {
		n.awaitEvents(name, "first")
		n.must(os.MkdirAll(n.path(name, blocksDir), 0o700))
	}
	return n
}

// open starts the network like another posnet up.
func (n *network) open() error {
	started, err := supervisor.Start(n.options)
	if err == nil {
		n.Supervisor = started
		n.t.Cleanup(func() { started.Close() })
	}
	return err
}

func (n *network) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *network) edit(change func(*v1alpha1.PosNetworkSpec)) {
	n.t.Helper()
	spec := n.Manifest().Spec
	change(&spec)
	n.must(n.Apply(&spec))
}

func (n *network) path(name, file string) string { return filepath.Join(n.Dir.Path(), name, file) }

func (n *network) has(name, file string) bool {
	_, err := os.Stat(n.path(name, file))
	return err == nil
}

// awaitEvents fails at once if the events of a validator cannot become the wanted ones.
func (n *network) awaitEvents(name, want string) {
	n.t.Helper()

	var got string
	await.NoError(n.t, "the events "+want, func() error {
		text, _ := os.ReadFile(eventsPath(n.path(name, "")))
		got = strings.TrimSpace(string(text))
		if got != want && strings.HasPrefix(want, got) {
			return fmt.Errorf("%s has only %q", name, got)
		}
		return nil
	})

	if got != want {
		n.t.Fatalf("%s has the events %q, want %q", name, got, want)
	}
}
