package config

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

func exampleRegions() Regions {
	return Regions{
		Nodes: map[string]string{"alice": "europe", "bob": "japan", "carol": "lab", "dave": "lab"},
		RoundTrips: map[string]map[string]Duration{
			"europe": {"japan": Duration(235 * time.Millisecond), "lab": Duration(40 * time.Millisecond)},
			"japan":  {"lab": Duration(210 * time.Millisecond)},
		},
	}
}

// fileWithRegions returns a configuration file, and a function that writes the RegionsFile next to it.
func fileWithRegions(t testing.TB) (file *File, write func(testing.TB, []byte)) {
	t.Helper()

	dir := t.TempDir()
	return &File{path: filepath.Join(dir, "config.json"), initial: example()}, func(t testing.TB, content []byte) {
		if err := os.WriteFile(filepath.Join(dir, RegionsFile), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestDelayIsHalfTheRoundTrip(t *testing.T) {
	r := exampleRegions()

	for pair, want := range map[[2]string]time.Duration{
		{"alice", "bob"}: 117500 * time.Microsecond, {"alice", "dave"}: 20 * time.Millisecond, {"bob", "carol"}: 105 * time.Millisecond,
		{"carol", "dave"}: 0, {"alice", "unlisted"}: 0,
	} {
		if there, back := r.Delay(pair[0], pair[1]), r.Delay(pair[1], pair[0]); there != want || back != want {
			t.Errorf("%v: got %v and back %v, want %v", pair, there, back, want)
		}
	}

	if got := r.LongestRoundTrip(); got != 235*time.Millisecond {
		t.Errorf("the longest round trip is %v", got)
	}
}

func TestEachEditChangesTheHashOfRegions(t *testing.T) {
	moved, nearer := exampleRegions(), exampleRegions()
	moved.Nodes["dave"] = "japan"
	nearer.RoundTrips["japan"]["lab"]--

	hashes := map[string]bool{}
	for _, r := range []Regions{{}, exampleRegions(), exampleRegions(), moved, nearer} {
		hashes[r.Hash()] = true
	}
	if len(hashes) != 4 || !hashes[""] {
		t.Errorf("got the hashes %v, want three and the empty one", hashes)
	}
}

func TestReadRegions(t *testing.T) {
	file, write := fileWithRegions(t)
	if r, err := file.ReadRegions(); err != nil || !r.IsEmpty() {
		t.Errorf("without the file: %+v, %v", r, err)
	}

	write(t, exampleRegions().Encode())
	if r, err := file.ReadRegions(); err != nil || !reflect.DeepEqual(r, exampleRegions()) {
		t.Errorf("got %+v, %v", r, err)
	}

	for content, isValid := range map[string]bool{
		`{"roundTrips": {"a": {"b": "1s"}}}`:     true,
		`{"roundTrips": {"a": {"b": "0s"}}}`:     true,
		`{"roundTrips": {"a": {"b": "1.001s"}}}`: false,
		`{"roundTrips": {"a": {"b": "-1ms"}}}`:   false,
		`{"roundTrips": {"b": {"a": "1ms"}}}`:    false,
		`{"roundTrip": {}}`:                      false,
		`{"nodes": {"alice": "eur`:               false,
	} {
		write(t, []byte(content))
		if _, err := file.ReadRegions(); (err == nil) != isValid {
			t.Errorf("%s: got the error %v", content, err)
		}
	}
}

// FuzzRegions reads arbitrary text as a RegionsFile. No content gives a delay outside of the limits.
func FuzzRegions(f *testing.F) {
	f.Add(exampleRegions().Encode())
	f.Add([]byte(`{"nodes": {"alice": "a", "bob": "b"}, "roundTrips": {"a": {"b": "1h"}}}`))
	f.Add([]byte(`{"nodes": {"alice": ""}, "roundTrips": {"": null}}`))
	file, write := fileWithRegions(f)

	f.Fuzz(func(t *testing.T, data []byte) {
		write(t, data)
		var r Regions
		var err error
		fuzzcheck.CheckMemory(t, len(data), func() { r, err = file.ReadRegions() })
		fuzzcheck.CheckError(t, err)

		for node := range r.Nodes {
			if d := r.Delay("alice", node); d < 0 || 2*d > r.LongestRoundTrip() || r.LongestRoundTrip() > MaxRoundTrip {
				t.Errorf("%s gives a delay of %v, and a longest round trip of %v", data, d, r.LongestRoundTrip())
			}
		}
	})
}
