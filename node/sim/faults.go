package sim

import (
	"errors"
	"time"

	"github.com/posnet/posnet/node/store"
)

// Fault is a failure that lasts for a while. All faults are over at Scenario.HealTime.
type Fault struct {
	Span
	Name string
	// add is called with 1 at the start and with -1 at the end, because faults can overlap.
	add func(w *Simulation, n int)
}

// Span is when a fault starts and ends.
type Span struct{ From, To time.Duration }

// powerFailed is the panic that ends the process of a node during a write.
type powerFailed struct{ node *node }

// onSync runs before and after each sync of the disk. The power fails at one of them if a fault
// says so: the write is then lost, or stored without the process knowing it.
func (n *node) onSync() {
	if n.syncsUntilFailure > 0 {
		if n.syncsUntilFailure--; n.syncsUntilFailure == 0 {
			n.w.counts.PowerFailures++
			panic(powerFailed{n})
		}
	}
}

// signState is the double-sign state of a node. Its writes fail while node.signStateFails is set.
type signState struct {
	store.SignState
	*node
}

func (s signState) Save(value store.SignValue, data []byte) error {
	if s.signStateFails {
		return errDiskFull
	}
	return s.SignState.Save(value, data)
}

var errDiskFull = errors.New("no space left on device")
