package converge

import (
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// HeartbeatInterval is the longest time between two renewals of status.lastHeartbeatTime. Two hundred idle networks
	// cause about 14 writes per second.
	HeartbeatInterval = 15 * time.Second
	// MaxHeartbeatAge is the age after which a status is stale. It allows for one missed renewal.
	MaxHeartbeatAge = 2 * HeartbeatInterval
)

// NeedsHeartbeat reports whether the operator renews the status of a network. A suspended network has no node to poll.
func NeedsHeartbeat(spec *v1alpha1.PosNetworkSpec, phase v1alpha1.Phase) bool {
	return !spec.Hibernate || phase != v1alpha1.PhaseHibernated
}

// IsStale reports whether the status of a network may be outdated. A heartbeat in the future means that a clock is
// wrong, so that its age is unknown. A status without a heartbeat has no age, and is not stale.
func IsStale(n *v1alpha1.PosNetwork, now time.Time) bool {
	heartbeat := n.Status.LastHeartbeatTime
	if heartbeat == nil || !NeedsHeartbeat(&n.Spec, n.Status.Phase) {
		return false
	}

	age := now.Sub(heartbeat.Time)
	return age < 0 || age > MaxHeartbeatAge
}
