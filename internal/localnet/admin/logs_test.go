package admin

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func appendTo(t *testing.T, path, text string) {
	t.Helper()
	old, _ := os.ReadFile(path)
	os.MkdirAll(filepath.Dir(path), 0o700)
	if err := os.WriteFile(path, append(old, text...), 0o600); err != nil {
		t.Fatal(err)
	}
}

func record(second int) string {
	return fmt.Sprintf(`{"time":"2026-01-02T03:04:%02dZ","level":"INFO","msg":"%d"}`+"\n", second, second)
}

func TestLogReader(t *testing.T) {
	dir := t.TempDir()
	log := dir + "/a/node.log"
	r := NewLogReader(dir, "")
	expect := func(tail int, want string) {
		t.Helper()
		lines, err := r.Read(tail)
		var got []string
		for _, l := range lines {
			got = append(got, fmt.Sprint(l.fields()["msg"]))
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("lines %q, error %v, want %s", got, err, want)
		}
	}

	appendTo(t, log, record(1)+record(3)+"panic\n"+record(5)[:9])
	appendTo(t, dir+"/network.log", record(2)+record(4))
	expect(4, "2 3 panic 4")
	expect(-1, "")

	// The incomplete line ends, and the log is rotated.
	appendTo(t, log, record(5)[9:])
	os.Rename(log, log+".1")
	appendTo(t, log, record(6))
	expect(-1, "5 6")

	// A reset replaces the log by a longer one, and adds a node.
	os.Remove(log)
	appendTo(t, log, record(7)+record(9))
	appendTo(t, dir+"/b/node.log", record(8))
	expect(-1, "7 8 9")
}

func FuzzLogReader(f *testing.F) {
	f.Add(record(1) + "null\n\n{\"time\":1}\n{\"msg\":[1e999]}\n\xff\n{")

	f.Fuzz(func(t *testing.T, text string) {
		dir := t.TempDir()
		appendTo(t, dir+"/a/node.log", text)

		lines, err := NewLogReader(dir, "a").Read(-1)
		if err != nil || len(lines) != strings.Count(text, "\n") {
			t.Fatalf("%d lines, error %v", len(lines), err)
		}
		for _, l := range lines {
			if !json.Valid([]byte(l.JSON())) || !strings.Contains(l.String(), " a: ") {
				t.Errorf("%q is printed as %q and %q", l.text, l.JSON(), l)
			}
		}
	})
}

func TestLongLinesAreCut(t *testing.T) {
	dir := t.TempDir()
	long := strings.Repeat("x", 2*maxLogLineBytes)
	appendTo(t, dir+"/a/node.log", long+"\n"+record(1)+long)

	r := NewLogReader(dir, "a")
	lines, err := r.Read(-1)
	if err != nil || len(lines) != 2 || !lines[0].isRecord || len(lines[1].text) != maxLogLineBytes { // the file is newer than the record
		t.Fatalf("got %d lines, or other ones, and the error %v", len(lines), err)
	}

	appendTo(t, dir+"/a/node.log", "\n")
	if lines, err := r.Read(-1); err != nil || len(lines) != 1 {
		t.Errorf("after the end of the last line: got %d lines, and the error %v", len(lines), err)
	}
}
