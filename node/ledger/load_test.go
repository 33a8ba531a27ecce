package ledger

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// newPopulatedState returns a state with entries of every kind.
func newPopulatedState(t testing.TB) (*genesis.Genesis, *State) {
	g := newGenesis()
	s := newTestState(t, g)
	commitBlock(t, s, entry(eve, alice, 10, 70, 0), pay(keyed(carol), keyed(dave), 5, 0), mint(open(dave), 7, 5))
	commitBlock(t, s, stake(carol, "carol", 7, 0), entry(frank, bob, 10, 80, 0))
	commitBlock(t, s, leave(eve, 1))
	return g, s
}

func TestLoad(t *testing.T) {
	g, s := newPopulatedState(t)
	loaded := reloadState(t, g, s.Entries())
	compare := func() {
		t.Helper()
		if loaded.Digest() != s.Digest() {
			t.Errorf("at height %d the loaded state has digest %s, want %s", s.Height(), loaded.Digest(), s.Digest())
		}
		if !slices.EqualFunc(loaded.Entries(), s.Entries(), equalChange) {
			t.Errorf("at height %d the loaded state has different entries", s.Height())
		}
		if loaded.Height() != s.Height() || loaded.Seed() != s.Seed() || loaded.Minted() != s.Minted() || loaded.guestTotals != s.guestTotals {
			t.Errorf("at height %d the loaded state differs", s.Height())
		}
		if describeValidators(loaded) != describeValidators(s) || describeParticipants(loaded) != describeParticipants(s) || !slices.Equal(loaded.Guests(), s.Guests()) {
			t.Errorf("at height %d the loaded state has different participants", s.Height())
		}
	}
	compare()
	for range 3 { // scheduled changes take effect in both
		commitBlock(t, s)
		commitBlock(t, loaded)
		compare()
	}
}

func equalChange(a, b Change) bool {
	return bytes.Equal(a.Key, b.Key) && bytes.Equal(a.Value, b.Value) && (a.Value == nil) == (b.Value == nil)
}

// TestChangesMatchState applies the changes of each block to a map, as a store does, and
// compares the result with the state.
func TestChangesMatchState(t *testing.T) {
	s := newTestState(t, newGenesis())
	stored := entriesByKey(s.Entries())
	for _, records := range [][]types.VerifiedRecord{
		{entry(eve, alice, 10, 70, 0), mint(open(dave), 7, 5)},
		{stake(carol, "carol", 7, 0)},
		{pay(open(dave), keyed(dave), 7, 0), leave(eve, 1)},
		{stake(carol, "carol", 0, 1)},
		nil, nil,
	} {
		for _, c := range commitBlock(t, s, records...) {
			if c.Value == nil {
				delete(stored, string(c.Key))
				continue
			}
			stored[string(c.Key)] = string(c.Value)
		}
		if got := referenceRoot(stored); s.Digest() != got {
			t.Errorf("at height %d the stored entries have digest %s, the state %s", s.Height(), got, s.Digest())
		}
	}
}

func TestLoadRejectsInvalidState(t *testing.T) {
	g, s := newPopulatedState(t)
	other := newGenesis()
	other.Name = "other"
	change := func(prefix string, edit func(*Change)) func([]Change) []Change {
		return func(entries []Change) []Change {
			for i := range entries {
				if strings.HasPrefix(string(entries[i].Key), prefix) {
					entries[i].Key, entries[i].Value = slices.Clone(entries[i].Key), slices.Clone(entries[i].Value)
					edit(&entries[i])
					return entries
				}
			}
			t.Fatalf("no entry begins with %q", prefix)
			return nil
		}
	}
	truncate := func(c *Change) { c.Value = c.Value[:len(c.Value)-1] }
	const damaged = "ledger: the stored state is corrupt or belongs to another network: "
	for _, c := range []struct {
		name    string
		genesis *genesis.Genesis
		edit    func([]Change) []Change
		want    string
	}{
		{"another network", other, nil, damaged + "it is of network " + g.Network().Short() + ", but the genesis file is of network " + other.Network().Short()},
		{"nothing", g, func([]Change) []Change { return nil }, "ledger: the stored state is corrupt: it has no entries"},
		{"an entry twice", g, func(e []Change) []Change { return append(e, e[0]) }, "ledger: the stored state is corrupt: it has a duplicate entry"},
		{"no meta", g, func(e []Change) []Change { return e[:3] }, "ledger: the stored state is corrupt: a validator set is missing"},
		{"a lost account", g, func(e []Change) []Change { return e[1:] }, "ledger: the stored state is corrupt: the balances add up to 57, but the supply is 60"},
		{"an unknown kind", g, change("o", func(c *Change) { c.Key[0] = 'x' }), damaged + "unknown key 78"},
		{"an empty key", g, change("o", func(c *Change) { c.Key = nil }), damaged + "an entry has no key"},
		{"a short account", g, change("a", truncate), damaged + "unexpected end of data: 8 bytes needed, 7 left"},
		{"an account of no kind", g, change("a", func(c *Change) { c.Key[1] = 3 }), damaged + "key 03"},
		{"a wrong mark", g, change("o", func(c *Change) { c.Value[0] = 2 }), damaged + "the value of an unsigned record id is not 1"},
		{"a short set", g, change("v", truncate), damaged + "unexpected end of data"},
		{"an empty set", g, change("v", func(c *Change) { c.Value = make([]byte, 4) }), damaged + "0 validators: a network must have 1 to 100"},
		{"a third set", g, change("v", func(c *Change) { c.Key[1] = 3 }), damaged + "unknown validator set 3: it must be 1 or 2"},
		{"a short guest", g, change("g", truncate), damaged + "unexpected end of data: 8 bytes needed, 7 left"},
		{"a long meta", g, change("m", func(c *Change) { c.Value = append(c.Value, 0) }), damaged + "1 trailing bytes"},
	} {
		t.Run(c.name, func(t *testing.T) {
			entries := s.Entries()
			if c.edit != nil {
				entries = c.edit(entries)
			}
			_, err := Load(c.genesis, iterateSeq(slices.All(entries)))
			if err == nil || !strings.HasPrefix(err.Error(), c.want) {
				t.Errorf("the error is\n  %v\nwant\n  %s", err, c.want)
			}
		})
	}
	broken := errors.New("disk failure")
	if _, err := Load(g, func(func(key, value []byte) error) error { return broken }); !errors.Is(err, broken) {
		t.Errorf("the error is %v, want that of the store", err)
	}
}

// TestGoldenState compares all entries and the digest of a small state with a golden file.
func TestGoldenState(t *testing.T) {
	_, s := newPopulatedState(t)
	var out strings.Builder
	for _, e := range s.Entries() {
		writeEntry(&out, e)
	}
	out.WriteString("digest " + s.Digest().String() + "\n")
	path := filepath.Join("testdata", "state.txt")
	if *update {
		if err := os.WriteFile(path, []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if out.String() != string(want) {
		t.Errorf("the state is\n%s\nwant, from %s (rewrite it with go test -update),\n%s", &out, path, want)
	}
}

func writeEntry(out *strings.Builder, e Change) {
	fmt.Fprintf(out, "%x %x\n", e.Key, e.Value)
}

// StoredHeight works for the state of any network.
func TestStoredHeight(t *testing.T) {
	_, s := newPopulatedState(t)
	iterate := func(list []Change) func(func(key, value []byte) error) error {
		return func(yield func(key, value []byte) error) error {
			for _, c := range list {
				if err := yield(c.Key, c.Value); err != nil {
					return err
				}
			}
			return nil
		}
	}
	if height, err := StoredHeight(iterate(s.Entries())); err != nil || height != s.Height() {
		t.Errorf("height %d, want %d: %v", height, s.Height(), err)
	}
	broken := errors.New("broken")
	for want, iterate := range map[string]func(func(key, value []byte) error) error{
		"it has no height":            iterate(nil),
		"the stored state is corrupt": iterate([]Change{{Key: []byte{metaKey}, Value: []byte{1}}}),
		"broken":                      func(func(key, value []byte) error) error { return broken },
	} {
		if _, err := StoredHeight(iterate); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestStoredDigestNeedsNoValidState(t *testing.T) {
	_, s := newPopulatedState(t)
	entries := append([]Change{{Key: []byte("x"), Value: []byte{1}}, {Key: []byte("mx"), Value: []byte{1}}}, s.Entries()...)

	height, digest, err := StoredDigest(iterateEntries(entries))
	if want := referenceRoot(entriesByKey(entries)); err != nil || height != s.Height() || digest != want {
		t.Errorf("got height %d with digest %s, want %d with %s: %v", height, digest, s.Height(), want, err)
	}

	_, _, err = StoredDigest(iterateEntries(nil))
	wantError(t, err, "ledger: the stored state is corrupt: it has no height")

	meta := entries[slices.IndexFunc(entries, func(c Change) bool { return string(c.Key) == "m" })]
	_, _, err = StoredDigest(iterateEntries([]Change{meta, meta}))
	wantError(t, err, "it has a duplicate entry")
}

func TestLoadRejectsKeysThatTheNetworkCannotHave(t *testing.T) {
	id := string(make([]byte, 32))

	for name, c := range map[string]struct {
		genesis *genesis.Genesis
		key     string
	}{
		"metadata with a longer key":     {newGenesis(), "mx"},
		"an id without its time":         {newGenesis(), "o" + id},
		"an id with a time in version 0": {newVersion0Genesis(t), "o12345678" + id},
		"a pool without staking":         {newGenesis(), "sv" + id},
		"a validator set without a name": {newGenesis(), "v"},
		"a guest with a short key":       {newGenesis(), "g" + id[1:]},
	} {
		_, err := Load(c.genesis, iterateEntries([]Change{{Key: []byte(c.key), Value: []byte{1}}}))
		if err == nil || !strings.Contains(err.Error(), "unknown key") {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}
