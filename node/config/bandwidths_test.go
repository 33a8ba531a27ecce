package config

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

// readBandwidths reads a BandwidthsFile with some content.
func readBandwidths(t testing.TB, file *File, content []byte) (Bandwidths, error) {
	t.Helper()

	if err := os.WriteFile(filepath.Join(file.PeersDir(), BandwidthsFile), content, 0o600); err != nil {
		t.Fatal(err)
	}
	return file.ReadBandwidths()
}

func TestReadBandwidths(t *testing.T) {
	file, _ := fileWithRegions(t)
	if b, err := file.ReadBandwidths(); err != nil || !b.IsEmpty() || b.Hash() != "" {
		t.Errorf("without the file: %+v, %v", b, err)
	}

	hashes := map[string]bool{}
	for _, limit := range []uint64{0, MinBandwidth - 1, MinBandwidth, MaxBandwidth, MaxBandwidth + 1} {
		want := Bandwidths{BitsPerSecond: map[string]uint64{"alice": 20e6, "bob": limit}}
		hashes[want.Hash()] = true

		got, err := readBandwidths(t, file, want.Encode())
		isValid := limit == MinBandwidth || limit == MaxBandwidth
		if (err == nil) != isValid || reflect.DeepEqual(got, want) != isValid {
			t.Errorf("with %d bits per second: %+v, %v", limit, got, err)
		}
	}
	if len(hashes) != 5 {
		t.Errorf("five files have the hashes %v", hashes)
	}
}

// FuzzBandwidths reads arbitrary text as a BandwidthsFile. No content gives a bandwidth outside of the limits.
func FuzzBandwidths(f *testing.F) {
	f.Add([]byte(`{"bitsPerSecond": {"alice": 20000000}}`))
	f.Add([]byte(`{"bitsPerSecond": {"alice": null, "bob": -1}}`))
	file, _ := fileWithRegions(f)

	f.Fuzz(func(t *testing.T, data []byte) {
		var b Bandwidths
		var err error
		fuzzcheck.CheckMemory(t, len(data), func() { b, err = readBandwidths(t, file, data) })
		fuzzcheck.CheckError(t, err)

		for _, limit := range b.BitsPerSecond {
			if limit < MinBandwidth || limit > MaxBandwidth {
				t.Errorf("%s gives %d bits per second", data, limit)
			}
		}
	})
}
