package loadgen_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/internal/nettest/transfers"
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

func startAliceAndBob(t *testing.T) []*inprocess.Node {
	t.Helper()

	m, err := manifest.Read("net", strings.NewReader(`{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, spec: {
  validators: [{name: alice, stake: 1000000}, {name: bob, stake: 1}], builder: {when: "pool.size >= 1"},
  consensus: {minBlockInterval: 10ms}, faucet: {enabled: true}}}`))
	if err != nil {
		t.Fatal(err)
	}

	return inprocess.Start(t, topologytest.New(m), 0).Nodes
}

// separate puts alice in europe, and bob in lab.
func separate(t *testing.T, nodes []*inprocess.Node, roundTrip time.Duration) {
	t.Helper()

	for _, n := range nodes {
		restartWithRegions(t, n, config.Regions{
			Nodes:      map[string]string{"alice": "europe", "bob": "lab"},
			RoundTrips: map[string]map[string]config.Duration{"europe": {"lab": config.Duration(roundTrip)}},
		})
	}
}

// A running load notices regions, and reports them as to the operator. alice commits alone. So a transfer of bob is in a block
// after half the round trip, but no host is so fast that bob has that block before a whole one.
func TestLatencyEndsAtTheFirstNode(t *testing.T) {
	t.Parallel()

	const roundTrip = 400 * time.Millisecond
	nodes := startAliceAndBob(t)

	load := loadgen.StartTest([]string{nodes[0].Addresses().API, nodes[1].Addresses().API}, 40, 0)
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

	separate(t, nodes, roundTrip)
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

// With ten addresses in europe and five in lab, each third turn is in lab. A plain shuffle achieves that once in 1,001 loads.
func TestRegionsTakeTurns(t *testing.T) {
	t.Parallel()

	nodes := startAliceAndBob(t)
	separate(t, nodes, time.Millisecond)

	europe, lab := slices.Repeat([]string{nodes[0].Addresses().API}, 10), slices.Repeat([]string{nodes[1].Addresses().API}, 5)
	addresses := slices.Concat(europe, lab)
	want := slices.Repeat([]string{lab[0], europe[0], europe[0]}, 5)

	var turns []string
	for range 3 { // a timeout would move a sender, or leave a node without one
		turns = turnsOfLoad(t, addresses)

		first := slices.Index(turns, lab[0])
		if first >= 0 && slices.Equal(slices.Concat(turns[first:], turns[:first]), want) {
			return
		}
	}
	t.Errorf("lab is at %s, and the senders take turns at %q", lab[0], turns)
}

// turnsOfLoad runs a load for three rounds, and returns the address of each sender.
func turnsOfLoad(t *testing.T, addresses []string) []string {
	t.Helper()

	load := loadgen.StartTest(addresses, 100, 0)
	defer load.Close()

	turns := make([]string, len(addresses))
	var requests atomic.Int64
	await.NoError(t, "the start of the load", func() error {
		return load.WatchRequests(func(r *transfers.Request) {
			turns[r.Sender] = addresses[r.Node]
			requests.Add(1)
		})
	})

	await.NoError(t, "three rounds", func() error {
		if count := requests.Load(); count < int64(3*len(addresses)) {
			return fmt.Errorf("the load has sent %d requests", count)
		}
		return nil
	})
	return turns
}
