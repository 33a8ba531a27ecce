package nettest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestLatencyByRegion(t *testing.T) {
	totals := nettest.LoadTotals{Regions: map[string]nettest.RegionTotals{}}
	commit := func(region string, seconds int, count int64) {
		r := totals.Regions[region]
		r.Latency.Add(time.Duration(seconds)*time.Second, count)
		totals.Regions[region] = r
	}

	p := newPollFixture(t, `load: {rate: 10}
steps: [{name: a, for: 4s}, {name: b, for: 4s}, {name: edit, apply: {image: new}, for: 4s}, {name: c, stop: [dave]}]`)
	for i, region := range []string{"japan", "europe", "japan", "brazil"} {
		p.Spec.Validators[i].Region = region
	}
	p.change = pollChanges(loadWithTotals(&totals), func(_ *network, o *nettest.Observation) {
		for _, n := range o.Nodes {
			n.Status.Regions = &message.Regions{}
		}
	})

	want := func(text string) {
		t.Helper()
		p.poll(time.Second)

		var got []string
		for _, l := range p.step().LatencyByRegion {
			got = append(got, fmt.Sprint(l.Region, " ", l.Committed, " ",
				l.P50.Round(time.Second), l.P50IsLowerBound, l.P99.Round(time.Second), l.P99IsLowerBound))
		}
		if strings.Join(got, ", ") != text {
			t.Errorf("step %s has %q, want %q", p.step().Name, got, text)
		}
	}

	p.begin("a")
	commit("japan", 2, 90)
	commit("japan", 4, 10)
	commit("europe", 3, 20)
	commit("unknown", 1, 5)
	europe := totals.Regions["europe"]
	europe.Waiting.Add(9*time.Second, 2)
	totals.Regions["europe"] = europe
	want("japan 100 2s false 4s false, europe 20 3s false 9s true, brazil 0 0s false 0s false")

	p.begin("b")
	commit("japan", 1, 7)
	want("japan 7 1s false 1s false, europe 0 9s true 9s true, brazil 0 0s false 0s false")

	// Transfers before an edit is in effect say nothing about the edited network.
	p.request("edit")
	commit("brazil", 7, 4)
	p.begin("edit")
	commit("japan", 5, 6)
	want("japan 6 5s false 5s false, europe 0 9s true 9s true, brazil 0 0s false 0s false")

	// dave commits transfers until it has stopped.
	p.request("c")
	commit("brazil", 5, 3)
	p.begin("c")
	commit("japan", 6, 8)
	want("japan 8 6s false 6s false, europe 0 9s true 9s true, brazil 0 0s false 0s false")
}
