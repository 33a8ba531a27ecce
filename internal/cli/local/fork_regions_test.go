package local

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestForkHasTheSameDelaysOrNone(t *testing.T) {
	const pair = "validators: [{name: a, stake: 1, region: japan}, {name: b, stake: 1, region: europe}"

	for spec, want := range map[string]struct {
		regions    string
		isComplete bool
	}{
		"validators: [{name: a, stake: 1}, {name: b, stake: 1}]": {",", true},

		pair + "]": {"japan,europe", true},
		pair + ", {name: api, stake: 0, region: brazil}]":               {"japan,europe", true},
		pair + "], regions: [{name: lab, roundTrips: {japan: 1ms}}]":    {"japan,europe", true},
		pair + "], regions: [{name: europe, roundTrips: {japan: 1ms}}]": {",", false},

		"validators: [{name: a, stake: 1, region: lab}, {name: b, stake: 1, region: lab}], regions: [{name: lab}]": {",", false},

		// b has a stake, but no node.
		"validators: [{name: a, stake: 1, region: japan}]": {",", false},
	} {
		original, err := manifest.Read("test", strings.NewReader(
			"{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: own}, spec: {"+spec+"}}"))
		if err != nil {
			t.Fatal(err)
		}

		applied := topology.Regions(&original.Spec)
		node := message.Status{Name: "a", Regions: &message.Regions{Own: applied.Nodes["a"], Hash: applied.Hash()}}
		var peers []message.Peer
		for _, v := range original.Spec.Validators[1:] {
			peers = append(peers, message.Peer{Name: v.Name, Region: v.Region})
		}

		fork := &v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{{Name: "a", Stake: 1}, {Name: "b", Stake: 1}}}
		isComplete := copyRegions(fork, node, peers)
		if got := fork.Validators[0].Region + "," + fork.Validators[1].Region; got != want.regions || isComplete != want.isComplete {
			t.Errorf("%s: got %q, %v", spec, got, isComplete)
		}
	}
}
