// Package posnettest starts a network for a test, as net/http/httptest starts a server:
//
//	func TestPayment(t *testing.T) {
//		network := posnettest.Start(t)
//		payer, shop := network.Account(0), network.Account(1)
//
//		network.Fault("partition alice,bob --for 5s")
//		_, err := network.Client.Transfer(t.Context(), payer.Key, shop.Address, 50, nil)
//		…
//	}
//
// It runs the posnet program, so tests compile neither the node nor Kubernetes. The program is a tool of the module,
// or else in the PATH. Each network has its own ports and directory, so tests can be parallel.
package posnettest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

// maxLogLines limits what a failed test prints of the logs.
const maxLogLines = "200"

// Option configures a network.
type Option func(*options)

type options struct {
	program  string
	manifest string
	files    []string
}

// Manifest starts the network of a PosNetwork in YAML. The default is the network of a plain "posnet up": alice, bob,
// carol and dave, ten dev accounts, a faucet, and a block as soon as a record waits.
func Manifest(yaml string) Option { return func(o *options) { o.manifest = yaml } }

// File reads the manifest, or a snapshot that it names, from a file. It can be repeated.
func File(path string) Option { return func(o *options) { o.files = append(o.files, path) } }

// Program sets the path of the posnet program.
func Program(path string) Option { return func(o *options) { o.program = path } }

// Network is a running network. If a method fails, it ends the test that was passed to Start, so call methods from
// the goroutine of that test.
type Network struct {
	// Client uses all nodes. Reset replaces it.
	Client *client.Network
	// URLs are those of the client APIs, in the order of the manifest. They never change.
	URLs []string
	// Validators are the names of the nodes, in the same order.
	Validators []string

	t           testing.TB
	process     *process
	devAccounts int
}

// Account is an account with its key.
type Account struct {
	Key     types.PrivateKey
	Address types.Account
}

// Start returns a network that is ready. At the end of the test it is stopped and deleted, and if the test has
// failed, its logs are printed. It also stops if the test program is killed.
func Start(t testing.TB, with ...Option) *Network {
	t.Helper()

	var o options
	for _, option := range with {
		option(&o)
	}

	p, err := o.start(t.TempDir())
	if err != nil {
		t.Fatalf("posnettest: %v", err)
	}

	n := &Network{t: t, process: p, devAccounts: p.info.DevAccounts}
	for _, node := range p.info.Nodes {
		n.URLs = append(n.URLs, node.URL)
		n.Validators = append(n.Validators, node.Name)
	}
	t.Cleanup(n.close)
	n.connect()

	return n
}

func (o options) start(dir string) (*process, error) {
	program, err := findProgram(o.program)
	if err != nil {
		return nil, err
	}

	var files []string
	for _, file := range o.files {
		path, err := filepath.Abs(file)
		if err != nil {
			return nil, err
		}
		// The test cache sees only the files that this process uses.
		if _, err := os.Stat(path); err != nil {
			return nil, err
		}
		files = append(files, path)
	}

	if o.manifest != "" {
		path := filepath.Join(dir, "manifest.yaml")
		if err := os.WriteFile(path, []byte(o.manifest), 0o600); err != nil {
			return nil, err
		}
		files = append(files, path)
	}

	return startProcess(program, dir, files)
}

func (n *Network) connect() {
	n.t.Helper()

	c, err := client.Connect(context.Background(), n.URLs, client.NetworkOptions{})
	if err != nil {
		n.t.Fatalf("posnettest: %v", err)
	}
	n.Client = c
}

func (n *Network) close() {
	if n.Client != nil {
		n.Client.Close()
	}
	if err := n.process.stop(); err != nil {
		n.t.Errorf("posnettest: %v", err)
	}
	if !n.t.Failed() {
		return
	}

	logs, err := n.process.run("logs", "--tail", maxLogLines)
	if err != nil {
		logs = err.Error()
	}
	n.t.Logf("the last lines of the network's logs:\n%s", logs)
}

func (n *Network) run(args ...string) string {
	n.t.Helper()

	out, err := n.process.run(args...)
	if err != nil {
		n.t.Fatalf("posnettest: %v", err)
	}
	return out
}

// Account returns a dev account that has tokens: 0 is dev0.
func (n *Network) Account(i int) Account {
	n.t.Helper()

	key, err := client.DevKey(fmt.Sprintf("dev%d", i))
	if err != nil || i >= n.devAccounts {
		n.t.Fatalf("posnettest: there is no account %d, because the network has %d dev accounts: "+
			"set spec.ledger.devAccounts in its manifest", i, n.devAccounts)
	}
	return Account{Key: key, Address: types.KeyedAccount(key.Public())}
}

// Fault runs "posnet fault" with arguments such as "partition alice,bob --for 30s" or "clear". It returns when the
// nodes have confirmed the fault. The result says what to expect. Without --for, a fault lasts for a minute.
func (n *Network) Fault(arguments string) string {
	n.t.Helper()

	words := strings.Fields(arguments)
	if len(words) == 0 {
		n.t.Fatal(`posnettest: the fault is empty: use one such as "partition alice,bob"`)
	}
	return n.run(append([]string{"fault"}, words...)...)
}

// Stop kills a validator. It is offline until Start.
func (n *Network) Stop(validator string) {
	n.t.Helper()
	n.run("stop", validator)
}

// Start starts a stopped validator, and waits until it has caught up.
func (n *Network) Start(validator string) {
	n.t.Helper()
	n.run("start", validator)
}

// Reset starts a new chain at the same URLs, without faults and with all validators. It has another network id, so
// Client is replaced.
func (n *Network) Reset() {
	n.t.Helper()

	n.Client.Close()
	n.run("reset")
	n.connect()
}
