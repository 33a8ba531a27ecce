package state

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/testkits/windowsfstest"
)

var errCrashed = errors.New("the process is dead")

// crashingDisk makes a number of changes, and none after them.
type crashingDisk struct {
	vfs.FS
	changes int
}

func (d *crashingDisk) change(f func() error) error {
	if d.changes--; d.changes < 0 {
		return errCrashed
	}

	return f()
}

func (d *crashingDisk) Rename(from, to string) error {
	return d.change(func() error { return d.FS.Rename(from, to) })
}

func (d *crashingDisk) MkdirAll(path string, mode os.FileMode) error {
	return d.change(func() error { return d.FS.MkdirAll(path, mode) })
}

// RemoveAll counts each file as a change.
func (d *crashingDisk) RemoveAll(path string) error {
	entries, _ := os.ReadDir(path)
	for _, e := range entries {
		d.RemoveAll(filepath.Join(path, e.Name()))
	}

	return d.change(func() error { return d.FS.RemoveAll(path) })
}

type tree map[string]string

func (files tree) write(d *NetworkDir) (err error) {
	for name, text := range files {
		path := d.join(name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600))
	}

	return err
}

func readTree(d *NetworkDir) tree {
	files := tree{}
	fs.WalkDir(os.DirFS(d.path), ".", func(name string, e fs.DirEntry, _ error) error {
		if !e.IsDir() && name != markerFile && name != lockFile {
			text, _ := os.ReadFile(d.join(name))
			files[name] = string(text)
		}
		return nil
	})

	return files
}

var (
	oldNetwork = tree{
		"genesis.json": "old", "authority.json": "old", "members.json": `{"members": ["a", "b"]}`,
		"a/keys.json": "old", "a/node.log": "old", "a/data/IDENTITY": "old", "a/data/chain/1": "old",
		"b/data/IDENTITY": "old", "b/data/chain/1": "old", // its keys are lost
	}
	newNetwork = tree{
		"genesis.json": "new", "authority.json": "new", "members.json": `{"members": ["a", "c"]}`,
		"a/keys.json": "new", "c/keys.json": "new",
	}
)

func openWith(t *testing.T, dir string, files tree) *NetworkDir {
	t.Helper()
	d, err := Open(dir, "alpha")
	if err == nil {
		err = files.write(d)
	}
	if err != nil {
		t.Fatal(err)
	}

	return d
}

func TestResetSurvivesCrashAtEveryStep(t *testing.T) {
	for changes, err := 0, errCrashed; err != nil; changes++ {
		dir := t.TempDir()
		d := openWith(t, dir, oldNetwork)
		d.disk = &crashingDisk{FS: vfs.Default, changes: changes}

		want := oldNetwork
		_, err = d.Replace(newNetwork.write, func() { want = newNetwork })
		d.Close()
		if err != nil && !errors.Is(err, errCrashed) {
			t.Fatal(err)
		}

		d = openWith(t, dir, nil)
		if got := readTree(d); !maps.Equal(got, want) {
			t.Errorf("after %d changes, the files are %v, want %v", changes, got, want)
		}
		d.Close()
	}
}

func TestResetChecksBeforeItDeletes(t *testing.T) {
	for _, obstacle := range []string{"c", "c/data/results.csv"} {
		want := maps.Clone(oldNetwork)
		want[obstacle] = "precious"
		d := openWith(t, t.TempDir(), want)

		_, err := d.Replace(newNetwork.write, func() { t.Error("the old network was stopped") })
		if got := readTree(d); err == nil || !maps.Equal(got, want) {
			t.Errorf("with %s: files %v, error %v", obstacle, got, err)
		}
		d.Close()
	}
}

// Windows cannot delete an open file. Only a log may then stay: old data would join the new chain.
func TestResetWithAnOpenFileOnWindows(t *testing.T) {
	for opened, mayStay := range map[string]bool{"a/node.log": true, "a/data/chain/1": false, "a/keys.json": false} {
		synctest.Test(t, func(t *testing.T) {
			d := openWith(t, t.TempDir(), oldNetwork)
			defer d.Close()

			d.disk = windowsfstest.New(vfs.Default)
			viewer, err := d.disk.Open(d.join(opened))
			if err != nil {
				t.Fatal(err)
			}

			_, err = d.Replace(newNetwork.write, func() {})
			if hasNewChain := readTree(d)["genesis.json"] == "new"; (err == nil) != mayStay || hasNewChain != mayStay {
				t.Errorf("with %s open: files %v, error %v", opened, readTree(d), err)
			}

			want := newNetwork
			if mayStay {
				want = merged(newNetwork, tree{opened: "old"})
			}
			if err := errors.Join(viewer.Close(), d.finishReset()); err != nil || !maps.Equal(readTree(d), want) {
				t.Errorf("once %s is closed: files %v, error %v", opened, readTree(d), err)
			}
		})
	}
}

func merged(trees ...tree) tree {
	all := tree{}
	for _, files := range trees {
		maps.Copy(all, files)
	}
	return all
}

func TestRevertSurvivesCrashAtEveryStep(t *testing.T) {
	kept := tree{"checkpoints.d/one/genesis.json": "saved", "retention.json": "declared", "a/node.log": "old"}
	before := merged(oldNetwork, kept, tree{"reverts.json": "1", "stakes.json": "old", "b/node.log": "old"})
	restored := merged(newNetwork, tree{"reverts.json": "2", "a/data/IDENTITY": "new", "a/data/chain/2": "new"})

	for changes, err := 0, errCrashed; err != nil; changes++ {
		dir := t.TempDir()
		d := openWith(t, dir, before)
		d.disk = &crashingDisk{FS: vfs.Default, changes: changes}

		want := before
		_, err = d.Replace(restored.write, func() { want = merged(restored, kept) })
		d.Close()
		if err != nil && !errors.Is(err, errCrashed) {
			t.Fatal(err)
		}

		d = openWith(t, dir, nil)
		if got := readTree(d); !maps.Equal(got, want) {
			t.Errorf("after %d changes, the files are %v, want %v", changes, got, want)
		}
		if _, err := d.Reset(); err != nil || len(readTree(d)) > 0 {
			t.Errorf("a reset leaves %v: %v", readTree(d), err)
		}
		d.Close()
	}
}
