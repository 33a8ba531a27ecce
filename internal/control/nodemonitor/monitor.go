package nodemonitor

import (
	"context"
	"reflect"
	"sync"

	apitypes "k8s.io/apimachinery/pkg/types"
)

// maxConcurrentPolls is the number of networks that are polled at a time. It limits the memory for responses.
const maxConcurrentPolls = 64

// Monitor polls networks in the background. It is a manager.Runnable of controller-runtime. Its
// methods are safe for concurrent use and do not block.
type Monitor struct {
	timing Timing
	slots  chan struct{} // one per network that is being polled

	mu       sync.Mutex
	onChange func(apitypes.NamespacedName)
	stopped  bool
	networks map[apitypes.NamespacedName]*worker
	wg       sync.WaitGroup
}

// NewMonitor returns a monitor without networks.
func NewMonitor(t Timing) *Monitor {
	return &Monitor{timing: t.WithDefaults(), slots: make(chan struct{}, maxConcurrentPolls), networks: map[apitypes.NamespacedName]*worker{}}
}

// Start waits until ctx ends and then stops all polls.
func (m *Monitor) Start(ctx context.Context) error {
	<-ctx.Done()
	m.mu.Lock()
	m.stopped = true
	for _, w := range m.networks {
		w.cancel()
	}
	m.mu.Unlock()
	m.wg.Wait()
	return nil
}

// OnChange sets the function that is called with each network whose snapshot has changed. It
// must not block or call the monitor.
func (m *Monitor) OnChange(f func(apitypes.NamespacedName)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.onChange = f
}

// Track starts polling a network, or updates what is polled.
func (m *Monitor) Track(name apitypes.NamespacedName, n Network) {
	m.mu.Lock()
	defer m.mu.Unlock()
	w := m.networks[name]
	if w != nil && w.network.ID != n.ID { // a new network with the same name
		w.cancel()
		w = nil
	}
	if w == nil && m.stopped {
		return
	}
	if w == nil {
		ctx, cancel := context.WithCancel(context.Background())
		w = &worker{monitor: m, name: name, network: n, cancel: cancel, wake: make(chan struct{}, 1)}
		w.clock = m.timing.Clock
		m.networks[name] = w
		w.start(ctx)
	}

	w.network.Ledger.Blocks = n.Ledger.Blocks // it follows from each poll, and must not cause the next one
	if !reflect.DeepEqual(w.network, n) {
		w.network = n
		w.pollSoon()
	}
}

// Forget stops polling a network.
func (m *Monitor) Forget(name apitypes.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if w := m.networks[name]; w != nil {
		w.cancel()
		delete(m.networks, name)
	}
}

// Snapshot returns the result of the last poll of a network; nil: there was none yet.
func (m *Monitor) Snapshot(name apitypes.NamespacedName) *Snapshot {
	m.mu.Lock()
	defer m.mu.Unlock()
	if w := m.networks[name]; w != nil {
		return w.snapshot
	}
	return nil
}

func (m *Monitor) desiredNetwork(w *worker) Network {
	m.mu.Lock()
	defer m.mu.Unlock()
	return w.network
}

// publish stores a snapshot. It reports one that differs from the last one, and each while a test runs.
func (m *Monitor) publish(w *worker, s *Snapshot) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.networks[w.name] != w {
		return
	}

	isNews := w.network.IsTested || !w.snapshot.isEquivalent(s)
	w.snapshot = s // its time tells a network that is idle from polls that are late
	if isNews && m.onChange != nil {
		m.onChange(w.name)
	}
}
