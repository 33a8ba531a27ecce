package logs_test

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/posnet/posnet/internal/localnet/logs"
)

// newTestWriter returns a writer and the warnings that it has reported.
func newTestWriter(file io.Writer) (*logs.StderrWriter, *[]string) {
	var warnings []string
	r := logs.NewStderrWriter(file, "alice", func(w logs.Warning) {
		if age := time.Since(w.Time); age < 0 || age > time.Minute {
			w.Text += " at " + w.Time.String()
		}
		warnings = append(warnings, fmt.Sprintf("%s %v %s", w.Node, w.Error, w.Text))
	})
	return r, &warnings
}

func checkEqual(t *testing.T, what, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("%s:\n%s\nwant\n%s", what, got, want)
	}
}

func TestStderrWriterWarnings(t *testing.T) {
	var file, source strings.Builder
	log := slog.New(slog.NewJSONHandler(&source, nil)).With("node", "alice")
	log.Info("not a warning", "height", 1)
	log.With("peer", "bob").Warn("cannot connect", "address", "127.0.0.1:1", "attempts", 3)
	log.Error("cannot continue", "error", errors.New("disk \x1b[2J full\n"))
	source.WriteString(`{"level":"WARN","msg":"without a time"}` + "\n")

	r, warnings := newTestWriter(&file)
	if _, err := io.Copy(r, iotest.HalfReader(strings.NewReader(source.String()))); err != nil {
		t.Fatal(err)
	}
	checkEqual(t, "the file", file.String(), source.String())
	checkEqual(t, "warnings", strings.Join(*warnings, "\n"), `alice false cannot connect address=127.0.0.1:1 attempts=3 peer=bob
alice true cannot continue error=disk  [2J full 
alice false without a time`)
	checkEqual(t, "the reason", r.ExitReason(), "")
}

func TestStderrWriterExitReason(t *testing.T) {
	for _, tt := range []struct{ text, want string }{
		{"Error: storage: no space left\n", "storage: no space left"},
		{`{"level":"INFO","msg":"node started"}` + "\npanic: index out of range\n\ngoroutine 1 [running]:\n", "panic: index out of range"},
		{"Error: cut o", "cut o"},
		{"reward is 2\npanic: first\npanic: second\n", "panic: first"},
		{"unknown option\ntry --help\n", "unknown option"},
	} {
		r, _ := newTestWriter(io.Discard)
		fmt.Fprint(r, tt.text)
		checkEqual(t, "the reason", r.ExitReason(), tt.want)
		if r.IsStarted() != strings.Contains(tt.text, "node started") {
			t.Errorf("after %q, IsStarted is %v", tt.text, r.IsStarted())
		}
	}
}

func TestStderrWriterFullDisk(t *testing.T) {
	r, warnings := newTestWriter(fullDiskWriter{})
	for range 3 {
		if _, err := fmt.Fprintln(r, `{"level":"ERROR","msg":"disk full"}`); err != nil {
			t.Fatal(err)
		}
	}
	if len(*warnings) != 3 {
		t.Errorf("warnings %q, want three", *warnings)
	}
}

type fullDiskWriter struct{}

func (fullDiskWriter) Write([]byte) (int, error) { return 0, errors.New("no space left on device") }

func TestStderrWriterLongLine(t *testing.T) {
	var file strings.Builder
	r, _ := newTestWriter(&file)
	long := strings.Repeat("x", 1<<20)
	for rest := long; rest != ""; rest = rest[1<<10:] {
		fmt.Fprint(r, rest[:1<<10])
	}
	if written := file.Len(); written < len(long)-128<<10 {
		t.Errorf("%d bytes of a long line are not written", len(long)-written)
	}
}
