package nettest_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

func TestSlowHost(t *testing.T) {
	const (
		timeout = `Failed: step "run": until "blocks >= 10 && lag == 0" did not become true`
		tooSlow = `Error: step "run": the host is too slow for this test: `
	)

	for name, tt := range map[string]struct {
		host     *nettest.Host
		interval time.Duration // between blocks
		lag      int64         // of dave
		isStuck  bool          // dave stays at height 0
		want     string
	}{
		"fixed limit":    {interval: 2 * time.Second, want: timeout},
		"slow blocks":    {host: &nettest.Host{}, interval: 2 * time.Second, want: "Passed"},
		"always behind":  {host: &nettest.Host{}, interval: 2 * time.Second, lag: 3, want: timeout},
		"stuck node":     {host: &nettest.Host{}, interval: 2 * time.Second, isStuck: true, want: timeout},
		"halt":           {host: &nettest.Host{}, want: timeout},
		"overloaded":     {host: &nettest.Host{Overload: "busy"}, want: tooSlow + "busy"},
		"endlessly slow": {host: &nettest.Host{}, interval: 9 * time.Second, lag: 3, want: tooSlow + "the step has made only"},
	} {
		n := newNetwork(t, `steps: [{name: run, until: "blocks >= 10 && lag == 0", for: 10s}]`)
		n.Spec.Consensus.MinBlockInterval = &metav1.Duration{Duration: 100 * time.Millisecond}
		n.interval = tt.interval
		n.observe = func(n *network, o *nettest.Observation) {
			addStatuses(n, o)
			o.Host = tt.host

			n.blocks["dave"] = min(tt.lag, n.Status.Height)
			if tt.isStuck {
				o.Nodes["dave"].Status.Height = 0
				o.Network.Status.ValidatorStatuses[3].Height = 0
			}
		}

		expectVerdict(t, name, n, tt.want)
		if took := n.now.Sub(start); tt.isStuck && took > 20*time.Second {
			t.Errorf("the blocks of the others have extended the step to %v", took)
		}
	}
}

// A probe that keeps advancing outlasts its step.
func TestProbeLimitCountsFromProgress(t *testing.T) {
	const stalled = "dave must reply, but no"

	for name, tt := range map[string]struct {
		lastProgress time.Duration
		isPeerFault  bool
		want         string
	}{
		"advances":    {lastProgress: 25 * time.Second, want: "held"},
		"stalls":      {lastProgress: 15 * time.Second, want: "Failed: " + stalled + " (waited 10s)"},
		"silent peer": {lastProgress: 15 * time.Second, isPeerFault: true, want: "Error: " + stalled},
	} {
		n := newNetwork(t, "load: {rate: 1}\nsteps: [{name: probe, probe: dave, for: 10s}]")
		n.load = &nettest.Load{Totals: &nettest.LoadTotals{}}
		n.observe = func(n *network, o *nettest.Observation) {
			elapsed := n.now.Sub(start)
			o.Ledger.Probe = nettest.ProbeResult{Order: n.orders.Ledger.Probe, ProgressTime: start.Add(min(elapsed, tt.lastProgress))}
			if elapsed < 30*time.Second {
				o.Ledger.Probe.Rule, o.Ledger.Probe.Evidence, o.Ledger.Probe.IsPeerFault = "reply", "no", tt.isPeerFault
			}
		}

		n.run(t)
		step := n.test.Status.Steps[0]
		got := string(step.Verdict) + ": " + step.Message
		if step.Verdict == v1alpha1.VerdictPassed {
			got = "held"
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
