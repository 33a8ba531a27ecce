package local

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestForkHasTheSameDelays(t *testing.T) {
	const pair = "validators: [{name: a, stake: 1, region: japan}, {name: b, stake: 1, region: europe}"
	const inLab = "validators: [{name: a, stake: 1, region: lab}, {name: b, stake: 1, region: "

	for spec, entries := range map[string]int{
		"validators: [{name: a, stake: 1}, {name: b, stake: 1}]": 0,

		pair + "]": 0,
		pair + ", {name: api, stake: 0, region: brazil}]":              0,
		pair + "], regions: [{name: lab, roundTrips: {japan: 1ms}}]":   0,
		pair + "], regions: [{name: japan, roundTrips: {europe: 0s}}]": 1,

		inLab + "lab}], regions: [{name: lab}]":                                1,
		inLab + "lab}], regions: [{name: lab, roundTrips: {lab: 3ms}}]":        1,
		inLab + "europe}], regions: [{name: lab, roundTrips: {europe: 41ms}}]": 2,

		"validators: [{name: a, stake: 1, region: japan}]": 0, // b has a stake, but no node
	} {
		original, err := manifest.Read("test", strings.NewReader(
			"{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: own}, spec: {"+spec+"}}"))
		if err != nil {
			t.Fatal(err)
		}

		applied := topology.Regions(&original.Spec)
		node := message.Status{Name: "a", Regions: &message.Regions{Own: applied.Nodes["a"], Hash: applied.Hash()}}
		var peers message.Peers
		for _, v := range original.Spec.Validators[1:] {
			peers.Peers = append(peers.Peers, message.Peer{Name: v.Name, Region: v.Region})
		}
		for from, others := range applied.RoundTrips {
			for to, roundTrip := range others {
				peers.RoundTrips = append(peers.RoundTrips, message.RoundTrip{From: from, To: to, Time: time.Duration(roundTrip)})
			}
		}

		fork := &v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{{Name: "a", Stake: 1}, {Name: "b", Stake: 1}}}
		if err := copyRegions(fork, node, peers); err != nil {
			t.Fatal(err)
		}

		copied := topology.Regions(fork)
		isSame := copied.Nodes["a"] == applied.Nodes["a"] && copied.Delay("a", "b") == applied.Delay("a", "b")
		if errs := topology.CheckRegions(fork); len(errs) > 0 || !isSame || len(fork.Regions) != entries {
			t.Errorf("%s: the copy has %+v and %+v, with the errors %v", spec, fork.Validators, fork.Regions, errs)
		}
	}
}

func TestForkRefusesInvalidRegions(t *testing.T) {
	for name, tt := range map[string]struct {
		prefix    string // of the names of the regions
		regions   int
		roundTrip time.Duration
		isValid   bool
	}{
		"at the limits":         {"r", maxOwnRegions, time.Second, true},
		"too many regions":      {"r", 1000, 0, false},
		"a negative round trip": {"r", 2, -time.Millisecond, false},
		"a long round trip":     {"r", 2, time.Second + 1, false},
		"a name that is YAML":   {"r\n  image: r", 2, 0, false},
	} {
		n := &v1alpha1.PosNetwork{}
		n.APIVersion, n.Kind, n.Name = v1alpha1.GroupVersion.String(), v1alpha1.Kind, "copy"
		n.Spec.Builder.When = "true"

		peers := message.Peers{RoundTrips: []message.RoundTrip{{From: "r0", To: "r1", Time: tt.roundTrip}}}
		for i := range tt.regions {
			peer := message.Peer{Name: fmt.Sprint("v", i), Region: fmt.Sprint(tt.prefix, i)}
			peers.Peers = append(peers.Peers, peer)
			n.Spec.Validators = append(n.Spec.Validators, v1alpha1.Validator{Name: peer.Name, Stake: 1})
		}

		err := copyRegions(&n.Spec, message.Status{Regions: &message.Regions{Hash: "any"}}, peers)
		if len(n.Spec.Regions) > len(topology.BuiltInRegions)+maxOwnRegions {
			t.Fatalf("%s: the copy lists %d regions", name, len(n.Spec.Regions))
		}
		if err == nil {
			_, err = new(forkFlags).encodeManifest(n)
		}
		if (err == nil) != tt.isValid {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
