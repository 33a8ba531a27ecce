package logs_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/logs"
)

func TestFileRotates(t *testing.T) {
	path := filepath.Join(t.TempDir(), "node.log")
	f, err := logs.OpenFile(path, 25)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 7 {
		if _, err := fmt.Fprintf(f, "line %04d\n", i); err != nil { // 10 bytes
			t.Fatal(err)
		}
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	checkFile(t, path, "line 0006\n")
	checkFile(t, path+".1", "line 0004\nline 0005\n")
	if _, err := f.Write([]byte("late")); !errors.Is(err, fs.ErrClosed) {
		t.Errorf("a write after Close: %v, want %v", err, fs.ErrClosed)
	}

	again, err := logs.OpenFile(path, 25)
	if err != nil {
		t.Fatal(err)
	}
	defer again.Close()
	fmt.Fprintf(again, "a longer line than before\n")
	checkFile(t, path, "a longer line than before\n")
	checkFile(t, path+".1", "line 0006\n")
}

func checkFile(t *testing.T, path, want string) {
	t.Helper()
	got, err := os.ReadFile(path)
	if err != nil || string(got) != want {
		t.Errorf("%s contains %q (error %v), want %q", filepath.Base(path), got, err, want)
	}
}

func TestOpenFileMissingDirectory(t *testing.T) {
	_, err := logs.OpenFile(filepath.Join(t.TempDir(), "none", "node.log"), 25)
	if err == nil || !strings.Contains(err.Error(), "cannot open the log") {
		t.Errorf("error %v", err)
	}
}

// TestRefusedRotation checks that lines are kept while the log cannot be renamed, and that it has a limit.
func TestRefusedRotation(t *testing.T) {
	path := filepath.Join(t.TempDir(), "node.log")
	f, err := logs.OpenFile(path, 4)
	if err := errors.Join(err, os.Mkdir(path+".1", 0o700)); err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	for i := range 6 {
		fmt.Fprintln(f, i)
	}
	checkFile(t, path, "0\n1\n2\n3\n")

	os.Remove(path + ".1")
	fmt.Fprintln(f, 6)
	checkFile(t, path, "6\n")
}
