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
// To prepare one network for all tests of a package, see [StartShared].
package posnettest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

// maxLogLines limits what a failed test prints of the logs.
const maxLogLines = "200"

// Network is a running network. If a method fails, it ends the test that was passed to Start or Use, so call methods from
// the goroutine of that test. The log of the test gets the warnings of the commands that the methods run.
type Network struct {
	// Client uses all nodes. Reset replaces it.
	Client *client.Network
	// URLs are those of the client APIs, in the order of the manifest. Only a Set that adds or removes nodes changes them,
	// and the Revert or Reset that undoes it.
	URLs []string
	// Validators are the names of the nodes, in the same order.
	Validators []string

	t        reporter
	nodes    *nodes
	calls    *callTable
	saved    *sync.Map // has the names of its checkpoints as keys
	isShared bool      // the test has it from Shared.Use
}

// reporter is the part of testing.TB that also exists without a test.
type reporter interface {
	Helper()
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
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

	nodes, err := startNodes(with, t)
	if err != nil {
		t.Fatalf("posnettest: %v", err)
	}

	n := newNetwork(t, nodes)
	t.Cleanup(func() {
		n.calls.close()
		n.disconnect()

		if err := nodes.stop(t); err != nil {
			t.Errorf("posnettest: %v", err)
		}
		nodes.logFailure(t)
		if err := nodes.remove(); err != nil {
			t.Errorf("posnettest: %v", err)
		}
	})
	n.connect(anyNetwork)

	return n
}

func newNetwork(t reporter, nodes *nodes) *Network {
	n := &Network{t: t, nodes: nodes, calls: newCallTable(), saved: new(sync.Map)}
	n.URLs, n.Validators = nodes.addresses()
	return n
}

// anyNetwork is the id with which a client accepts the network that it finds.
var anyNetwork types.Hash

func (n *Network) connect(id types.Hash) {
	n.t.Helper()

	discover := func(context.Context) ([]string, error) {
		urls, _ := n.nodes.addresses()
		return urls, nil
	}

	c, err := client.Connect(context.Background(), nil, client.NetworkOptions{ID: id, Discover: discover})
	if err != nil {
		n.t.Fatalf("posnettest: %v", err)
	}
	n.Client = c
}

// refresh follows a command that can add or remove nodes.
func (n *Network) refresh() {
	n.t.Helper()

	if err := n.nodes.refresh(); err != nil {
		n.t.Fatalf("posnettest: cannot read the addresses of the nodes: %v", err)
	}

	// Other goroutines may read the fields, so they are written only if they differ.
	if urls, names := n.nodes.addresses(); !slices.Equal(urls, n.URLs) || !slices.Equal(names, n.Validators) {
		n.URLs = urls
		n.Validators = names
	}
}

func (n *Network) disconnect() {
	if n.Client != nil {
		n.Client.Close()
	}
}

// begin registers a call, so that a revert ends it and waits for it. Defer finish, because a failure ends the goroutine.
func (n *Network) begin() (_ context.Context, finish func()) {
	ctx, finish, isOpen := n.calls.begin()
	if isOpen {
		return ctx, finish
	}

	// A test that has ended cannot fail. A goroutine that it has left behind must not end the other tests of a shared network.
	const message = "posnettest: the test of this network has ended: to share one, use StartShared, and call Use in each test"
	if n.isShared {
		fmt.Fprintln(os.Stderr, message)
		runtime.Goexit()
	}
	panic(message)
}

// endCalls ends payments, mining and waits, and waits for all commands. One that is on its way would reach the next chain.
func (n *Network) endCalls(cause error) {
	n.Client.EndPayments(cause)
	n.calls.end(cause)
}

func (n *Network) run(ctx context.Context, args ...string) output {
	n.t.Helper()

	n.checkIdentity(ctx, args[0])
	out, err := n.nodes.posnet.run(ctx, n.t, args...)

	switch cause := context.Cause(ctx); {
	case cause != nil:
		n.t.Fatalf("posnettest: posnet %s has ended: %v", args[0], cause)
	case err != nil:
		n.t.Fatalf("posnettest: %v", err)
	}
	return out
}

// identityTimeout limits the check of the id. If no node responds, the command finds out why.
const identityTimeout = 3 * time.Second

// checkIdentity fails if an attached network has been replaced, as by the posnet reset of its owner.
func (n *Network) checkIdentity(ctx context.Context, command string) {
	n.t.Helper()

	if n.nodes.process != nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, identityTimeout)
	defer cancel()

	if _, err := n.Client.Balance(ctx, types.Genesis); errors.Is(err, client.ErrOtherNetwork) {
		n.t.Fatalf("posnettest: cannot run posnet %s: %v: run the tests again, and do not reset the network meanwhile", command, err)
	}
}

func (n *Network) decode(command string, out output, result any) {
	n.t.Helper()

	if err := json.Unmarshal([]byte(out.stdout), result); err != nil {
		n.t.Fatalf("posnettest: cannot read the result of posnet %s: %v: %s", command, err, out)
	}
}

// change runs a command that only the owner of a network may use.
func (n *Network) change(args ...string) output {
	n.t.Helper()

	ctx, finish := n.begin()
	defer finish()

	n.checkCommand(args...)
	return n.run(ctx, args...)
}

func (n *Network) checkCommand(args ...string) {
	n.t.Helper()

	if err := cmp.Or(n.nodes.checkAllowed(args[0]), checkSize(args)); err != nil {
		n.t.Fatalf("posnettest: %v", err)
	}
}

// Account returns a dev account that has tokens: 0 is dev0.
func (n *Network) Account(i int) Account {
	n.t.Helper()

	key, err := client.DevKey(fmt.Sprintf("dev%d", i))
	if p := n.nodes.process; p != nil && i >= p.info.DevAccounts {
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
		n.t.Fatalf(`posnettest: the fault is empty: use one such as "partition alice,bob"`)
	}
	return n.change(append([]string{"fault"}, words...)...).String()
}

// Set merges settings into the spec, such as "builder: {when: manual}", and waits until they are in effect.
// Revert and Reset undo them. If the change waits for a stopped validator, Set fails after 30 seconds.
func (n *Network) Set(yaml string) {
	n.t.Helper()
	n.change("set", "--", yaml)
	n.refresh()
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

	n.checkCommand("reset")
	if n.isShared {
		n.t.Fatalf("posnettest: a reset would delete the state that other tests share: use Revert, or a network from Start")
	}

	n.endCalls(fmt.Errorf("%w: %w", client.ErrClosed, client.ErrOtherNetwork))
	n.Client.Close()
	n.change("reset")
	n.refresh()
	n.connect(anyNetwork)
}
