package peers

import (
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/rpc/errdefs"
)

const (
	// lagGracePeriod is how long a node may be behind before it is not ready. Blocks may
	// be on their way, and a peer may have announced blocks that do not exist.
	lagGracePeriod = 5 * time.Second
	// maxLag is the number of confirmed blocks that a node may be behind during the grace
	// period. The fastest chain commits fewer between two reports of a peer.
	maxLag = 500
	// firstReportTimeout is how long a node that has just started waits for the first
	// report of a peer. Afterwards it may be the only node that is up.
	firstReportTimeout = 5 * time.Second
)

// Readiness determines whether the node has caught up with its peers. A chain that gets no
// blocks does not make a node unready. It is safe for concurrent use.
type Readiness struct {
	tracker   *Tracker
	clock     clock.Clock
	startedAt time.Time // zero if no peers are configured

	mu          sync.Mutex
	head        uint64
	network     Heights
	behindSince time.Time // zero if the node is not behind
}

// NewReadiness returns the readiness of a node that starts now.
func NewReadiness(t *Tracker, hasPeers bool) *Readiness {
	r := &Readiness{tracker: t, clock: t.clock}
	if hasPeers {
		r.startedAt = t.clock.Now()
	}
	return r
}

// SetHead records the height of the node's chain.
func (r *Readiness) SetHead(head uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.update(head, r.network)
}

// SetHeights records the heights of the node's chain and of the network.
func (r *Readiness) SetHeights(head uint64, network Heights) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.update(head, network)
}

func (r *Readiness) update(head uint64, network Heights) {
	r.head, r.network = head, network
	switch {
	case network.Announced <= head:
		r.behindSince = time.Time{}
	case r.behindSince.IsZero():
		r.behindSince = r.clock.Now()
	}
}

// Check returns an error if the node is not ready to serve clients.
func (r *Readiness) Check() error {
	if isStarting(r.startedAt, r.clock.Now()) && !r.tracker.HasReports() {
		return errdefs.Unavailable.Errorf("the node has just started and no peer has reported its height yet: retry in %v", firstReportTimeout)
	}
	return r.CheckLag()
}

// CheckLag returns an error if the node is behind its peers.
func (r *Readiness) CheckLag() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if isLagging(r.head, r.network, r.behindSince, r.clock.Now()) {
		return errdefs.Unavailable.Errorf("the node is catching up: it has block %d, its peers have block %d: retry later or use another node", r.head, r.network.Announced)
	}
	return nil
}

// isStarting reports whether the first report of a peer may still be on its way.
func isStarting(startedAt, now time.Time) bool {
	hasPeers := !startedAt.IsZero()
	return hasPeers && now.Sub(startedAt) < firstReportTimeout
}

// isLagging reports whether a node is too far behind the network, or has been behind for too long.
func isLagging(head uint64, network Heights, behindSince, now time.Time) bool {
	isFarBehind := network.Confirmed > head+maxLag
	isLongBehind := !behindSince.IsZero() && now.Sub(behindSince) > lagGracePeriod

	return isFarBehind || isLongBehind
}
