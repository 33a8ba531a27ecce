package loadgen_test

import (
	"testing"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// Four real nodes commit every record, though one of them restarts.
func TestNetwork(t *testing.T) {
	t.Parallel()

	m, err := manifest.Load("../../../config/samples/bench.yaml")
	if err != nil {
		t.Fatal(err)
	}
	n, ctx := inprocess.Start(t, topologytest.New(m), 0), testContext(t)
	o := loadgen.Options{Rate: 200}
	for _, v := range n.Nodes {
		o.Nodes = append(o.Nodes, v.Addresses().API)
	}
	if o.Keys, err = loadgen.Fund(ctx, o.Nodes[0], 100, 1000); err != nil {
		t.Fatal(err)
	}
	g, err := loadgen.Start(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	awaitCommitted(t, g, 100)
	n.Nodes[0].Stop()
	awaitCommitted(t, g, 200)
	n.Nodes[0].Start()
	awaitCommitted(t, g, 300)
	if s, err := g.Stop(ctx); err != nil {
		t.Error(err)
	} else {
		t.Logf("latency: median %d µs, 99th percentile %d µs", s.Latency.ValueAtPercentile(50), s.Latency.ValueAtPercentile(99))
	}
}
