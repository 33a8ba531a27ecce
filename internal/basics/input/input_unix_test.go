//go:build unix

package input

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

func TestInterruptEndsOnlyWaits(t *testing.T) {
	dir := t.TempDir()
	pipe, file := filepath.Join(dir, "pipe"), filepath.Join(dir, "file")
	if err := errors.Join(syscall.Mkfifo(pipe, 0o600), os.WriteFile(file, []byte("text"), 0o600)); err != nil {
		t.Fatal(err)
	}

	Interrupt()

	if _, err := ReadFile(pipe, io.ReadAll); !errors.Is(err, ErrInterrupted) {
		t.Errorf("a pipe without a writer: got %v", err)
	}
	if data, err := ReadFile(file, io.ReadAll); string(data) != "text" || err != nil {
		t.Errorf("a regular file: got %q, %v", data, err)
	}
	if _, err := ReadFile(filepath.Join(dir, "missing"), io.ReadAll); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file: got %v", err)
	}
}
