package p2p

import (
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/types"
)

// Fault is what the mesh does to the messages to and from one peer, for a test. Connections stay open,
// so that the peer is back as soon as the fault ends.
type Fault struct {
	Disconnected bool          // no messages in either direction; the Handler is notified of a LinkDown
	Delay        time.Duration // of messages to the peer, which stay in order

	// Cut drops the messages to the peer, and the Handlers of both ends are not notified. Heartbeats
	// continue, because the peer would close a silent link, and with it the other direction.
	Cut bool
}

// FaultStatus is a fault with the numbers of messages that crossed the links since it was set,
// including those that were dropped on arrival.
type FaultStatus struct {
	Fault
	Sent, Received uint64
}

// peerFault is the fault of a peer, the zero Fault if it has none. It remains when the peer reconnects.
type peerFault struct {
	Fault
	sent, received atomic.Uint64
}

// FaultSource covers the moments at which a call of SetFaults would come too late. Its fields can be nil.
type FaultSource struct {
	// OfNewPeer returns the fault of a peer that SetFaults did not list. It must not call the mesh.
	OfNewPeer func(name string) Fault
	// BeforeWrite is called before queued messages leave, and may call SetFaults. The process may have been frozen.
	BeforeWrite func()
}

// SetFaultSource must be called before Start.
func (m *Mesh) SetFaultSource(s FaultSource) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.faultSource = s
}

// SetFaults replaces the faults of all peers. A fault that does not change keeps its counters.
func (m *Mesh) SetFaults(faults map[types.PublicKey]Fault) {
	m.mu.Lock()
	old := m.faults
	m.faults = map[types.PublicKey]*peerFault{}
	for key, f := range faults {
		if m.faults[key] = old[key]; old[key] == nil || old[key].Fault != f {
			m.faults[key] = &peerFault{Fault: f}
		}
	}
	var changed []*peer
	for _, p := range m.peers {
		before := p.fault.Load().Fault
		if m.updateFault(p); p.fault.Load().Fault != before {
			changed = append(changed, p)
			p.wakeWriters()
			m.dropIfDisconnected(p)
		}
	}
	m.mu.Unlock()
	for _, p := range changed {
		m.notifyHandler(p)
	}
}

// updateFault applies the current fault to a peer. The caller holds m.mu.
func (m *Mesh) updateFault(p *peer) {
	f := m.faults[p.Key]
	if f == nil {
		f = &peerFault{}
		if m.faultSource.OfNewPeer != nil {
			f.Fault = m.faultSource.OfNewPeer(p.Name)
		}
	}
	p.fault.Store(f)
}

func (p *peer) currentFault() Fault { return p.fault.Load().Fault }

// wakeWriters releases the messages that the current fault no longer holds. The caller holds Mesh.mu.
func (p *peer) wakeWriters() {
	for _, l := range p.links {
		if l != nil {
			l.queue.signal()
		}
	}
}

// dropIfDisconnected frees the line of the messages to a peer that a fault disconnects. The caller holds m.mu.
func (m *Mesh) dropIfDisconnected(p *peer) {
	for _, l := range p.links {
		if l != nil && p.currentFault().Disconnected {
			m.shaper.drop(l)
		}
	}
}

// Faults returns the current faults.
func (m *Mesh) Faults() map[types.PublicKey]FaultStatus {
	m.mu.RLock()
	defer m.mu.RUnlock()
	out := map[types.PublicKey]FaultStatus{}
	for key, f := range m.faults {
		out[key] = FaultStatus{Fault: f.Fault, Sent: f.sent.Load(), Received: f.received.Load()}
	}
	return out
}

// usableLinks returns the links without a fault that disconnects the peer. The caller holds Mesh.mu.
func (p *peer) usableLinks() linkPair {
	if p.fault.Load().Disconnected {
		return linkPair{}
	}
	return p.links
}
