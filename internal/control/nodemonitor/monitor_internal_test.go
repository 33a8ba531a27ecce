package nodemonitor

import (
	"testing"

	apitypes "k8s.io/apimachinery/pkg/types"
)

// Each poll moves the cursor of a test. If that caused a poll, the monitor would never pause.
func TestNewCursorCausesNoPoll(t *testing.T) {
	var name apitypes.NamespacedName
	w := &worker{wake: make(chan struct{}, 1)}
	m := NewMonitor(Timing{})
	m.networks[name] = w

	var n Network
	n.Ledger.Blocks = 7
	if m.Track(name, n); len(w.wake) > 0 || m.desiredNetwork(w).Ledger.Blocks != 7 {
		t.Errorf("%d polls are requested, with the orders %+v", len(w.wake), m.desiredNetwork(w).Ledger)
	}

	n.IsTested = true
	if m.Track(name, n); len(w.wake) == 0 {
		t.Error("another change causes no poll")
	}
}
