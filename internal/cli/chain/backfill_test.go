package chain

import (
	"io"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// resumer lets backfill continue when a command writes a note.
type resumer struct {
	strings.Builder
	resume func()
}

func (r *resumer) Write(p []byte) (int, error) {
	r.resume()
	return r.Builder.Write(p)
}

// A watch that has missed blocks gets them from another node, or waits for backfill. It skips none.
func TestWatchDuringBackfill(t *testing.T) {
	suitetest.FullOnly(t, "backfill repeats a lost request after some seconds")

	design, err := topologytest.Sample("dev")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Validators = design.Spec.Validators[:2]

	n := inprocess.Start(t, design, 0)
	n.MintUntil(3)
	notes := &resumer{resume: n.Nodes[0].HoldBackfill(3)}

	for _, otherURLs := range [][]string{{n.Nodes[1].Addresses().API}, nil} {
		c, err := endpoint.Connect(t.Context(), &endpoint.Flags{URL: n.Nodes[0].Addresses().API})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		c.URLs = append(c.URLs, otherURLs...)

		w := watcher{out: io.Discard, errs: notes, started: true, count: 3}
		err = w.stream(t.Context(), c)
		if hasWaited := notes.Len() > 0; w.printed != 3 || hasWaited != (otherURLs == nil) {
			t.Fatalf("with the other nodes %q, it printed %d blocks and the notes %q: %v", otherURLs, w.printed, notes, err)
		}
	}
}
