package admin

import (
	"context"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
)

// wipeRecorder passes on whether each wipe accepts a loss.
type wipeRecorder struct {
	livefault.Target

	acceptsLoss chan bool
}

func (w wipeRecorder) Wipe(_ context.Context, _ string, o livefault.WipeOptions) (v1alpha1.FaultStatus, error) {
	w.acceptsLoss <- o.AcceptsLoss
	return v1alpha1.FaultStatus{}, nil
}

func TestWipeAcceptsALossOnlyIfTheUserDoes(t *testing.T) {
	dir := t.TempDir()
	target := wipeRecorder{acceptsLoss: make(chan bool, 1)}
	serve(t, openDir(t, dir), Handlers{Faults: target})
	n, err := Find(t.Context(), dir, "")
	if err != nil {
		t.Fatal(err)
	}

	for _, want := range []bool{false, true} {
		if _, err := n.Faults().Wipe(t.Context(), "wipe dave", livefault.WipeOptions{AcceptsLoss: want}); err != nil {
			t.Fatal(err)
		}
		if got := <-target.acceptsLoss; got != want {
			t.Errorf("the user accepts a loss: %v; the wipe does: %v", want, got)
		}
	}
}
