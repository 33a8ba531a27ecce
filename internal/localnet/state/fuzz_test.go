package state_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/types"
)

// FuzzFiles reads files of a network directory with arbitrary content.
func FuzzFiles(f *testing.F) {
	dir := f.TempDir()
	createNetwork(f, dir)
	network, err := state.Open(dir, "alpha")
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = network.Close() })
	files := []struct {
		name string
		read func() (any, error)
	}{
		{"members.json", func() (any, error) { return network.Members() }},
		{"authority.json", func() (any, error) { return network.Authority(false) }},
		{"genesis.json", func() (any, error) { return network.Genesis() }},
		{"alice/keys.json", func() (any, error) { return network.Keys("alice", false) }},
	}
	for i, file := range files {
		text, err := os.ReadFile(filepath.Join(network.Path(), file.name))
		if err != nil && i > 0 {
			f.Fatal(err)
		}
		f.Add(uint8(i), text)
		f.Add(uint8(i), text[:len(text)/2])
	}
	f.Add(uint8(0), []byte(`{"members": ["alice", "../bob", "\u0000"]}`))
	f.Add(uint8(0), []byte(`{"members": [1]} `))
	f.Add(uint8(1), []byte(`{"sign": "`+types.PublicKey{}.String()+`"}`))
	f.Fuzz(func(t *testing.T, index uint8, text []byte) {
		file := files[int(index)%len(files)]
		path := filepath.Join(network.Path(), file.name)
		before, err := os.ReadFile(path)
		if err != nil && !os.IsNotExist(err) {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
		var v any
		fuzzcheck.CheckMemory(t, len(text), func() { v, err = file.read() })
		fuzzcheck.CheckError(t, err)
		if names, ok := v.([]string); ok && err == nil {
			for _, name := range names {
				if types.CheckName(name) != nil {
					t.Errorf("%q is accepted as the name of a validator and of its directory", name)
				}
			}
		}
		if err := os.WriteFile(path, before, 0o600); err != nil {
			t.Fatal(err)
		}
	})
}
