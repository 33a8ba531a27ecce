package store

import (
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/posnet/posnet/node/types"
	"go.uber.org/goleak"
)

var testIdentity = Identity{Network: types.Hash{1}, Validator: types.PublicKey{2}, Name: "alice"}

func openTest(t testing.TB, dir string) *Data {
	t.Helper()
	data, err := Open(dir, testIdentity, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := data.Close(); err != nil {
			t.Error(err)
		}
	})
	return data
}

func openInMemory(t testing.TB, disk vfs.FS) *Data {
	t.Helper()
	data, err := OpenFS(disk, "/data", testIdentity, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { data.Close() })
	return data
}

// testCommit returns the commit of a height. Its content depends on the height only.
func testCommit(h uint64) Commit {
	c := Commit{
		Height:      h,
		Block:       fmt.Appendf(nil, "block %d", h),
		Certificate: fmt.Appendf(nil, "certificate %d", h),
		State:       []Change{{Key: []byte("height"), Value: fmt.Append(nil, h)}, {Key: fmt.Appendf(nil, "account %d", h%5), Value: fmt.Append(nil, h)}},
		Meta:        []Change{{Key: fmt.Appendf(nil, "seed/%03d", h), Value: fmt.Append(nil, h)}},
	}
	for i := range h % 4 {
		c.Records = append(c.Records, types.SumHash(fmt.Appendf(nil, "record %d of %d", i, h)))
	}
	return c
}

func commitUpTo(t testing.TB, s Store, head uint64) {
	t.Helper()
	for h := s.Head() + 1; h <= head; h++ {
		if err := s.Commit(testCommit(h)); err != nil {
			t.Fatal(err)
		}
	}
}

// checkContents checks that a store contains exactly the heights 1 to head.
func checkContents(t testing.TB, s Store, head uint64) {
	t.Helper()
	if s.Head() != head {
		t.Fatalf("head %d, want %d", s.Head(), head)
	}
	for h := uint64(1); h <= head; h++ {
		want := testCommit(h)
		block, certificate, err := s.Block(h)
		if err != nil || string(block) != string(want.Block) || string(certificate) != string(want.Certificate) {
			t.Fatalf("block %d: %q, %q, %v", h, block, certificate, err)
		}
		for i, id := range want.Records {
			if at, index, ok, err := s.RecordLocation(id); at != h || index != uint32(i) || !ok || err != nil {
				t.Fatalf("record %d of %d: at %d, %d, %v, %v", i, h, at, index, ok, err)
			}
		}
		if v, ok, err := s.Meta(want.Meta[0].Key); string(v) != fmt.Sprint(h) || !ok || err != nil {
			t.Fatalf("metadata of %d: %q, %v, %v", h, v, ok, err)
		}
	}
	if head == 0 {
		return
	}
	state := stateOf(t, s)
	if state["height"] != fmt.Sprint(head) {
		t.Fatalf("the state has height %s, the head is %d", state["height"], head)
	}
}

func stateOf(t testing.TB, s Store) map[string]string {
	t.Helper()
	state, last := map[string]string{}, ""
	err := s.State(func(key, value []byte) error {
		if len(state) > 0 && string(key) <= last {
			t.Fatalf("the state is not sorted: %q after %q", key, last)
		}
		last = string(key)
		state[last] = string(value)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return state
}

// wantError checks that an error contains all parts.
func wantError(t testing.TB, err error, parts ...string) {
	t.Helper()
	if err == nil {
		t.Fatalf("no error; want one with %q", parts)
	}
	for _, p := range parts {
		if !strings.Contains(err.Error(), p) {
			t.Errorf("error %q does not contain %q", err, p)
		}
	}
	if strings.Contains(err.Error(), "\n") {
		t.Errorf("error %q has more than one line", err)
	}
}

func TestMain(m *testing.M) {
	if os.Getenv(isolatedVariable) != "" {
		os.Exit(m.Run())
	}

	runFailingProcess()
	runChildProcess()

	code := m.Run()
	if err := goleak.Find(expectedGoroutines...); code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// expectedGoroutines starts with those that Pebble leaves behind if it cannot open a database, or if a store was not closed.
var expectedGoroutines = []goleak.Option{
	goleak.IgnoreTopFunction("github.com/cockroachdb/pebble/v2.(*ConcurrencyLimitScheduler).periodicGranter"),
}

// allowFailedDatabases ignores the goroutines of a fuzz target. A database that finds corruption in the background keeps them.
func allowFailedDatabases(f *testing.F) {
	goleak.VerifyNone(f, expectedGoroutines...)
	f.Cleanup(func() { expectedGoroutines = append(expectedGoroutines, goleak.IgnoreCurrent()) })
}
