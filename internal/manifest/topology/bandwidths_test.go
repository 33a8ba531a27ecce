package topology_test

import (
	"maps"
	"math/big"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
)

var validBandwidths = map[v1alpha1.Bandwidth]v1alpha1.Bandwidth{
	"1Mbit": "1Mbit", "20Mbps": "20Mbit", "20 Mbit/s": "20Mbit", "1000kbit": "1Mbit", "0100.0Gbit": "100Gbit", "0.001Gbit": "1Mbit",
	"1500Mbit": "1.5Gbit", "1000.5Mbit": "1000.5Mbit", "1000.001kbps": "1000.001kbit", "2.05Mbit": "2.05Mbit",
}

var invalidBandwidths = []v1alpha1.Bandwidth{
	"", "20", "20M", "20MB", "20MB/s", "20mbit", "20Mibit", "-20Mbit", "1e3Mbit", "1,5Mbit", "1.0001Mbit", "20Mbit\n",
	"0Mbit", "999.999kbit", "100000000.001kbit", "999999999.999Gbit",
}

func TestBandwidthsHaveOneSpelling(t *testing.T) {
	for text, want := range validBandwidths {
		if bits, err := topology.ParseBandwidth(text); err != nil || topology.FormatBandwidth(bits) != want {
			t.Errorf("%s is %d bits per second (%v), or %s; want %s", text, bits, err, topology.FormatBandwidth(bits), want)
		}
	}

	for _, text := range invalidBandwidths {
		if bits, err := topology.ParseBandwidth(text); err == nil {
			t.Errorf("%q is accepted as %d bits per second", text, bits)
		}
	}
}

func FuzzParseBandwidth(f *testing.F) {
	for _, text := range slices.AppendSeq(slices.Clone(invalidBandwidths), maps.Keys(validBandwidths)) {
		f.Add(string(text))
	}

	f.Fuzz(func(t *testing.T, text string) {
		bits, err := topology.ParseBandwidth(v1alpha1.Bandwidth(text))
		if err != nil {
			return
		}

		unit := strings.IndexAny(text, "kMG")
		exponent := map[byte]string{'k': "e3", 'M': "e6", 'G': "e9"}[text[unit]]
		want, isNumber := new(big.Rat).SetString(strings.TrimSpace(text[:unit]) + exponent)
		if !isNumber || want.Cmp(new(big.Rat).SetUint64(bits)) != 0 || bits < config.MinBandwidth || bits > config.MaxBandwidth {
			t.Errorf("%q is %d bits per second, want %v", text, bits, want)
		}

		if again, err := topology.ParseBandwidth(topology.FormatBandwidth(bits)); err != nil || again != bits {
			t.Errorf("%d is written as %s, which is %d (%v)", bits, topology.FormatBandwidth(bits), again, err)
		}
	})
}

func TestBandwidthsOfNodes(t *testing.T) {
	in := input(specWithRegions(t, `validators: [
  {name: a, stake: 1, replicas: 2, bandwidth: 1Gbit}, {name: b, stake: 2}, {name: api, stake: 0, bandwidth: 20Mbps}]`), "old")
	in.LeavingOverrides = map[string]v1alpha1.Validator{"old": {Bandwidth: "3Mbit"}}

	planned, err := topology.New(in)
	if err != nil {
		t.Fatal(err)
	}

	if want := map[string]uint64{"a": 1e9, "a-1": 1e9, "api": 20e6, "old": 3e6}; !maps.Equal(planned.Bandwidths.BitsPerSecond, want) {
		t.Errorf("got %v, want %v", planned.Bandwidths.BitsPerSecond, want)
	}
	if files := slices.Collect(maps.Keys(planned.Files())); !slices.Equal(files, []string{config.BandwidthsFile}) {
		t.Errorf("the files are %v", files)
	}
}

func TestBandwidthChangesNoConfigAndNoGenesis(t *testing.T) {
	a, errA := topology.New(input(specWithRegions(t, "validators: [{name: a, stake: 1}]")))
	b, errB := topology.New(input(specWithRegions(t, "validators: [{name: a, stake: 1, bandwidth: 2Mbit}]")))
	if errA != nil || errB != nil {
		t.Fatal(errA, errB)
	}

	if a.Genesis.Network() != b.Genesis.Network() || !reflect.DeepEqual(a.Nodes[0].Config, b.Nodes[0].Config) {
		t.Error("an edit of a bandwidth would restart nodes")
	}
	if files := a.Files(); len(files) > 0 || a.Nodes[0].Overrides != nil {
		t.Errorf("a network without a bandwidth has the files %q, and the overrides %v", files, a.Nodes[0].Overrides)
	}
}
