package topology_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
)

func specWithRegions(t *testing.T, text string) *v1alpha1.PosNetworkSpec {
	t.Helper()

	return spec(func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = nil
		if err := yaml.UnmarshalStrict([]byte(text), s); err != nil {
			t.Fatal(err)
		}
	})
}

// The source has both directions, in the order of BuiltInRegions. Rows are senders.
func TestBuiltInRoundTripsAreThoseOfTheSource(t *testing.T) {
	published := [][]int{
		{0, 85, 172, 121, 199, 220},
		{87, 0, 238, 191, 270, 171},
		{171, 232, 0, 264, 103, 248},
		{120, 187, 265, 0, 297, 323},
		{203, 265, 105, 298, 0, 275},
		{220, 166, 248, 321, 269, 0},
	}

	s := &v1alpha1.PosNetworkSpec{}
	for _, region := range topology.BuiltInRegions {
		s.Validators = append(s.Validators, v1alpha1.Validator{Name: "in-" + region, Stake: 1, Region: region})
	}
	if errs := topology.CheckRegions(s); len(errs) > 0 {
		t.Fatal(errs)
	}

	regions := topology.Regions(s)
	for i, from := range s.Validators {
		for j, to := range s.Validators {
			want := time.Duration(published[i][j]+published[j][i]) * time.Millisecond / 4
			if got := regions.Delay(from.Name, to.Name); got != want {
				t.Errorf("a message from %s to %s takes %v, want %v", from.Region, to.Region, got, want)
			}
		}
	}
}

func TestDelaysFollowTheSpec(t *testing.T) {
	regions := topology.Regions(specWithRegions(t, `
validators:
  - {name: alice, stake: 30, region: europe}
  - {name: bob, stake: 27, region: japan, replicas: 2}
  - {name: carol, stake: 23, region: lab, replicas: 2}
  - {name: reader, stake: 0, region: brazil}
regions:
  - {name: lab, roundTrips: {europe: 40ms, japan: 210ms, lab: 6ms}}
  - {name: japan, roundTrips: {europe: 0s}}
  - {name: brazil, roundTrips: {lab: 1s}}
`))

	for pair, want := range map[[2]string]time.Duration{
		{"alice", "carol"}:   20 * time.Millisecond,
		{"bob-1", "carol-1"}: 105 * time.Millisecond,
		{"carol", "carol-1"}: 3 * time.Millisecond,
		{"bob", "bob-1"}:     0,
		{"alice", "bob"}:     0,
		{"reader", "carol"}:  500 * time.Millisecond,
		{"reader", "alice"}:  94500 * time.Microsecond,
	} {
		if there, back := regions.Delay(pair[0], pair[1]), regions.Delay(pair[1], pair[0]); there != want || back != want {
			t.Errorf("messages between %v take %v and %v, want %v", pair, there, back, want)
		}
	}
}

func TestUnusedRegionsDoNotReachTheNodes(t *testing.T) {
	const placed = "validators: [{name: a, stake: 1, region: europe}, {name: b, stake: 1, region: japan}]\n"
	const unused = "regions: [{name: lab, roundTrips: {europe: 40ms}}]"

	plain, withUnused := topology.Regions(specWithRegions(t, placed)), topology.Regions(specWithRegions(t, placed+unused))
	if plain.Hash() != withUnused.Hash() || plain.LongestRoundTrip() != 235*time.Millisecond {
		t.Errorf("the nodes get %v and %v", plain, withUnused)
	}

	if r := topology.Regions(specWithRegions(t, "validators: [{name: a, stake: 1}]\n"+unused)); !r.IsEmpty() {
		t.Errorf("a network without regions gets %v", r)
	}
}

func TestRegionsChangeNeitherGenesisNorConfiguration(t *testing.T) {
	without := specWithRegions(t, "validators: [{name: a, stake: 1}, {name: b, stake: 2}]")
	with := specWithRegions(t, "validators: [{name: a, stake: 1, region: europe}, {name: b, stake: 2, region: japan}]")

	a, errA := topology.New(input(without))
	b, errB := topology.New(input(with))
	if errA != nil || errB != nil {
		t.Fatal(errA, errB)
	}

	hasEqualConfig := func(x, y topology.Node) bool { return reflect.DeepEqual(x.Config, y.Config) }
	if a.Genesis.Network() != b.Genesis.Network() || !slices.EqualFunc(a.Nodes, b.Nodes, hasEqualConfig) {
		t.Error("an edit of the regions would restart nodes")
	}
}

func TestLeavingValidatorNeverMakesTheRegionsInvalid(t *testing.T) {
	const placed = "validators: [{name: a, stake: 1, region: europe}]"

	for name, tt := range map[string]struct {
		spec, lastRegion string
		want             time.Duration
	}{
		"it keeps its region":        {placed, "us-east", 43 * time.Millisecond},
		"its region is gone":         {placed, "lab", 0},
		"its region is unknown":      {placed, "", 0},
		"the others have no regions": {"validators: [{name: a, stake: 1}]", "us-east", 0},
	} {
		t.Run(name, func(t *testing.T) {
			in := input(specWithRegions(t, tt.spec), "old")
			in.LeavingOverrides = map[string]v1alpha1.Validator{"old": {Region: tt.lastRegion}}

			planned, err := topology.New(in)
			if err != nil {
				t.Fatal(err)
			}
			if got := planned.Regions.Delay("old", "a"); got != tt.want || planned.Regions.IsEmpty() == topology.HasRegions(in.Spec) {
				t.Errorf("the delay is %v, want %v; the regions are %v", got, tt.want, planned.Regions)
			}
		})
	}
}

func TestMisspelledOverrideIsRefused(t *testing.T) {
	isRefused := func(name string) bool {
		return len(topology.CheckRegions(&v1alpha1.PosNetworkSpec{Regions: []v1alpha1.Region{{Name: name}}})) > 0
	}

	for _, name := range topology.BuiltInRegions {
		for i := range len(name) {
			before, letter, after := name[:i], name[i:i+1], name[i+1:]
			typos := []string{before + after, before + "x" + after, before + letter + letter + after}
			if after != "" {
				typos = append(typos, before+after[:1]+letter+after[1:])
			}

			for _, typo := range typos {
				if !isRefused(typo) {
					t.Errorf("%s is accepted", typo)
				}
			}
		}
	}

	for _, name := range append([]string{"us-west", "europe-2", "us-east1", "austria", "south-asia"}, topology.BuiltInRegions...) {
		if isRefused(name) {
			t.Errorf("%s is refused", name)
		}
	}
}

func TestInvalidRegions(t *testing.T) {
	const inLab = "validators: [{name: a, stake: 1, region: europe}, {name: b, stake: 1, region: lab}]\n"

	for name, tt := range map[string]struct{ spec, fields string }{
		"no regions":               {"validators: [{name: a, stake: 1}]", ""},
		"a pair under either name": {inLab + "regions: [{name: lab}, {name: europe, roundTrips: {lab: 1ms}}]", ""},
		"a pair twice":             {inLab + "regions: [{name: lab, roundTrips: {europe: 1s}}, {name: europe, roundTrips: {lab: 1000ms}}]", ""},
		"an unused region":         {inLab + "regions: [{name: lab, roundTrips: {europe: 1ms}}, {name: moon}]", ""},
		"similar names":            {inLab + "regions: [{name: lab, roundTrips: {europe: 1ms}}, {name: us-west}, {name: europe2}, {name: brazil}]", ""},
		"a similar name in use":    {"validators: [{name: a, stake: 1, region: europa}]\nregions: [{name: europa}]", ""},
		"misspelled overrides": {
			"validators: [{name: a, stake: 1, region: japan}]\nregions: [{name: japn}, {name: europa}, {name: barzil}, {name: australiaa}]",
			"spec.regions[0].name spec.regions[1].name spec.regions[2].name spec.regions[3].name",
		},
		"all in one region":         {"validators: [{name: a, stake: 1, region: lab, replicas: 3}]\nregions: [{name: lab}]", ""},
		"a validator without one":   {"validators: [{name: a, stake: 1}, {name: b, stake: 1, region: japan}]", "spec.validators[0].region"},
		"a full node without one":   {"validators: [{name: a, stake: 1, region: japan}, {name: b, stake: 0}]", "spec.validators[1].region"},
		"an unknown region":         {inLab, "spec.validators[1].region"},
		"a round trip to nowhere":   {inLab + "regions: [{name: lab, roundTrips: {euorpe: 1ms}}]", "spec.regions[0].roundTrips.euorpe"},
		"a missing pair":            {inLab + "regions: [{name: europe}, {name: lab, roundTrips: {japan: 1ms}}]", "spec.regions[1].roundTrips"},
		"a contradiction":           {inLab + "regions: [{name: lab, roundTrips: {europe: 1ms}}, {name: europe, roundTrips: {lab: 2ms}}]", "spec.regions[1].roundTrips.lab"},
		"a missing pair, only once": {"validators: [{name: a, stake: 1, region: p}, {name: b, stake: 1, region: q}]\nregions: [{name: p}, {name: q}]", "spec.regions[0].roundTrips"},
	} {
		t.Run(name, func(t *testing.T) {
			errs := topology.CheckRegions(specWithRegions(t, tt.spec))

			var fields []string
			for _, e := range errs {
				fields = append(fields, e.Field)
			}
			if strings.Join(fields, " ") != tt.fields {
				t.Errorf("the errors are %v, want those of %q", errs, tt.fields)
			}
		})
	}
}
