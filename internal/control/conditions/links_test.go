package conditions_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// withLinks returns a healthy network whose nodes apply its regions and bandwidths.
func withLinks() conditions.Observation {
	o := healthyObservation(15, 30, 27, 23, 20)
	o.Links = &topology.Links{
		Regions:    config.Regions{Nodes: map[string]string{"a": "europe", "b": "japan", "c": "brazil", "d": "lab"}},
		Bandwidths: config.Bandwidths{BitsPerSecond: map[string]uint64{"a": 20e6}},
	}
	for _, n := range o.Nodes {
		n.Status.Regions = &message.Regions{Hash: o.Links.Regions.Hash()}
		n.Status.Bandwidth = &message.Bandwidth{Hash: o.Links.Bandwidths.Hash()}
	}

	return o
}

func TestConditionsOfLinks(t *testing.T) {
	isOldProgram := func(o *conditions.Observation) { o.Nodes[2].Status.Regions = nil }
	isOldProgramInRollout := func(o *conditions.Observation) {
		isOldProgram(o)
		o.Progress = "restarting"
	}

	for name, tt := range map[string]struct {
		change func(*conditions.Observation)
		want   string // the reason of Ready, and the other conditions that are true
	}{
		"all apply them":             {func(*conditions.Observation) {}, "AllReady"},
		"one has the previous ones":  {func(o *conditions.Observation) { o.Nodes[2].Status.Regions.Hash = "old" }, "Reconciling Progressing"},
		"one has none yet":           {func(o *conditions.Observation) { o.Nodes[2].Status.Regions.Hash = "" }, "Reconciling Progressing"},
		"they were just removed":     {func(o *conditions.Observation) { o.Links = &topology.Links{} }, "Reconciling Progressing"},
		"one ignores them":           {isOldProgram, "RegionsIgnored Stalled"},
		"a rollout may replace it":   {isOldProgramInRollout, "RegionsIgnored Progressing"},
		"one does not respond":       {func(o *conditions.Observation) { o.Nodes[2].Status = nil }, "ValidatorsOffline Degraded"},
		"the right ones are unknown": {func(o *conditions.Observation) { isOldProgram(o); o.Links = nil }, "AllReady"},
		"one has other bandwidths":   {func(o *conditions.Observation) { o.Nodes[2].Status.Bandwidth.Hash = "old" }, "Reconciling Progressing"},
		"one ignores bandwidths":     {func(o *conditions.Observation) { o.Nodes[2].Status.Bandwidth = nil }, "BandwidthIgnored Stalled"},
		"old programs without regions": {func(o *conditions.Observation) {
			o.Links = &topology.Links{}
			for _, n := range o.Nodes {
				n.Status.Regions, n.Status.Bandwidth = nil, nil
			}
		}, "AllReady"},
	} {
		t.Run(name, func(t *testing.T) {
			o := withLinks()
			tt.change(&o)
			all := formatConditions(conditions.Status(o, v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseRunning}))

			got := strings.TrimSuffix(strings.Fields(all["Ready"])[1], ":")
			for _, kind := range []string{"Progressing", "Stalled", "Degraded"} {
				if strings.HasPrefix(all[kind], "True") {
					got += " " + kind
				}
			}
			if got != tt.want {
				t.Errorf("got %q, want %q: %v", got, tt.want, all)
			}
		})
	}
}

func TestNodeThatIgnoresRegionsIsNamedAndStaysReady(t *testing.T) {
	o := withLinks()
	o.Nodes[2].Name, o.Validators.Validators[2].Name = "carol", "carol"
	o.Nodes[2].Status.Regions = nil

	s := conditions.Status(o, v1alpha1.PosNetworkStatus{})
	if ready := formatConditions(s)["Ready"]; !strings.Contains(ready, "carol") || s.ReadyValidators != 4 {
		t.Errorf("%d validators are ready, and Ready is %s", s.ReadyValidators, ready)
	}
}

func TestStatusKeepsTheLinksWhileTheyAreUnknown(t *testing.T) {
	o := withLinks()
	s := conditions.Status(o, v1alpha1.PosNetworkStatus{})

	o.Links = nil
	s = conditions.Status(o, s)
	for _, v := range s.ValidatorStatuses {
		if want := withLinks().Links.Regions.Nodes[v.Name]; v.Region != want {
			t.Errorf("%s is in %q, want %s", v.Name, v.Region, want)
		}
	}
	if a, b := s.ValidatorStatuses[0], s.ValidatorStatuses[1]; a.Bandwidth != "20Mbit" || b.Bandwidth != "" {
		t.Errorf("the bandwidths are %q and %q", a.Bandwidth, b.Bandwidth)
	}

	o.Links = &topology.Links{}
	if v := conditions.Status(o, s).ValidatorStatuses[0]; v.Region != "" || v.Bandwidth != "" {
		t.Errorf("%s still has the region %q and the bandwidth %q", v.Name, v.Region, v.Bandwidth)
	}
}
