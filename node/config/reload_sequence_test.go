package config

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"pgregory.net/rapid"
)

// After any sequence of writes, a node that polls has the configuration that a new node would read.
func TestReloadFollowsAnySequenceOfWrites(t *testing.T) {
	inline := example()
	external := example()
	external.Peers, external.PeersFile = nil, "peers.json"
	peers := PeerList{Peers: inline.Peers}.Encode()

	path := writeTempFile(t, nil)
	peersPath := filepath.Join(filepath.Dir(path), external.PeersFile)
	contents := map[string][][]byte{
		path:      {external.Encode(), inline.Encode(), {}, external.Encode()[:50]},
		peersPath: {peers, PeerList{Peers: inline.Peers[:1]}.Encode(), {}, peers[:20]},
	}

	rapid.Check(t, func(t *rapid.T) {
		write := func(name string, content []byte) {
			if err := os.WriteFile(name, content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write(path, contents[path][0])
		write(peersPath, contents[peersPath][0])

		f, err := Open(path)
		if err != nil {
			t.Fatal(err)
		}
		current := f.Config()

		for range 6 {
			name := rapid.SampledFrom([]string{path, peersPath}).Draw(t, "file")
			write(name, contents[name][rapid.IntRange(0, 3).Draw(t, "content")])

			if changed, _ := f.Reload(); changed != nil {
				current = changed
			}
			if want, err := load(path); err == nil && !reflect.DeepEqual(current, want) {
				t.Fatalf("the peers are %v, want %v", current.Peers, want.Peers)
			}
		}
	})
}
