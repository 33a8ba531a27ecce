package store

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/types"
)

// FuzzIdentity opens a directory with an arbitrary identity file. It must be rejected without
// changes, unless it belongs to this validator.
func FuzzIdentity(f *testing.F) {
	made := vfs.NewMem()
	if err := openInMemory(f, made).Close(); err != nil {
		f.Fatal(err)
	}
	good := readAll(f, made, "/data/"+IdentityFile)
	f.Add(good)
	f.Add(bytes.Replace(good, []byte(`"format": 5`), []byte(`"format": 4`), 1))
	f.Add(bytes.Replace(good, []byte("true"), []byte("false"), 1))
	f.Add(good[:len(good)/2])
	f.Add([]byte(`{"posnet": "data folder of a validator", "name": "\u001b[2J"}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		disk := vfs.NewMem()
		writeAll(t, disk, "/data/"+IdentityFile, text)
		var s dirIdentity
		var err error
		fuzzcheck.CheckMemory(t, len(text), func() { s, err = readIdentity(disk, "/data") })
		if err == nil {
			err = s.check("/data", testIdentity)
		}
		fuzzcheck.CheckError(t, err)

		same := s.Network == testIdentity.Network && s.Validator == testIdentity.Validator
		if known := s.Format == 4 || s.Format == 5; err == nil && !(same && known) {
			t.Errorf("%q is accepted", text)
		}
	})
}

// FuzzStoredBlock decodes arbitrary bytes as a stored block.
func FuzzStoredBlock(f *testing.F) {
	f.Add([]byte{0, 0, 0, 2, 'a', 'b', 'c'})
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 'a'})
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, value []byte) {
		var block, certificate []byte
		var err error
		fuzzcheck.CheckMemory(t, len(value), func() { block, certificate, err = decodeStoredBlock(7, value) })
		fuzzcheck.CheckError(t, err)
		e := types.NewEncoder("", len(value))
		e.Bytes(block)
		e.Fixed(certificate)
		if err == nil && !bytes.Equal(e.Data(), value) {
			t.Errorf("%x is split into %x and %x", value, block, certificate)
		}
	})
}

// FuzzDataDir corrupts one file of a data directory and opens it for reading and for writing. The
// content must be unchanged, or the error must say what to do.
func FuzzDataDir(f *testing.F) {
	allowFailedDatabases(f)

	disk := vfs.NewCrashableMem()
	var s workload
	for heights := uint64(3); heights <= 9; heights += 3 { // each start creates new files
		if err := s.run(disk, heights); err != nil {
			f.Fatal(err)
		}
	}
	files := listAll(f, disk, "/data")
	for i := range files {
		f.Add(uint8(i), uint16(0), []byte{1}, false)
		f.Add(uint8(i), uint16(200), []byte{0xff, 0xff, 0xff, 0xff}, false)
		f.Add(uint8(i), uint16(100), []byte{}, true)
	}
	f.Fuzz(func(t *testing.T, which uint8, at uint16, by []byte, cut bool) {
		damaged := disk.CrashClone(vfs.CrashCloneCfg{})
		name := files[int(which)%len(files)]
		content := readAll(t, damaged, name)
		if start := int(at) % (len(content) + 1); cut {
			content = content[:start]
		} else {
			for i := range min(len(by), len(content)-start) {
				content[start+i] ^= by[i]
			}
		}
		writeAll(t, damaged, name, content)
		fuzzcheck.CheckAllocationOnce(t, maxOpenBytes, func() {
			data, err := OpenFS(damaged, "/data", testIdentity, testLogger)
			if err != nil {
				fuzzcheck.CheckError(t, err)
				return
			}
			defer data.Close()
			err = s.checkContent(data)
			fuzzcheck.CheckError(t, err)
			if errors.Is(err, errUnexpectedContent) {
				t.Errorf("%s, corrupted at %d by %x (truncated: %v): %v", name, at, by, cut, err)
			}
		})
	})
}

// maxOpenBytes limits the memory for opening a small directory. Memtables are allocated with their
// full size.
const maxOpenBytes = 32 << 20

var errUnexpectedContent = errors.New("unexpected content")

// checkContent checks that the store contains only data of the workload.
func (s *workload) checkContent(data *Data) error {
	head := data.Store.Head()
	if head > s.committed.Load() {
		return errUnexpectedContent
	}
	var wrong error
	err := data.Store.Blocks(1, func(h uint64, block, certificate []byte) bool {
		if want := testCommit(h); !bytes.Equal(block, want.Block) || !bytes.Equal(certificate, want.Certificate) {
			wrong = errUnexpectedContent
		}
		return wrong == nil
	})
	if err = errors.Join(err, wrong); err != nil {
		return err
	}
	if !s.containsSigned(data.SignState) {
		return errUnexpectedContent
	}
	return nil
}

func listAll(t testing.TB, disk vfs.FS, dir string) (files []string) {
	t.Helper()
	names, err := disk.List(dir)
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(names)
	for _, name := range names {
		path := filepath.Join(dir, name)
		if info, err := disk.Stat(path); err != nil {
			t.Fatal(err)
		} else if info.IsDir() {
			files = append(files, listAll(t, disk, path)...)
		} else if name != lockFile {
			files = append(files, path)
		}
	}
	return files
}

func readAll(t testing.TB, disk vfs.FS, path string) []byte {
	t.Helper()
	file, err := disk.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(file)
	if err = errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
	return data
}

func writeAll(t testing.TB, disk vfs.FS, path string, data []byte) {
	t.Helper()
	err := disk.MkdirAll(filepath.Dir(path), os.ModePerm)
	file, failure := disk.Create(path, vfs.WriteCategoryUnspecified)
	if err = errors.Join(err, failure); err != nil {
		t.Fatal(err)
	}
	_, err = file.Write(bytes.Clone(data)) // with the race detector, the disk in memory overwrites its argument
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		t.Fatal(err)
	}
	if dir, err := disk.OpenDir(filepath.Dir(path)); err == nil {
		_ = errors.Join(dir.Sync(), dir.Close())
	}
}
