// Package events tests the events of one chain through the API, the Go client and the commands.
package events

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/testkits/await"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

var (
	smallChain = sync.OnceValue(func() *testchain.Chain { return testchain.EventChain(3, 1) })
	anna       = testchain.Account("anna")
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// serve runs a validator that has the blocks from a height on, and no stored events. It builds no blocks.
func serve(t *testing.T, c *testchain.Chain, earliest uint64) (address string) {
	dir := t.TempDir()
	must(t, c.WriteDataDir(dir))
	must(t, c.Prune(dir, earliest))

	hour := config.Duration(time.Hour)
	settings := &config.Config{
		Name:       "alice",
		DataDir:    dir,
		FirstStart: true, // or it is not ready without its peers
		Listen:     config.Listen{API: "127.0.0.1:0", P2P: "127.0.0.1:0"},
		Builder:    config.Builder{When: "false", Interval: hour, MaxRecords: 100, MaxBytes: 1 << 20},
		Consensus:  config.Consensus{ProposeTimeout: config.Duration(time.Second)},
	}
	n, err := node.Start(t.Context(), node.Options{Genesis: c.Genesis, Keys: testchain.KeysOf("alice"), Config: settings})
	must(t, err)
	t.Cleanup(func() { n.Close() })

	api := dial(t, n.Addresses().API)
	await.NoError(t, "the indexes are built", func() error {
		page, err := api.Events(t.Context(), message.EventQuery{})
		status, _ := api.Status(t.Context())
		if err == nil && (page.Index.Building || status.Index == nil || status.Index.Building) {
			return fmt.Errorf("they are %+v and %+v", page.Index, status.Index)
		}
		return err
	})

	return n.Addresses().API
}

func dial(t *testing.T, address string) *client.Client {
	c, err := client.Dial(t.Context(), address, client.Options{})
	must(t, err)
	t.Cleanup(c.Close)

	return c
}

func connect(t *testing.T, address string) *client.Network {
	n, err := client.Connect(t.Context(), []string{address}, client.NetworkOptions{})
	must(t, err)
	t.Cleanup(n.Close)

	return n
}

func readAll(t *testing.T, address string, f message.EventFilter) (events []message.ChainEvent) {
	c := dial(t, address)

	for q := (message.EventQuery{EventFilter: f, Limit: message.MaxEvents}); ; {
		page, err := c.Events(t.Context(), q)
		must(t, err)

		events = append(events, page.Events...)
		if q.Cursor = page.Next; q.Cursor == "" {
			return events
		}
	}
}

// run runs a command, which reads the keys of the user.
func run(
	t *testing.T, newCommand func(endpoint.Endpoint) *cobra.Command, args ...string,
) (out, notes string, err error) {
	for _, variable := range []string{"HOME", "XDG_CONFIG_HOME", "AppData"} {
		t.Setenv(variable, t.TempDir())
	}

	var stdout, stderr strings.Builder
	command := newCommand(&endpoint.Flags{})
	command.SetOut(&stdout)
	command.SetErr(&stderr)
	command.SetArgs(args)
	err = command.ExecuteContext(t.Context())

	return stdout.String(), stderr.String(), err
}
