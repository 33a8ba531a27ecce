package health

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

const (
	// StuckUnreadyAfter is how long one call may block the main loop before the node is not ready:
	// many times the commit of the largest block.
	StuckUnreadyAfter = 10 * time.Second
	// StuckDeadAfter is when the node needs a restart. It leaves time to install a large snapshot,
	// and for a network disk to fail over.
	StuckDeadAfter = 2 * time.Minute
	// isolationGracePeriod is how long a full node stays ready without a validator: two dials at the
	// longest backoff.
	isolationGracePeriod = 5 * time.Second
)

// checkHeartbeat returns an error if the main loop has not run for longer than a limit. heartbeat is the uptime at
// which it last ran.
func checkHeartbeat(uptime, heartbeat, limit time.Duration) error {
	if stuck := uptime - heartbeat; stuck > limit {
		return errdefs.Unavailable.Errorf("the node has been stuck for %v: check its disk, and use another node",
			stuck.Round(time.Second))
	}
	return nil
}

// reachesValidator reports whether a node, one of its peers, or one of their peers is a validator. A
// validator without peers stays ready: it may be the last node that serves a halted chain.
//
// connected is a function, so that the main loop of a validator does not copy its peers for each report.
func reachesValidator(self types.PublicKey, validators *types.ValidatorSet, connected func() []peers.Peer) bool {
	isValidator := func(key types.PublicKey) bool {
		_, ok := validators.Find(key)
		return ok
	}

	return isValidator(self) || slices.ContainsFunc(connected(), func(p peers.Peer) bool {
		return isValidator(p.Key) || slices.ContainsFunc(p.Info.Connected, isValidator)
	})
}

// isIsolated reports whether a node has reached no validator for too long.
func isIsolated(validatorSeenAt, now time.Time) bool {
	return now.Sub(validatorSeenAt) >= isolationGracePeriod
}
