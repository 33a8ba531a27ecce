package atomicfile

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/testkits/windowsfstest"
)

func TestRenameWaitsForReadersOnWindows(t *testing.T) {
	for _, opened := range []string{"new", "old"} {
		synctest.Test(t, func(t *testing.T) {
			dir := t.TempDir()
			for _, name := range []string{"new", "old"} {
				if err := Write(filepath.Join(dir, name), []byte(name), 0o600); err != nil {
					t.Fatal(err)
				}
			}

			disk := windowsfstest.New(vfs.Default)
			reader, err := disk.Open(filepath.Join(dir, opened))
			if err != nil {
				t.Fatal(err)
			}

			from := filepath.Join(dir, "new")
			to := filepath.Join(dir, "old")
			if Rename(disk, from, to) == nil || Remove(disk, filepath.Join(dir, opened)) == nil {
				t.Fatalf("%s was changed while it was open", opened)
			}

			time.AfterFunc(busyTimeout/2, func() { reader.Close() })
			if err := Rename(disk, from, to); err != nil {
				t.Fatal(err)
			}

			if got, err := os.ReadFile(to); string(got) != "new" {
				t.Errorf("the file contains %q: %v", got, err)
			}
		})
	}
}
