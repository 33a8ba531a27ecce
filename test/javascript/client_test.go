package javascript_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
)

// serveControl lets a script stop and start nodes, and isolate or prune the first one. It returns the URL.
func serveControl(t *testing.T, network *inprocess.Network) string {
	t.Helper()

	routes := http.NewServeMux()
	for i, node := range network.Nodes {
		routes.HandleFunc("POST /stop/"+strconv.Itoa(i), func(http.ResponseWriter, *http.Request) { node.Stop() })
		routes.HandleFunc("POST /start/"+strconv.Itoa(i), func(http.ResponseWriter, *http.Request) { node.Start() })
	}

	routes.HandleFunc("POST /isolate/0", func(w http.ResponseWriter, _ *http.Request) {
		if err := isolateFirstNode(t.Context(), network); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})

	routes.HandleFunc("POST /prune/0", func(w http.ResponseWriter, _ *http.Request) {
		if err := network.Nodes[0].PruneFirstBlock(); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})

	server := httptest.NewServer(routes)
	t.Cleanup(server.Close)

	return server.URL
}

// isolateFirstNode disconnects the first node from the others until it stops. It renews the order, which would expire
// under a slow script.
func isolateFirstNode(ctx context.Context, network *inprocess.Network) error {
	api := network.Nodes[0].Dial()
	order := func() error {
		faults := message.Faults{Test: "cut", Disconnect: network.Design.Names()[1:], Duration: message.MaxFaultDuration}
		_, err := api.SetFaults(ctx, network.Design.Authority, faults)
		return err
	}

	if err := order(); err != nil {
		return err
	}

	go func() {
		for order() == nil {
			time.Sleep(message.MaxFaultDuration / 6)
		}
	}()

	return nil
}

// Each script gets a network with data, and another one without. Node must exit by itself.
func TestClient(t *testing.T) {
	t.Parallel()

	for script, validators := range map[string]int{"send": 2, "failover": 4, "follow": 1, "pruning": 2, "arguments": 1, "upgrade": 1} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			dir := newDirectory(t)

			network := inprocess.Start(t, newDesign(t, validators), 0)
			other := newDesign(t, 1)
			other.Spec.Ledger.MaxDataBytes = nil

			env := []string{
				"POSNET_URLS=" + addresses(network),
				"OTHER_URL=" + addresses(inprocess.Start(t, other, 0)),
				"CONTROL_URL=" + serveControl(t, network),
			}
			t.Log(mustRun(t, dir, env, "node", "--test-reporter=spec", script+".test.js"))
		})
	}
}

func TestBatches(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)

	idle := newDesign(t, 1)
	idle.Spec.Builder.When = "false"

	env := []string{
		"POSNET_URLS=" + addresses(inprocess.Start(t, newDesign(t, 1), 0)),
		"IDLE_URL=" + addresses(inprocess.Start(t, idle, 0)),
	}
	t.Log(mustRun(t, dir, env, "node", "--test-reporter=spec", "batches.test.js"))
}

func TestReasonsAndWaits(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)
	address := addresses(inprocess.Start(t, newDesign(t, 1), 0))

	urls := map[string]string{}
	for name, d := range relaytest.Dialects() {
		urls[name] = "http://" + relaytest.Start(t, address, d)
	}
	encoded, err := json.Marshal(urls)
	check(t, err)

	env := []string{"POSNET_URLS=" + address, "DIALECT_URLS=" + string(encoded)}
	t.Log(mustRun(t, dir, env, "node", "--test-reporter=spec", "reasons.test.js"))
}

func TestStaking(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)

	design, err := topologytest.Sample("staking")
	check(t, err)
	design.Spec.Validators = design.Spec.Validators[:1]
	design.Spec.Consensus.MinBlockInterval.Duration = 20 * time.Millisecond
	design.Spec.Staking.EpochBlocks = 2
	design.Spec.Staking.UnbondingBlocks = 100_000 // no payout, however slow the script is

	env := []string{"POSNET_URLS=" + addresses(inprocess.Start(t, design, 0))}
	mustRun(t, dir, env, "node", "--test-reporter=spec", "staking.test.js")
	mustRun(t, dir, env, "node", "--test-reporter=spec", "uppercase.test.js")
}
