package bench

import (
	"io/fs"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/store"
)

// reportDisk reports the size of the tables of a stopped node. Its write-ahead logs do not grow with the chain.
func reportDisk(b *testing.B, dataDir string, records int) {
	stored, err := store.OpenReadOnly(dataDir, nil)
	check(b, err)
	blocks := stored.Head()
	check(b, stored.Close())

	flushed, err := store.OpenDisposable(dataDir, stored.Identity, nil) // turns the logs into tables
	check(b, err)
	check(b, flushed.Close())

	var bytes float64
	check(b, filepath.WalkDir(dataDir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".sst" {
			return err
		}

		info, err := entry.Info()
		if err == nil {
			bytes += float64(info.Size())
		}
		return err
	}))

	b.ReportMetric(bytes/mebibyte, "disk-MiB")
	reportCount(b, "disk-B", bytes, float64(blocks), float64(records))
}
