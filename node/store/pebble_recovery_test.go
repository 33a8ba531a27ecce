package store

import (
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/store/diskspace"
)

func TestLacksSpaceForRecovery(t *testing.T) {
	for name, c := range map[string]struct {
		volume diskspace.Volume
		want   bool
	}{
		"an unknown volume": {diskspace.Volume{}, false},
		"just enough":       {diskspace.Volume{Size: 1 << 30, Free: 32 << 20}, false},
		"a byte less":       {diskspace.Volume{Size: 1 << 30, Free: 32<<20 - 1}, true},
	} {
		if got := lacksSpaceForRecovery(c.volume); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestOnlyObsoleteFilesAreRemoved(t *testing.T) {
	live := []string{"000007.log", "000008.sst"}
	obsolete := map[string]bool{
		"000005.log": true, "000006.sst": true, "1000000.sst": true,
		"000007.log": false, "000008.sst": false,
		"MANIFEST-000001": false, "OPTIONS-000003": false, "LOCK": false,
		"000006.sst.bak": false, "old-000006.sst": false, "12345.log": false,
	}

	disk := vfs.NewMem()
	err := disk.MkdirAll("/chain", 0o700)
	for name := range obsolete {
		err = errors.Join(err, replaceFile(disk, "/chain/"+name, nil))
	}
	err = errors.Join(err, removeOtherFiles(disk, "/chain", live))

	left, listErr := disk.List("/chain")
	if err := errors.Join(err, listErr); err != nil {
		t.Fatal(err)
	}
	for name, want := range obsolete {
		if got, isLeft := isObsolete(name, live), slices.Contains(left, name); got != want || isLeft == want {
			t.Errorf("%s is obsolete: %v, and is left: %v", name, got, isLeft)
		}
	}
}
