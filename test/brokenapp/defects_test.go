package brokenapp_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/posnettest"
)

const (
	paysOnce = `always: "balance.dev1 <= 5050", `
	outage   = paysOnce + `steps: [{name: outage, disconnect: [carol], for: 2s}]`
	instant  = paysOnce + `steps: [{name: instant, until: "true"}]`
)

// crashOfAlice kills the node that has accepted the payment, before that can be committed. If carol is disconnected,
// the payment survives at bob. If alice is, it is lost.
func crashOfAlice(disconnected, limit string) string {
	return paysOnce + fmt.Sprintf(`steps: [
  {name: accepted, disconnect: [%[1]s], until: "pool >= 1 || height >= 1"},
  {name: gossip, disconnect: [%[1]s], for: 1s},
  {name: crash, disconnect: [carol], stop: [alice], for: 1s},
  {name: paid, until: "balance.dev1 >= 5050", for: %[2]s}]`, disconnected, limit)
}

// TestVerdicts runs each form of the application under posnet test.
func TestVerdicts(t *testing.T) {
	const (
		paidTwice = `^Failed: .*spec.always .* is false .*balance.dev1 = 5100\ncause: .* of 50 tokens from dev0 to dev1`
		untested  = `^Error: command: exit code 0 .*never reached the network`
		passed    = `command +exit code 0 .*; met the faults`
	)
	type row struct {
		defect, spec, flags string
		code                int
		want                string
	}

	app := buildApp(t)
	runAll(t, map[string]row{
		"correct, without a quorum": {spec: crashOfAlice("carol", "1m"), want: passed},
		"correct, alice is cut off": {spec: crashOfAlice("alice", "1m"), want: passed},

		"pays again after reconnect":      {"pays-again-after-reconnect", crashOfAlice("carol", "1m"), "", 1, paidTwice},
		"pays again at exit":              {"pays-again-at-exit", outage, "", 1, paidTwice},
		"pays again at exit, with load":   {"pays-again-at-exit", "load: {rate: 5}, " + outage, "", 1, paidTwice},
		"pays again in the last round":    {"pays-again-at-exit", instant, "--repeat", 1, paidTwice},
		"never connects, unlike the load": {"never-connects", "load: {rate: 5}, " + outage, "", 3, untested},
		"own network":                     {"own-network", outage, "", 3, untested},
		"trusts acceptance": {
			"trusts-acceptance", crashOfAlice("alice", "4s"), "", 1,
			`^Failed: step "paid": .*balance.dev1 = 5000\ncause: balance.dev1 stayed 5000 `,
		},
		"crashes": {
			"crashes", `steps: [{name: paid, until: "balance.dev1 == 5050", for: 4s}]`, "--ready-line ^ready", 1,
			`^Failed: step "paid": .*\ncause: the command failed with exit code 2`,
		},
	}, func(t *testing.T, r row) {
		args := append(strings.Fields(r.flags), "--", app, "-test.run=TestPay")
		testRun{spec: r.spec, args: args, env: []string{"DEFECT=" + r.defect}}.expect(t, r.code, r.want)
	})
}

// TestDefectsTakeEffect does without posnet test: it applies the faults itself, and reads the ledger.
func TestDefectsTakeEffect(t *testing.T) {
	type row struct {
		defect       string
		disconnected string // see crashOfAlice; empty: there is no fault
		code         int
		received     uint64
	}

	app := buildApp(t)
	runAll(t, map[string]row{
		"correct":                    {disconnected: "carol", received: 50},
		"pays again after reconnect": {defect: "pays-again-after-reconnect", disconnected: "carol", received: 100},
		"pays again at exit":         {defect: "pays-again-at-exit", received: 100},
		"trusts acceptance":          {defect: "trusts-acceptance", disconnected: "alice"},
		"never connects":             {defect: "never-connects"},
		"own network":                {defect: "own-network"},
		"crashes":                    {defect: "crashes", code: 2},
	}, func(t *testing.T, r row) {
		network := posnettest.Start(t, posnettest.File(networkFile))
		if r.disconnected != "" {
			network.Fault("partition " + r.disconnected)
		}

		cmd := exec.CommandContext(t.Context(), app, "-test.run=TestPay")
		cmd.Dir = t.TempDir()
		cmd.Env = append(os.Environ(), "DEFECT="+r.defect, "POSNET_URLS="+strings.Join(network.URLs, ","))
		cmd.Stderr = t.Output()
		closeShop(t, cmd.Dir)
		check(t, cmd.Start())

		if r.disconnected != "" {
			lastToGetIt := map[string]int{"alice": 0, "carol": 1}[r.disconnected]
			awaitPool(t, network.URLs[lastToGetIt], 1)
			network.Stop("alice")
			network.Fault("clear")
			network.Start("alice")
		}
		_ = cmd.Wait() // the exit code is compared

		if code, got := cmd.ProcessState.ExitCode(), received(t, network); code != r.code || got != r.received {
			t.Errorf("exit code %d with %d tokens paid, want %d with %d", code, got, r.code, r.received)
		}
	})
}

// received returns what the shop has got when no payment is under way.
func received(t *testing.T, network *posnettest.Network) uint64 {
	for _, url := range network.URLs {
		awaitPool(t, url, 0)
	}

	// The client reads no older state than that of its last transfer.
	_, err := network.Client.Transfer(t.Context(), network.Account(2).Key, network.Account(3).Address, 1, nil)
	check(t, err)
	shop, err := network.Client.Balance(t.Context(), network.Account(1).Address)
	check(t, err)

	return shop.Balance - 5000
}

func awaitPool(t *testing.T, url string, size int) {
	c, err := client.Dial(t.Context(), url, client.Options{})
	check(t, err)
	defer c.Close()

	await.NoError(t, "the pool of "+url, func() error {
		status, err := c.Status(t.Context())
		if err == nil && status.PoolSize != size {
			return fmt.Errorf("it has %d records, want %d", status.PoolSize, size)
		}
		return err
	})
}
