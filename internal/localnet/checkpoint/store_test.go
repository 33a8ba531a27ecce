package checkpoint

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/config/revertfile"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const (
	table = "a/data/chain/000001.sst"
	votes = "a/data/signed/votes.0"
)

var network = types.Hash{1}

type tree map[string]string

var saved = tree{
	"genesis.json": "genesis", "members.json": `{"members": ["a", "wiped"]}`,
	"a/keys.json": "key", table: "blocks", votes: "height 1", "wiped/keys.json": "key",
}

var future = tree{
	votes: "height 2", "a/data/chain/000002.sst": "more", "wiped/data/IDENTITY": "restored", "new/keys.json": "key", "stakes.json": "{}",
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// write overwrites files in place, as nodes do.
func (files tree) write(t testing.TB, s Store) {
	for name, text := range files {
		path := filepath.Join(s.dir.Path(), name)
		check(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)))
	}
}

func readChainFiles(t testing.TB, s Store) tree {
	paths, err := s.dir.ChainPaths()
	check(t, err)
	sizes, err := listFiles(s.dir.Path(), paths...)
	check(t, err)

	files := tree{}
	for name := range sizes {
		text, err := fs.ReadFile(os.DirFS(s.dir.Path()), name)
		check(t, err)
		files[name] = string(text)
	}
	return files
}

// newStore returns a store with the checkpoint one.
func newStore(t testing.TB) Store {
	dir, err := state.Open(t.TempDir(), "dev")
	check(t, err)
	t.Cleanup(func() { dir.Close() })

	s := NewStore(dir, admin.CommandLines{})
	saved.write(t, s)

	draft, err := s.Begin("one")
	check(t, err)
	defer draft.Discard()

	check(t, draft.CopyAtRest())
	_, err = draft.Commit(Nodes{Network: network})
	check(t, err)

	return s
}

func revert(s Store, name string, id types.Hash) error {
	_, err := s.Revert(name, id, func(*state.NetworkDir) error { return nil }, func() {})
	return err
}

// Release 0.5.0 resets and reverts without updating the description.
func TestDescriptionBelongsToOneRevert(t *testing.T) {
	s := newStore(t)
	check(t, revert(s, "one", network))

	if last, ok := revertfile.ReadLast(s.dir.Path(), network, 1); !ok || last.Checkpoint != "one" {
		t.Errorf("the description is %+v, %v", last, ok)
	}
	if _, ok := revertfile.ReadLast(s.dir.Path(), network, 2); ok {
		t.Error("it also describes a later revert")
	}
	if _, ok := revertfile.ReadLast(s.dir.Path(), types.Hash{0xff}, 1); ok {
		t.Error("it also describes a revert of another chain")
	}
}

func TestRevertWithAndWithoutHardLinks(t *testing.T) {
	defer func() { link = os.Link }()

	for _, hasLinks := range []bool{true, false} {
		if !hasLinks {
			link = func(_, _ string) error { return errors.ErrUnsupported }
		}
		s := newStore(t)

		for count := range uint32(3) {
			future.write(t, s)
			check(t, revert(s, "one", network))

			if got := readChainFiles(t, s); !maps.Equal(got, saved) {
				t.Fatalf("the files are %v, want %v", got, saved)
			}
			if got, err := revertfile.Read(s.dir.Path()); got != count+1 {
				t.Fatalf("the count is %d, want %d: %v", got, count+1, err)
			}
		}

		inUse, _ := os.Stat(filepath.Join(s.dir.Path(), table))
		stored, _ := os.Stat(s.path("one", table))
		if os.SameFile(inUse, stored) != hasLinks {
			t.Errorf("the table is shared: %v, want %v", !hasLinks, hasLinks)
		}
	}
}

// On Windows, a running node keeps others from reading its lock files.
func TestLockFilesAreNotCopied(t *testing.T) {
	s := newStore(t)
	draft, err := s.Begin("")
	check(t, err)
	check(t, draft.CopyAtRest())

	tree{"a/data/LOCK": "", "a/data/chain/LOCK": ""}.write(t, s)
	if wasCurrent, err := draft.update(); !wasCurrent || err != nil {
		t.Errorf("the draft has taken the lock files: %v", err)
	}
}

func TestEachChangeNeedsAnotherPass(t *testing.T) {
	s := newStore(t)
	draft, err := s.Begin("")
	check(t, err)
	check(t, draft.CopyAtRest())

	for name, change := range map[string]func(){
		"a write in place": func() { tree{votes: "height 2"}.write(t, s) },
		"a new file":       func() { tree{"a/data/chain/000003.log": ""}.write(t, s) },
		"a deleted table":  func() { os.Remove(filepath.Join(s.dir.Path(), table)) },
	} {
		change()

		for _, want := range []bool{false, true} {
			if got, err := draft.update(); got != want || err != nil {
				t.Errorf("after %s, the draft was current: %v, want %v: %v", name, got, want, err)
			}
		}
	}
}

func TestUnusableCheckpointChangesNothing(t *testing.T) {
	for name, tt := range map[string]struct {
		damage     tree
		checkpoint string
		id         types.Hash
		want       string
	}{
		"unknown":           {nil, "two", network, "there is no checkpoint two"},
		"a path":            {nil, "../a", network, "invalid"},
		"no name":           {nil, "", network, "invalid"},
		"another chain":     {nil, "one", types.Hash{2}, "another chain"},
		"a truncated file":  {tree{"checkpoints.d/one/" + votes: ""}, "one", network, "missing or was changed"},
		"no description":    {tree{"checkpoints.d/one/checkpoint.json": ""}, "one", network, "checkpoint delete one"},
		"no count":          {tree{"reverts.json": "{}"}, "one", network, "reverts.json is corrupt"},
		"a corrupt counter": {tree{"reverts.json": "x"}, "one", network, "reverts.json is corrupt"},
	} {
		s := newStore(t)
		future.write(t, s)
		tt.damage.write(t, s)
		before := readChainFiles(t, s)

		if err := revert(s, tt.checkpoint, tt.id); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: got %v, want %q", name, err, tt.want)
		}
		if got := readChainFiles(t, s); !maps.Equal(got, before) {
			t.Errorf("%s: the files are %v, want %v", name, got, before)
		}

		check(t, s.Delete("one"))
		if all := s.List(); len(all.Checkpoints)+len(all.Warnings) > 0 {
			t.Errorf("%s: the list has %v after the deletion", name, all)
		}
	}
}

func TestCheckComplete(t *testing.T) {
	found := map[string]int64{"genesis.json": 5, "empty": 0, ".DS_Store": 1, table: 9}

	for _, tt := range []struct {
		saved      map[string]int64
		isComplete bool
	}{
		{map[string]int64{"genesis.json": 5, "empty": 0}, true},
		{map[string]int64{"genesis.json": 6}, false},
		{map[string]int64{"genesis.json": 5, "../outside": 0}, false},
		{map[string]int64{"genesis.json": 4}, false},
		{map[string]int64{"genesis.json": 5, table: 8}, true},
		{map[string]int64{"genesis.json": 5, table: 10}, false},
		{nil, false},
	} {
		if err := checkComplete(tt.saved, found); (err == nil) != tt.isComplete {
			t.Errorf("%v: %v", tt.saved, err)
		}
	}
}

// After a disk error, a database stays open until the process ends.
func TestFailedDraftDoesNotBlockTheNext(t *testing.T) {
	s := newStore(t)
	owner := store.Identity{Network: network}
	dataDir := filepath.Join("wiped", state.DataDir)
	data, err := store.OpenDisposable(filepath.Join(s.dir.Path(), dataDir), owner, nil)
	check(t, err)
	check(t, data.Close())

	failed, err := s.Begin("failed")
	check(t, err)
	check(t, failed.CopyAtRest())
	data, err = store.OpenDisposable(filepath.Join(failed.path, dataDir), owner, nil)
	check(t, err)
	defer data.Close()

	next, err := s.Begin("two")
	check(t, err)
	defer next.Discard()
	check(t, next.CopyAtRest())
	_, err = next.Commit(Nodes{Network: network, Stock: []string{"wiped"}})
	check(t, err)

	if entries, err := os.ReadDir(s.path()); len(entries) != 2 && runtime.GOOS != "windows" {
		t.Errorf("got the entries %v, %v, want only the two checkpoints", entries, err)
	}
}
