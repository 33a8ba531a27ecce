package simnet

import (
	"maps"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/health/nodestatus"
)

func TestNodesApplyTheBandwidthsOfEachEdit(t *testing.T) {
	o := Options{Test: &v1alpha1.PosTest{}, Seed: 1, Network: networkOfSpec(t, `
  builder: {when: manual}
  validators: [{name: a, stake: 1, bandwidth: 2Mbit}, {name: b, stake: 1, replicas: 2, bandwidth: 3Mbit}]
`)}
	if latency := o.EffectiveTiming().Latency; latency != linkJitter {
		t.Errorf("the seed adds up to %v to each message", latency)
	}

	n, err := newNetwork(o)
	if err != nil {
		t.Fatal(err)
	}

	for _, tt := range []struct {
		edit string
		want map[string]uint64
	}{
		{"", map[string]uint64{"a": 2e6, "b": 3e6, "b-1": 3e6}},
		// No block is made, so b-1 does not finish leaving.
		{`{"validators": [{"name": "b", "replicas": 1, "bandwidth": "4Mbit"}]}`, map[string]uint64{"a": 2e6, "b": 4e6, "b-1": 3e6}},
		{`{"validators": [{"name": "a", "bandwidth": null}]}`, map[string]uint64{"a": 0, "b": 4e6, "b-1": 3e6}},
	} {
		if tt.edit != "" {
			err = n.edit([]byte(tt.edit))
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := n.Advance(3 * time.Second); err != nil {
			t.Fatal(err)
		}

		got := map[string]uint64{}
		for name, node := range n.observe().Nodes {
			if node.Status != nil {
				got[name] = nodestatus.BitsPerSecond(*node.Status)
			}
		}
		if !maps.Equal(got, tt.want) {
			t.Errorf("after the edit %s, the nodes apply %v, want %v", tt.edit, got, tt.want)
		}
	}
}
