package store

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/testkits/windowsfstest"
)

func TestWindowsRules(t *testing.T) {
	disk := windowsfstest.New(vfs.NewMem())

	// Each restart flushes a table, so that there is also a compaction.
	for height := uint64(1); height <= 2*compactionThreshold; height++ {
		data, err := OpenFS(disk, "/data", testIdentity, nil)
		if err != nil {
			t.Fatal(err)
		}

		commitUpTo(t, data.Store, height)
		signUpTo(t, data.SignState, height)
		checkContents(t, data.Store, height)

		if _, err := OpenFS(disk, "/data", testIdentity, nil); !errors.Is(err, ErrLocked) {
			t.Errorf("a second node: %v", err)
		}
		if err := data.Close(); err != nil {
			t.Fatal(err)
		}
	}

	if err := disk.RemoveAll("/data"); err != nil {
		t.Errorf("a file is still open: %v", err)
	}
}

func TestClutterIsKept(t *testing.T) {
	dir := t.TempDir()

	var added []string
	add := func(path string) {
		write(t, path, "foreign")
		added = append(added, path)
	}

	for i, sub := range []string{".", chainDir, signDir} {
		for _, name := range []string{".DS_Store", "Thumbs.db", "._IDENTITY", "notes~"} {
			add(filepath.Join(dir, sub, name))
		}
		if sub == chainDir {
			for _, path := range matches(t, dir, "chain/*") {
				add(path + "~")
				add(path + " copy")
			}
		}

		data := openTest(t, dir)
		commitUpTo(t, data.Store, uint64(i+1))
		checkContents(t, data.Store, uint64(i+1))
		if err := data.Close(); err != nil {
			t.Fatal(err)
		}
	}

	for _, path := range added {
		if got, err := os.ReadFile(path); string(got) != "foreign" {
			t.Errorf("%s contains %q: %v", path, got, err)
		}
	}
}
