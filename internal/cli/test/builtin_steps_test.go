package test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
)

func TestAdaptedStepsOfTheSampleAreItsOwn(t *testing.T) {
	sample, err := readBuiltInTest()
	if err != nil {
		t.Fatal(err)
	}

	c := adaptBuiltInTest(sample.test, sample.network)
	if !reflect.DeepEqual(c.test.Spec, sample.test.Spec) || !reflect.DeepEqual(c.network, sample.network) {
		t.Errorf("got %+v on %+v", c.test.Spec, c.network.Spec)
	}
}

func TestBuiltInStepsHaltAnyNetwork(t *testing.T) {
	sample, err := readBuiltInTest()
	if err != nil {
		t.Fatal(err)
	}

	rapid.Check(t, func(t *rapid.T) {
		names := rapid.Permutation([]string{"alice", "dave", "gateway", "x", strings.Repeat("y", 24)}).Draw(t, "names")
		stakes := rapid.SliceOfN(rapid.SampledFrom([]int{1, 0, 2, 3, 100}), 1, len(names)).
			Filter(func(stakes []int) bool { return slices.Max(stakes) > 0 }).Draw(t, "stakes")

		region := rapid.SampledFrom([]string{"", "region: japan"}).Draw(t, "region")

		var validators string
		for i, stake := range stakes {
			replicas := rapid.IntRange(1, 2).Draw(t, "replicas")
			validators += fmt.Sprintf("{name: %s, stake: %d, replicas: %d, %s},", names[i], 1000*stake, replicas, region)
		}
		network, err := manifest.Read("test", strings.NewReader(fmt.Sprintf(
			"{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: own}, spec: {validators: [%s], %s}}",
			validators, rapid.SampledFrom([]string{"", "staking: {}", "builder: {when: manual}"}).Draw(t, "settings"))))
		if err != nil {
			t.Fatal(err)
		}

		c := adaptBuiltInTest(sample.test, network)
		if err := plan.CheckTest(c.test, c.network); err != nil {
			t.Fatal(err)
		}

		total := totalStake(topology.Validators(&network.Spec))
		for i, s := range c.test.Spec.Steps {
			nodes := topology.Validators(&c.network.Spec)
			if i == 0 && slices.Contains(s.Stop, nodes[0].Name) {
				t.Fatalf("the first node is stopped when the command starts: %q", s.Stop)
			}

			left := slices.DeleteFunc(nodes, func(v topology.Validator) bool { return slices.Contains(s.Stop, v.Name) })
			isHalted := 3*totalStake(left) <= 2*total
			if len(left) == 0 || isHalted != strings.Contains(s.Name, "halt") {
				t.Fatalf("step %q stops %q", s.Name, s.Stop)
			}
		}
	})
}
