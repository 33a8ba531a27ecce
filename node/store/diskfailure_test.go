package store

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// hookedFS calls a hook before each write operation.
type hookedFS struct {
	vfs.FS
	before func() error
}

type hookedFile struct {
	vfs.File
	before func() error
}

func (h *hookedFS) file(f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return &hookedFile{f, h.before}, nil
}

func (h *hookedFS) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if err := h.before(); err != nil {
		return nil, err
	}
	return h.file(h.FS.Create(name, c))
}

func (h *hookedFS) OpenReadWrite(name string, c vfs.DiskWriteCategory, o ...vfs.OpenOption) (vfs.File, error) {
	return h.file(h.FS.OpenReadWrite(name, c, o...))
}

func (h *hookedFS) ReuseForWrite(from, to string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if err := h.before(); err != nil {
		return nil, err
	}
	return h.file(h.FS.ReuseForWrite(from, to, c))
}

func (h *hookedFS) OpenDir(name string) (vfs.File, error) { return h.file(h.FS.OpenDir(name)) }

func (h *hookedFS) Rename(from, to string) error {
	if err := h.before(); err != nil {
		return err
	}
	return h.FS.Rename(from, to)
}

func (f *hookedFile) Write(b []byte) (int, error) {
	if err := f.before(); err != nil {
		return 0, err
	}
	return f.File.Write(b)
}

func (f *hookedFile) WriteAt(b []byte, at int64) (int, error) {
	if err := f.before(); err != nil {
		return 0, err
	}
	return f.File.WriteAt(b, at)
}

func (f *hookedFile) Sync() error {
	if err := f.before(); err != nil {
		return err
	}
	return f.File.Sync()
}

func (f *hookedFile) SyncData() error {
	if err := f.before(); err != nil {
		return err
	}
	return f.File.SyncData()
}

// workload signs and commits some heights like a validator, one or several at a time. It counts
// acknowledged writes.
type workload struct{ signed, committed atomic.Uint64 }

func (s *workload) run(disk vfs.FS, heights uint64) error {
	data, err := OpenFS(disk, "/data", testIdentity, testLogger)
	if err != nil {
		return err
	}
	err = s.commitHeights(data, heights)
	return errors.Join(err, data.Close())
}

func (s *workload) commitHeights(data *Data, heights uint64) error {
	var group []Commit
	for h := data.Store.Head() + 1; h <= heights; h++ {
		if err := saveSigned(data.SignState, h); err != nil {
			return err
		}
		s.signed.Store(h)
		if group = append(group, testCommit(h)); groupEnd(h) > h {
			continue
		}
		if err := data.Store.Commit(group...); err != nil {
			return err
		}
		group = nil
		s.committed.Store(h)
	}
	return nil
}

// groupEnd returns the last height of the commit that includes h. Every third height is committed
// together with the next one.
func groupEnd(h uint64) uint64 {
	if h%3 == 0 {
		return h + 1
	}
	return h
}

// checkAfterCrash opens a data directory and returns an error if acknowledged data is missing.
func checkAfterCrash(disk vfs.FS, dir string, signed, committed uint64) error {
	data, err := OpenFS(disk, dir, testIdentity, testLogger)
	if err != nil {
		return err
	}
	defer data.Close()
	head := data.Store.Head()
	if head != committed && head != groupEnd(committed+1) {
		return fmt.Errorf("the head is %d after %d was acknowledged", head, committed)
	}
	if head > 0 {
		if block, _, err := data.Store.Block(head); err != nil || string(block) != string(testCommit(head).Block) {
			return fmt.Errorf("block %d is %q, %w", head, block, err)
		}
	}
	// A write that was not acknowledged can be torn or complete.
	votes, lock, err := signedHeights(data.SignState)
	if err != nil {
		return err
	}
	if votes < signed || votes > signed+1 || lock < signed || lock > votes || votes == 0 && !data.SignState.Uncertain() {
		return fmt.Errorf("the double-sign state is of heights %d and %d after %d was acknowledged; uncertain: %v", votes, lock, signed, data.SignState.Uncertain())
	}
	return nil
}

// TestPowerCutAtEveryWrite simulates a power failure before every write. Synced data is preserved,
// and any part of the rest.
func TestPowerCutAtEveryWrite(t *testing.T) {
	disk := vfs.NewCrashableMem()
	var s workload
	var mu sync.Mutex
	cuts := 0
	hooked := &hookedFS{FS: disk, before: func() error {
		mu.Lock()
		defer mu.Unlock()
		cuts++
		signed, committed := s.signed.Load(), s.committed.Load()
		for _, percent := range []int{0, 50} {
			source := rand.New(rand.NewPCG(uint64(cuts), uint64(percent)))
			clone := disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: source})
			if err := checkAfterCrash(clone, "/data", signed, committed); err != nil {
				t.Errorf("power cut before write %d, %d%% of unsynced data preserved: %v", cuts, percent, err)
			}
		}
		return nil
	}}
	for _, heights := range []uint64{3, 3, 6} { // with restarts between
		if err := s.run(hooked, heights); err != nil {
			t.Fatal(err)
		}
	}
	if cuts < 50 {
		t.Errorf("only %d writes: is the hook still called?", cuts)
	}
}

// TestDiskFailureEndsTheProcess makes the disk fail permanently at every write, each time in a new
// process. The process must exit with a message, and all acknowledged data must exist afterwards.
// The second case has a log to replay while opening the database.
func TestDiskFailureEndsTheProcess(t *testing.T) {
	suitetest.Long(t)

	for _, tt := range []struct {
		name   string
		errno  syscall.Errno
		before uint64 // heights written by a killed process before
	}{{"full disk", syscall.ENOSPC, 0}, {"broken disk after a kill", syscall.EIO, 2}} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.before == 0 {
				suitetest.FullOnly(t, "a full disk at each write of a new database")
			}

			t.Parallel()
			prepared := t.TempDir()
			if tt.before > 0 {
				startFailingProcess(t, failingProcess{Dir: prepared, Heights: tt.before})
			}
			writes := 1
			for ; ; writes++ {
				dir := t.TempDir()
				if err := os.CopyFS(dir, os.DirFS(prepared)); err != nil {
					t.Fatal(err)
				}
				c := failingProcess{Dir: dir, Heights: tt.before + 4, FailAt: int64(writes), Errno: tt.errno}
				out, err := startFailingProcess(t, c)
				if err == nil {
					break // all writes succeeded
				}
				var signed, committed uint64
				if _, scanErr := fmt.Sscanf(out, "signed %d committed %d", &signed, &committed); scanErr != nil || !strings.Contains(out, tt.errno.Error()) {
					t.Fatalf("disk failure at write %d, exit: %v, output:\n%s", writes, err, out)
				}
				if err := checkAfterCrash(vfs.Default, dir, max(signed, tt.before), max(committed, tt.before)); err != nil {
					t.Fatalf("disk failure at write %d: %v", writes, err)
				}
			}
			if writes < 20 {
				t.Errorf("only %d writes: is the hook still called?", writes)
			}
		})
	}
}

// failingProcess commits heights until the disk fails at a write (0: never), and exits without
// closing anything.
type failingProcess struct {
	Dir     string
	Heights uint64
	FailAt  int64
	Errno   syscall.Errno
}

// failingVariable makes the test binary run as a failingProcess.
const failingVariable = "POSNET_STORAGE_TEST_FAILING"

func startFailingProcess(t *testing.T, c failingProcess) (out string, err error) {
	t.Helper()
	text, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0])
	cmd.Env = append(os.Environ(), failingVariable+"="+string(text))
	output, err := cmd.CombinedOutput()
	if ctx.Err() != nil {
		t.Fatalf("the process hangs, output:\n%s", output)
	}
	return string(output), err
}

// runFailingProcess runs the process if the environment variable is set.
func runFailingProcess() {
	text := os.Getenv(failingVariable)
	if text == "" {
		return
	}
	var c failingProcess
	err := json.Unmarshal([]byte(text), &c)
	if err == nil {
		err = c.run()
	}
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	os.Exit(0)
}

func (c failingProcess) run() error {
	var s workload
	var writes atomic.Int64
	disk := &hookedFS{FS: vfs.Default, before: func() error {
		switch n := writes.Add(1); {
		case c.FailAt == 0 || n < c.FailAt:
			return nil
		case n == c.FailAt:
			fmt.Printf("signed %d committed %d\n", s.signed.Load(), s.committed.Load())
		}
		return c.Errno
	}}
	data, err := OpenFS(disk, c.Dir, testIdentity, testLogger)
	if err != nil {
		return err
	}
	return s.commitHeights(data, c.Heights)
}
