package chain_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/chain"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func designWith(t *testing.T, validators string) *topologytest.Design {
	m, err := manifest.Read("test", strings.NewReader(`{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, spec: {
  validators: `+validators+`, builder: {when: "pool.size >= 1"}, consensus: {minBlockInterval: 0s}, ledger: {devAccounts: {count: 1}}}}`))
	if err != nil {
		t.Fatal(err)
	}
	return topologytest.New(m)
}

// startWithBlocks starts a network, and returns the address of its first node. Each amount is paid in a block of its own.
func startWithBlocks(t *testing.T, design *topologytest.Design, amounts ...uint64) string {
	n := inprocess.Start(t, design, 0)
	account := client.NewAccount(topology.DevKey(0), n.Genesis.Network(), 0)
	c := n.Nodes[0].Dial()

	for i, amount := range amounts {
		if err := c.Merge(t.Context(), account.Transfer(types.KeyedAccount(topology.DevKey(1).Public()), amount)); err != nil {
			t.Fatal(err)
		}
		await.NoError(t, "the block of a payment", func() error {
			_, err := c.WinnersUpTo(t.Context(), uint64(i+1), 1)
			return err
		})
	}
	return n.Nodes[0].Addresses().API
}

// serveNetwork stands in for posnet up with the nodes a and b, and returns the value for --dir.
func serveNetwork(t *testing.T, a, b string) string {
	parent := t.TempDir()
	dir, err := state.Open(parent, "net")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { dir.Close() })

	nodes := []admin.Node{{Name: "a", URL: "ws://" + a + "/ws", Running: true}, {Name: "b", URL: "ws://" + b + "/ws", Running: true}}
	info := admin.Info{Name: "net", Dir: filepath.Join(parent, "net"), PID: os.Getpid(), URL: nodes[0].URL, Nodes: nodes}

	stop, err := admin.Serve(t.Context(), dir, admin.Handlers{Info: func() admin.Info { return info }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stop() })

	return parent
}

// expectVerdict checks all that reports on the chains of a network: status in both formats, and the check of posnet up.
func expectVerdict(t *testing.T, dir string, wantCode int) {
	t.Helper()

	expectCode := func(what string, err error) {
		t.Helper()
		if (err == nil) != (wantCode == 0) || (err != nil && usage.ExitCode(err) != wantCode) {
			t.Errorf("%s: got %v, want the exit code %d", what, err, wantCode)
		}
	}
	status := func(args ...string) string {
		t.Helper()

		var out strings.Builder
		cmd := chain.NewStatus()
		cmd.SilenceUsage = true
		cmd.SetArgs(append(args, "--dir", dir))
		cmd.SetOut(&out)
		cmd.SetErr(io.Discard)
		expectCode("status", cmd.ExecuteContext(t.Context()))

		return out.String()
	}

	if text := status(); strings.Contains(text, " yes\n") != (wantCode == 0) {
		t.Errorf("the status is\n%s", text)
	}

	var report struct{ Status message.Status }
	if err := json.Unmarshal([]byte(status("-ojson")), &report); err != nil || report.Status.Ready != (wantCode == 0) {
		t.Errorf("in JSON, ready is %v: %v", report.Status.Ready, err)
	}

	n, err := admin.Find(t.Context(), dir, "net")
	if err != nil {
		t.Fatal(err)
	}
	expectCode("CheckChains", chain.CheckChains(t.Context(), n))
}

func TestForkedNodesAreNotReady(t *testing.T) {
	t.Parallel()

	design := designWith(t, "[{name: a, stake: 1}]")
	long, short, other := startWithBlocks(t, design, 1, 1), startWithBlocks(t, design, 2), startWithBlocks(t, design, 3)
	empty := startWithBlocks(t, design)

	for name, tt := range map[string]struct {
		a, b string
		want int
	}{
		"the same head":            {long, long, 0},
		"a node without blocks":    {long, empty, 0},
		"other heads":              {short, other, usage.ExitFailed},
		"a shorter, other chain":   {long, short, usage.ExitFailed},
		"the reporter's is behind": {short, long, usage.ExitFailed},
	} {
		t.Run(name, func(t *testing.T) { expectVerdict(t, serveNetwork(t, tt.a, tt.b), tt.want) })
	}
}

func TestOnlineNodesMustBeCompared(t *testing.T) {
	t.Parallel()

	a := startWithBlocks(t, designWith(t, "[{name: a, stake: 1}, {name: b, stake: 1}]"), 1)

	busy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer busy.Close()
	expectVerdict(t, serveNetwork(t, a, busy.Listener.Addr().String()), usage.ExitUnknown)

	// The relay of a test closes each connection while its node restarts.
	restarting := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer restarting.Close()
	expectVerdict(t, serveNetwork(t, a, restarting.Listener.Addr().String()), 0)
}
