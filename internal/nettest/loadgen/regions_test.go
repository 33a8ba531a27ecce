package loadgen_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/config"
)

// restartWithRegions restarts a node with a configuration file, next to which it finds the regions.
func restartWithRegions(t *testing.T, n *inprocess.Node, regions config.Regions) {
	t.Helper()

	dir := t.TempDir()
	for name, content := range map[string][]byte{"config.json": n.Config.Encode(), config.RegionsFile: regions.Encode()} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	var err error
	if n.File, err = config.Open(filepath.Join(dir, "config.json")); err != nil {
		t.Fatal(err)
	}
	n.Stop()
	n.Start()
}

// A running load notices regions, and reports them as to the operator. alice commits alone. So a transfer of bob is in a block
// after half the round trip, but no host is so fast that bob has that block before a whole one.
func TestLatencyEndsAtTheFirstNode(t *testing.T) {
	t.Parallel()

	const roundTrip = 400 * time.Millisecond
	m, err := manifest.Read("net", strings.NewReader(`{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, spec: {
  validators: [{name: alice, stake: 1000000}, {name: bob, stake: 1}], builder: {when: "pool.size >= 1"},
  consensus: {minBlockInterval: 10ms}, faucet: {enabled: true}}}`))
	if err != nil {
		t.Fatal(err)
	}
	nodes := inprocess.Start(t, topologytest.New(m), 0).Nodes

	load := loadgen.StartTest([]string{nodes[0].Addresses().API, nodes[1].Addresses().API}, 40)
	defer load.Close()
	server := httptest.NewServer(load)
	defer server.Close()

	awaitTotals := func(what string, isReached func(*nettest.LoadTotals) bool) (totals *nettest.LoadTotals) {
		await.NoError(t, what, func() error {
			l, err := loadgen.Fetch(t.Context(), server.Listener.Addr().String(), false)
			if err != nil {
				return err
			}
			if totals = l.Totals; !isReached(totals) {
				return fmt.Errorf("the totals are %+v", totals)
			}
			return nil
		})
		return totals
	}

	if totals := awaitTotals("commits", func(l *nettest.LoadTotals) bool { return l.Committed > 0 }); totals.Regions != nil {
		t.Errorf("a network without regions has %v", totals.Regions)
	}

	for _, n := range nodes {
		restartWithRegions(t, n, config.Regions{
			Nodes:      map[string]string{"alice": "europe", "bob": "lab"},
			RoundTrips: map[string]map[string]config.Duration{"europe": {"lab": config.Duration(roundTrip)}},
		})
	}
	totals := awaitTotals("commits in both regions", func(l *nettest.LoadTotals) bool {
		return len(l.Regions["europe"].Latency) > 0 && len(l.Regions["lab"].Latency) > 0 && len(l.Regions["lab"].Waiting) > 0
	})

	var fastest nettest.Histogram
	fastest.Add(roundTrip, 1)
	if lab := totals.Regions["lab"].Latency; slices.IndexFunc(lab, func(n int64) bool { return n > 0 }) < len(fastest)-1 {
		t.Errorf("a transfer in lab took less than the round trip: %v", lab)
	}

	nodes[1].Stop()
	awaitTotals("the end of bob's transfers", func(l *nettest.LoadTotals) bool { return len(l.Regions["lab"].Waiting) == 0 })

	await.NoError(t, "the nodes for senders", func() error {
		if regions, absent := load.LocateNodes(t.Context()); regions[0] != "europe" || !slices.Equal(absent, []int{1}) {
			return fmt.Errorf("got the regions %v, and the absent nodes %v", regions, absent)
		}
		return nil
	})
}
