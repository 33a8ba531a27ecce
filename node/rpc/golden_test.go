package rpc_test

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

var update = flag.Bool("update", false, "write the responses to the golden files")

// TestGolden sends the lines of testdata/*.txt that start with >. The responses must equal the
// following lines with <, byte for byte. Run it with -update to write the responses to the files.
// A line that starts with < {"topic" waits for an event.
func TestGolden(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no golden files: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) { runGolden(t, file) })
	}
}

// These values are random, and have a fixed replacement in the files.
var (
	leaseToken   = regexp.MustCompile(`"token":"[^"]+"`)
	guestSession = regexp.MustCompile(`("response":{"session":")\w+`)
)

func runGolden(t *testing.T, file string) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	var address string
	if newChain := goldenChains[filepath.Base(file)]; newChain != nil {
		address = serveChain(t, newChain(), "alice")
	} else {
		options := rpc.Options{Version: "v1", QueueTimeout: 500 * time.Millisecond, Faults: &fakeFaults{}}
		address = serve(t, newGoldenBackend(), options)
	}
	s := connect(t, address)

	var out strings.Builder
	var token string // of the newest lease
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSuffix(line, "\n")

		switch {
		case strings.HasPrefix(line, `< {"topic"`):
			out.WriteString("< " + s.receive() + "\n")
		case strings.HasPrefix(line, "> "):
			response := s.request(strings.Replace(line[2:], `"token":"TOKEN"`, token, 1))
			token = cmp.Or(leaseToken.FindString(response), token)
			response = leaseToken.ReplaceAllString(response, `"token":"TOKEN"`)
			response = guestSession.ReplaceAllString(response, "${1}"+strings.Repeat("5", 64))
			out.WriteString(line + "\n< " + response + "\n")
		case !strings.HasPrefix(line, "< "):
			out.WriteString(line + "\n")
		}
	}

	if *update {
		if err := os.WriteFile(file, []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if out.String() != string(text) {
		t.Errorf("%s differs; the responses are:\n%s", file, out.String())
	}
}

// newGoldenBackend rejects some records by fixed rules, with the errors of a node.
func newGoldenBackend() *fakeBackend {
	f := newFakeBackend()
	f.onMerge = func(records []*types.Record) error {
		for i, r := range records {
			switch {
			case r.Type == types.Reading:
				return &types.RecordError{Index: i, Err: errdefs.PermissionDenied.Wrap(&types.FieldError{Field: "type", Reason: "is a reading: only guests bring readings"})}
			case r.Amount == 404:
				return errdefs.Unavailable.Errorf("The node is not caught up: it has 3 blocks, its peers 9")
			case r.Amount == 429:
				return errdefs.ResourceExhausted.Errorf("The pool is full: try again once a block has been made")
			}
		}
		return nil
	}
	return f
}
