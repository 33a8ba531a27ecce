package main

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// luckyTest relies on goroutines that start at once. It has the forms of code that are easy to break with an insertion.
const luckyTest = `package a

import (
	"sync"
	"testing"
	"time"
)

func TestLucky(t *testing.T) {
	var mu sync.Mutex
	started := make(chan time.Duration, 1)
	report := func(begin time.Time, _ ...int) { started <- time.Since(begin) }

	late := 0
	for range 200 {
		go report(time.Now(), 1, 2)
	receive:
		select {
		case delay := <-started:
			mu.Lock()
			if delay > time.Millisecond {
				late++
			}
			mu.Unlock()
			break receive
		}
	}

	if late > 10 {
		t.Error("goroutines start late")
	}
}
`

func TestJitterDelaysGoroutines(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("pauses need Linux")
	}

	j := newModule(t, passing)
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(j.dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", "module "+strings.TrimSuffix(module, "/")+"\n\ngo 1.27\n")
	write("lucky_test.go", luckyTest)
	if err := os.CopyFS(filepath.Join(j.dir, "internal/testkits/jitter"), os.DirFS(root+"/internal/testkits/jitter")); err != nil {
		t.Fatal(err)
	}

	overlay, err := writeJitterOverlay(j.dir, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}

	var out strings.Builder
	_, err = runSuite(t.Context(), &out, jitterSuite(j, overlay))

	const want = "lucky_test.go:30: goroutines start late"
	if err == nil || !strings.Contains(out.String(), want) {
		t.Errorf("got %v, want an error and %q in:\n%s", err, want, &out)
	}
}
