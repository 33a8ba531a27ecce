package simnet

import (
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/types"
)

// Each region has another distance from alice, who commits alone. The network gets its regions in the second step.
const (
	regionalNetwork = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, spec: {
  validators: [{name: alice, stake: 1000}, {name: bob, stake: 1}, {name: carol, stake: 1}],
  builder: {when: "pool.size >= 1"}, consensus: {minBlockInterval: 100ms}, faucet: {enabled: true}}}`

	regionalTest = `{network: net, load: {rate: 30}, steps: [
  {name: none, for: 1s},
  {name: place, for: 3s, apply: {validators: [
    {name: alice, region: us-east}, {name: bob, region: europe}, {name: carol, region: australia}]}},
  {name: stop, for: 2s, stop: [bob]},
  {name: return, for: 4s},
  {name: move, for: 4s, apply: {validators: [{name: carol, region: brazil}, {name: dave, stake: 1, region: south-africa}]}}]}`
)

// clientLog follows each transfer by looking at the requests and the heights of the nodes, once in each millisecond.
type clientLog struct {
	*network
	transfers []*clientTransfer
	byID      map[types.Hash]*clientTransfer
}

type clientTransfer struct {
	node        int
	region      string
	sent, ended time.Time
	height      uint64
	isAbandoned bool
}

func (l *clientLog) look() {
	for node, p := range l.processes {
		for _, request := range p.connections {
			for _, r := range request.Records {
				if r.Sender != types.Genesis && l.byID[r.ID()] == nil {
					t := &clientTransfer{node: node, region: l.planned.Regions.Nodes[l.names[node]], sent: l.now()}
					l.byID[r.ID()] = t
					l.transfers = append(l.transfers, t)
				}
			}
		}
	}

	for _, t := range l.transfers {
		switch isInBlock := t.height > 0; {
		case !t.ended.IsZero() || t.isAbandoned:
		case l.Backend(t.node) == nil:
			t.isAbandoned = true
		case isInBlock && l.Head(t.node) >= t.height:
			t.ended = l.now()
		}
	}

	l.After(time.Millisecond, l.look)
}

func (l *clientLog) onCommit(b *types.Block) {
	l.accountForBlock(b)

	l.After(time.Millisecond, func() { // alice can commit a transfer before the next look
		for _, r := range b.Records {
			if t := l.byID[r.ID()]; t != nil {
				t.height = b.Header.Height
			}
		}
	})
}

// latencies returns the sorted ones of a region that have ended between two times.
func (l *clientLog) latencies(region string, from, to time.Time) (all []time.Duration) {
	for _, t := range l.transfers {
		if t.region == region && t.ended.After(from) && !t.ended.After(to) {
			all = append(all, t.ended.Sub(t.sent))
		}
	}

	slices.Sort(all)
	return all
}

func TestLatencyByRegionIsThatOfAClient(t *testing.T) {
	t.Parallel()

	o := Options{Test: &v1alpha1.PosTest{}, Seed: 1}
	var err error
	if o.Network, err = manifest.Read("net", strings.NewReader(regionalNetwork)); err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict([]byte(regionalTest), &o.Test.Spec); err != nil {
		t.Fatal(err)
	}
	test, errs := nettest.New(o.Test)
	n, err := newNetwork(o)
	if err != nil || len(errs) > 0 {
		t.Fatal(err, errs)
	}

	log := &clientLog{network: n, byID: map[types.Hash]*clientTransfer{}}
	n.OnCommit(log.onCommit)
	log.look()
	if err := n.run(t.Context(), o, test.Update); err != nil || o.Test.Status.Verdict != v1alpha1.VerdictPassed {
		t.Fatalf("the test has not passed: %v, %+v", err, o.Test.Status.Conditions)
	}

	measured := []string{
		"", "us-east europe australia", "us-east australia", "us-east europe australia", "us-east europe brazil south-africa",
	}
	for i, step := range o.Test.Spec.Steps {
		s := &o.Test.Status.Steps[i]
		from := s.RequestTime.Time
		if step.Apply != nil || step.Stop != nil {
			from = s.StartTime.Time
		}

		var regions []string
		for _, got := range s.LatencyByRegion {
			if got.P50.Duration == 0 {
				continue
			}
			regions = append(regions, got.Region)

			all := log.latencies(got.Region, from, o.Test.Status.Steps[i+1].RequestTime.Time)
			p50, p99 := all[(len(all)-1)/2], all[len(all)-1] // of fewer than 100

			// The looks can be late, and a transfer can be sent after it is due.
			const slack = 4 * time.Millisecond
			isClose := func(got, want time.Duration) bool {
				return got >= want-slack && float64(got) <= float64(want+slack)*(1+nettest.LatencyResolution)
			}
			if got.Committed != int64(len(all)) {
				t.Errorf("step %s: %s has %d transfers, want %d", s.Name, got.Region, got.Committed, len(all))
			}
			if !isClose(got.P50.Duration, p50) || !isClose(got.P99.Duration, p99) {
				t.Errorf("step %s: got %+v, want %v and %v", s.Name, got, p50, p99)
			}
		}

		if got := strings.Join(regions, " "); got != measured[i] {
			t.Errorf("step %s has measured %q, want %q", s.Name, got, measured[i])
		}
	}
}
