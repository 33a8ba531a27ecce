package faults_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/posnet/posnet/internal/testkits/processes"
)

// diskBytes is a mount option. The size suffices for the data of the longest run.
const diskBytes = "size=256m"

// smallDisk is a tmpfs with the data of a node. Mounting it requires root.
type smallDisk struct {
	t    *testing.T
	path string
}

// mountDisk moves the data of a stopped node to a new tmpfs. It reports whether that is permitted.
func mountDisk(t *testing.T, p *processes.Process) (*smallDisk, bool) {
	t.Helper()
	d := &smallDisk{t, p.DataDir()}
	aside := d.path + ".aside"
	d.must(os.Rename(d.path, aside))
	d.must(os.Mkdir(d.path, 0o700))
	if err := syscall.Mount("tmpfs", d.path, "tmpfs", 0, diskBytes); err != nil {
		t.Logf("  cannot mount a tmpfs (%v)", err)
		d.must(os.Remove(d.path))
		d.must(os.Rename(aside, d.path))
		return nil, false
	}
	t.Cleanup(func() { _ = syscall.Unmount(d.path, syscall.MNT_DETACH) }) // if the test failed
	d.must(os.CopyFS(d.path, os.DirFS(aside)))
	d.must(os.RemoveAll(aside))
	return d, true
}

// leave moves the data back and unmounts the tmpfs.
func (d *smallDisk) leave() {
	d.t.Helper()
	aside := d.path + ".aside"
	d.must(os.CopyFS(aside, os.DirFS(d.path)))
	d.must(syscall.Unmount(d.path, 0))
	d.must(os.Remove(d.path))
	d.must(os.Rename(aside, d.path))
}

// filler is the name of the entry that fills the disk.
const filler = "lost+found"

// fill fills the disk completely.
func (d *smallDisk) fill() {
	d.t.Helper()
	f, err := os.Create(filepath.Join(d.path, filler))
	d.must(err)
	defer f.Close()
	if _, err := io.Copy(f, zeros{}); !errors.Is(err, syscall.ENOSPC) {
		d.t.Fatalf("got %v, want an error because the disk is full", err)
	}
}

// zeros is an endless reader.
type zeros struct{}

func (zeros) Read(p []byte) (int, error) { return len(p), nil }

// free deletes the filler.
func (d *smallDisk) free() { d.must(os.Remove(filepath.Join(d.path, filler))) }

// remount makes the disk read-only or writable.
func (d *smallDisk) remount(readOnly bool) {
	d.t.Helper()
	var flags uintptr
	if readOnly {
		flags = syscall.MS_RDONLY
	}
	d.must(syscall.Mount("tmpfs", d.path, "tmpfs", syscall.MS_REMOUNT|flags, diskBytes))
}

func (d *smallDisk) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}
