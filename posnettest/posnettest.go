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
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

// maxLogLines limits what a failed test prints of the logs.
const maxLogLines = "200"

// Network is a running network. If a method fails, it ends the test that was passed to Start, so call methods from
// the goroutine of that test.
type Network struct {
	// Client uses all nodes. Reset replaces it.
	Client *client.Network
	// URLs are those of the client APIs, in the order of the manifest. They never change.
	URLs []string
	// Validators are the names of the nodes, in the same order.
	Validators []string

	t       testing.TB
	posnet  commandLine
	process *process // nil: the test has attached to the network
	timeout time.Duration
}

// Account is an account with its key.
type Account struct {
	Key     types.PrivateKey
	Address types.Account
}

// LogValue returns only the address, because a log in JSON would include the key.
func (a Account) LogValue() slog.Value { return slog.StringValue(a.Address.String()) }

// Start returns a network that is ready. At the end of the test it is stopped and deleted, and if the test has
// failed, its logs are printed. It also goes away if the test program is killed.
func Start(t testing.TB, with ...Option) *Network {
	t.Helper()

	o := options{timeout: time.Minute}
	for _, option := range with {
		option(&o)
	}
	if err := o.check(); err != nil {
		t.Fatalf("posnettest: %v", err)
	}

	n := &Network{t: t, posnet: commandLine{program: o.program}, timeout: o.timeout}
	if o.attach && os.Getenv("POSNET_URLS") != "" {
		n.URLs, n.Validators = readList("POSNET_URLS"), readList("POSNET_VALIDATORS")
	} else if err := n.start(o); err != nil {
		t.Fatalf("posnettest: %v", err)
	}
	t.Cleanup(n.close)
	n.connect()

	return n
}

func readList(variable string) []string {
	return strings.FieldsFunc(os.Getenv(variable), func(r rune) bool { return r == ',' })
}

func (n *Network) start(o options) error {
	program, err := findProgram(o.program)
	if err != nil {
		return err
	}

	// The directory of TempDir has a parent, which would stay if the test is killed.
	dir, err := os.MkdirTemp("", "posnet-")
	if err != nil {
		return err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	n.t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			n.t.Errorf("posnettest: %v", err)
		}
	})
	n.posnet = commandLine{program: program, dir: dir}

	files, err := o.manifestFiles(n.posnet)
	if err != nil {
		return err
	}
	if n.process, err = startProcess(n.posnet, files); err != nil {
		return err
	}

	if n.posnet.host, err = findHost(n.process.info); err != nil {
		return errors.Join(err, n.process.stop())
	}

	for _, node := range n.process.info.Nodes {
		n.URLs = append(n.URLs, node.URL)
		n.Validators = append(n.Validators, node.Name)
	}
	return nil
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
	if n.process == nil {
		return
	}

	if err := n.process.stop(); err != nil {
		n.t.Errorf("posnettest: %v", err)
	}
	if !n.t.Failed() {
		return
	}

	logs, err := n.posnet.run("logs", "--tail", maxLogLines)
	if err != nil {
		logs = err.Error()
	}
	n.t.Logf("the last lines of the network's logs:\n%s", logs)
}

func (n *Network) run(args ...string) string {
	n.t.Helper()

	out, err := n.posnet.run(args...)
	if err != nil {
		n.t.Fatalf("posnettest: %v", err)
	}
	return out
}

func (n *Network) decode(command, out string, result any) {
	n.t.Helper()

	if err := json.Unmarshal([]byte(out), result); err != nil {
		n.t.Fatalf("posnettest: cannot read the result of posnet %s: %v: %s", command, err, out)
	}
}

// change runs a command that only the owner of a network may use.
func (n *Network) change(args ...string) string {
	n.t.Helper()

	if n.process == nil {
		n.t.Fatalf("posnettest: cannot run posnet %s, because the test has attached to the network of POSNET_URLS: "+
			"put faults into the PosTest, or remove the option Attach", args[0])
	}
	return n.run(args...)
}

// Account returns a dev account that has tokens: 0 is dev0.
func (n *Network) Account(i int) Account {
	n.t.Helper()

	key, err := client.DevKey(fmt.Sprintf("dev%d", i))
	if p := n.process; p != nil && i >= p.info.DevAccounts {
		n.t.Fatalf("posnettest: there is no account %d, because the network has %d dev accounts: "+
			"set spec.ledger.devAccounts in its manifest", i, p.info.DevAccounts)
	}
	if err != nil {
		n.t.Fatalf("posnettest: there is no account %d: %v", i, err)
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
	return n.change(append([]string{"fault"}, words...)...)
}

// Stop kills a validator. It is offline until Start.
func (n *Network) Stop(validator string) {
	n.t.Helper()
	n.change("stop", validator)
}

// Start starts a stopped validator, and waits until it has caught up.
func (n *Network) Start(validator string) {
	n.t.Helper()
	n.change("start", validator)
}

// Reset starts a new chain at the same URLs, without faults and with all validators. It has another network id, so
// Client is replaced.
func (n *Network) Reset() {
	n.t.Helper()

	n.Client.EndPayments(fmt.Errorf("%w: %w", client.ErrClosed, client.ErrOtherNetwork))
	n.Client.Close()
	n.change("reset")
	n.connect()
}
