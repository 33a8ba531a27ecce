//go:build linux

package features

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/node/types"
)

// network is a local network in a temporary directory.
type network struct {
	b       *testing.B
	program programtest.Program

	units  int
	newest types.Hash // the id of the last transfer

	client  *client.Network
	readers map[string]reader // by language
}

// newProgram returns posnet in an empty directory.
func newProgram(t testing.TB) programtest.Program {
	path, err := filepath.Abs(*posnetProgram)
	check(t, err)

	return programtest.Program{Path: path, Dir: t.TempDir(), Env: programtest.Home(t.TempDir())}
}

func newNetwork(b *testing.B) *network {
	n := &network{b: b, program: newProgram(b)}
	n.program.MustRun(b, "init", "staking", "--spec", "builder: {when: manual}")
	n.program.MustRun(b, "init", "no-quorum")
	return n
}

// start runs the nodes, and connects the clients.
func (n *network) start() (stop func()) {
	url, stopNodes := startNodes(n.b, n.program)

	var err error
	n.client, err = client.Connect(n.b.Context(), []string{url}, client.NetworkOptions{})
	check(n.b, err)
	n.b.Cleanup(n.client.Close)

	javaScript, stopJavaScript := startJavaScript(n.b, url)
	python, stopPython := startPython(n.b, url)
	n.readers = map[string]reader{"Go": goReader(n.b, n.client), "JavaScript": javaScript, "Python": python}

	return func() {
		n.client.Close()
		stopJavaScript()
		stopPython()
		stopNodes()
	}
}

// startNodes runs posnet up on free ports.
func startNodes(t testing.TB, program programtest.Program) (url string, stop func()) {
	up := strings.Fields("up --tethered --api-port 0 --p2p-port 0 --console-port 0 --metrics-port 0")
	_, output, stop := startProcess(t, program.Command(context.Background(), up...))

	var ready struct{ URL string }
	check(t, output.Decode(&ready))
	return ready.URL, stop
}

// startProcess starts a program that prints JSON, and ends with its input.
func startProcess(t testing.TB, cmd *exec.Cmd) (input io.Writer, output *json.Decoder, stop func()) {
	cmd.Stderr = os.Stderr
	stdin, err := cmd.StdinPipe()
	check(t, err)
	stdout, err := cmd.StdoutPipe()
	check(t, err)
	check(t, cmd.Start())

	stop = sync.OnceFunc(func() {
		_ = stdin.Close() // the result of Wait tells more
		if err := cmd.Wait(); err != nil {
			t.Errorf("%s: %v", cmd, err)
		}
	})
	t.Cleanup(stop)
	return stdin, json.NewDecoder(stdout), stop
}

// grow adds a unit to the chain: transfers of dev0, deposits of dev1, and empty blocks.
func (n *network) grow() {
	alice, err := n.client.Validator(n.b.Context(), "alice")
	check(n.b, err)

	var records []*types.Record
	payer := n.account("dev0", n.units*transfersPerUnit)
	for i := range transfersPerUnit {
		receiver, err := client.ParseAccount(fmt.Sprintf("label:%d-%d", n.units, i))
		check(n.b, err)
		records = append(records, payer.Transfer(receiver, 1))
	}
	n.newest = records[len(records)-1].ID()

	delegator := n.account("dev1", n.units*depositsPerUnit)
	for range depositsPerUnit {
		deposit := &types.Record{Type: types.Delegate, Sender: delegator.Address(), Validator: alice.Key, Amount: 1000}
		records = append(records, delegator.Sign(deposit))
	}

	check(n.b, n.client.Read(n.b.Context(), func(ctx context.Context, c *client.Client) error { return c.Merge(ctx, records...) }))
	n.program.MustRun(n.b, "mine", fmt.Sprint(blocksPerUnit))
	n.units++
}

func (n *network) account(name string, nonce int) *client.Account {
	key, err := client.DevKey(name)
	check(n.b, err)
	return client.NewAccount(key, n.client.ID(), uint64(nonce))
}

// read fails unless a client returns this number of items.
func (n *network) read(language, op string, count int) {
	if got := n.readers[language](request{Op: op, Count: count, Record: n.newest}); got != count {
		n.b.Fatalf("%s in %s returns %d items, want %d", op, language, got, count)
	}
}

// command returns a function that runs posnet. The variables in the arguments depend on the size of the chain.
func command(arguments string) func(*network) {
	return func(n *network) {
		validators := make([]string, 4*n.units)
		for i := range validators {
			validators[i] = fmt.Sprintf(`{"name":"v%d","stake":10}`, i)
		}

		variables := map[string]any{
			"UNITS": n.units, "HISTORY": n.units * historyPerUnit, "BLOCKS": n.units * blocksPerUnit,
			"RECORD": n.newest, "NETWORK": n.client.ID(), "VALIDATORS": `{"validators":[` + strings.Join(validators, ",") + "]}",
		}
		expanded := os.Expand(arguments, func(name string) string { return fmt.Sprint(variables[name]) })
		n.program.MustRun(n.b, strings.Fields(expanded)...)
	}
}
