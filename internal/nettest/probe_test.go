package nettest

import (
	"cmp"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

// probed lets the driver report a result for the current order.
func (f viewFixture) probed(r ProbeResult) viewFixture {
	r.Order = f.test.Orders(f.status, f.Network).Ledger.Probe
	f.Ledger.Probe = r
	return f
}

func TestProbeIsOrderedWhenItsStepHasStarted(t *testing.T) {
	viewCases[ProbeOrder]{
		{"started", viewOf("{}, {probe: dave}"), ProbeOrder{Node: "dave", Time: types.TimeOf(viewTime(20 * time.Second).Time)}},
		{"requested", viewOf("{probe: dave}").requested(), ProbeOrder{}},
		{"another step", viewOf("{probe: dave}, {}"), ProbeOrder{}},
	}.expect(t, func(f viewFixture) ProbeOrder { return f.test.Orders(f.status, f.Network).Ledger.Probe })
}

func TestProbeNeedsALoadAndACalmStep(t *testing.T) {
	probes := func(f viewFixture) { f.test.steps[0].Probe = "dave" }

	viewCases[string]{
		{"a load", viewOf("").rate(1).with(probes), ""},
		{"no load", viewOf("").with(probes), "add spec.load"},
		{"a fault", viewOf("{stop: [bob]}").rate(1).with(probes), "use two steps"},
		{"an edit", viewOf("{apply: {image: x}}").rate(1).with(probes), "use two steps"},
	}.expectText(t, func(f viewFixture) string {
		if err := f.test.steps[0].validateProbe(f.test.load); err != nil {
			return err.Error()
		}
		return ""
	})
}

func TestProbeResultDecidesTheCheck(t *testing.T) {
	const waits = "Unknown: dave must reply, but it is silent"
	open := ProbeResult{Rule: "reply", Evidence: "it is silent"}
	broken, peerFault, advancing := open, open, open
	broken.IsBroken = true
	peerFault.IsPeerFault = true
	advancing.ProgressTime = viewTime(time.Second).Time

	probe := func(r ProbeResult) viewFixture { return viewOf("{probe: dave, for: 30s}").probed(r) }
	observed := func(f viewFixture) { probeWatch(f).observe() }

	viewCases[string]{
		{"all rules are kept", probe(ProbeResult{Matches: 3}), "Held: dave has rejected the invalid records"},
		{"responses were compared", probe(ProbeResult{Matches: 1}), "1 of its responses match"},
		{"none was", probe(ProbeResult{}), "were not compared"},
		{"the check stays held", probe(ProbeResult{}).with(observed).probed(broken), "Held"},
		{"a rule is broken", probe(broken), "Failed probe: dave must reply, but it is silent"},
		{"the result of an earlier probe", viewOf("{probe: dave}, {name: later, probe: dave}").probed(ProbeResult{}).next(), "Unknown"},

		{"just before the limit", probe(open).advance(10*time.Second-1, 0), waits},
		{"at the limit", probe(open).advance(10*time.Second, 0), "Failed probe: dave must reply, but it is silent (waited 30s) (timeout)"},
		{"a silent peer before the limit", probe(peerFault), waits},
		{"a silent peer at the limit", probe(peerFault).advance(10*time.Second, 0), "Error probe"},
		{"the limit counts from progress", probe(advancing).advance(10*time.Second, 0), waits},
		{"and from an extension", probe(open).extended(time.Second).advance(10*time.Second, 0), waits},
	}.expectText(t, func(f viewFixture) string {
		o := probeWatch(f).observe()
		c := f.check(f.span().Name, checkProbe)
		return cmp.Or(viewOutcome(o), string(c.Result)+": "+c.Evidence)
	})
}
