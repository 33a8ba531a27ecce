package loadgen_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// The load starts and finishes without its first node, and serves operators with and without totals.
func TestLoad(t *testing.T) {
	m, err := manifest.Load("../../../config/samples/dev.yaml")
	if err != nil {
		t.Fatal(err)
	}

	var addresses []string
	network := inprocess.Start(t, topologytest.New(m), 0)
	for _, n := range network.Nodes {
		addresses = append(addresses, n.Addresses().API)
	}
	network.Nodes[0].Stop()

	load := loadgen.StartTest(addresses, 20, 0)
	defer load.Close()
	server := httptest.NewServer(load)
	defer server.Close()

	for _, stop := range []bool{false, true} {
		await.NoError(t, "commits", func() error {
			l, err := loadgen.Fetch(t.Context(), server.Listener.Addr().String(), stop)
			if err == nil && (l.Totals.Committed < 20 || l.Done != stop || l.Error != "" || len(l.Totals.Latency) == 0) {
				return fmt.Errorf("the load is %+v", l)
			}
			return err
		})
	}
}

func TestFetchRejectsAnIncompleteResponse(t *testing.T) {
	for body, isComplete := range map[string]bool{
		`{"Totals": {}}`: true,
		`{"Totals": {"Committed": 1, "Blocks": [{"Height": 1, "Committed": 1}]}}`: true,
		`{"Totals": {"Committed": 1}}`:                                            false,
		`{"Done": true}`:                                                          false,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }))
		_, err := loadgen.Fetch(t.Context(), server.Listener.Addr().String(), false)
		server.Close()

		if (err == nil) != isComplete {
			t.Errorf("%s: got %v", body, err)
		}
	}
}

// A load that has lost all its nodes says so, and continues with one that is added.
func TestAddNodes(t *testing.T) {
	m, err := manifest.Load("../../../config/samples/dev.yaml")
	if err != nil {
		t.Fatal(err)
	}

	nodes := inprocess.Start(t, topologytest.New(m), 0).Nodes
	first := nodes[len(nodes)-1] // the others are a quorum
	load := loadgen.StartTest([]string{first.Addresses().API}, 20, 0)
	defer load.Close()

	awaitLoad := func(what string, stop bool, isReached func(*nettest.Load) bool) {
		await.NoError(t, what, func() error {
			l, err := load.Observe(stop)
			if err == nil && !isReached(l) {
				return fmt.Errorf("the load is %+v", l)
			}
			return err
		})
	}

	awaitLoad("commits", false, func(l *nettest.Load) bool { return l.Totals.Committed > 0 })
	first.Stop()
	awaitLoad("the loss of the node", false, func(l *nettest.Load) bool { return l.Unreachable != "" })

	load.AddNodes([]string{nodes[0].Addresses().API})
	awaitLoad("all commits", true, func(l *nettest.Load) bool { return l.Done && l.Unreachable == "" && l.Error == "" })
}

func TestInvalidRate(t *testing.T) {
	load := loadgen.StartTest(nil, 0, 0)
	defer load.Close()

	if _, err := load.Observe(false); err == nil || !strings.Contains(err.Error(), "at least 1") {
		t.Errorf("the error is %v", err)
	}
}
