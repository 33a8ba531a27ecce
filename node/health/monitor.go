// Package health answers the probes of a node, and logs a chain that stalls and a clock that is behind.
package health

import (
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

var (
	// ErrIsolated is why a full node without a path to a validator is not ready.
	ErrIsolated = errdefs.Unavailable.Errorf(
		"this full node is not connected to any validator, so its chain may be outdated: use another node")
	errChainUnknown = errdefs.Unavailable.Errorf(
		"the node may have lost blocks and waits for the chain of its peers: start or reconnect them, or use another node")
)

// Config is the configuration of a Monitor. All fields are required.
type Config struct {
	Self      types.PublicKey
	Chain     *chain.Chain
	Peers     *peers.Tracker
	Readiness *peers.Readiness
	Clock     clock.Clock

	Err              func() error // the error that has stopped the node, or nil
	MayHaveLostChain func() bool  // the node may have had blocks that it does not know of; any goroutine may call it
}

// Monitor holds what the main loop publishes for the probes, which must respond while it is stuck. Only the main
// loop may call Beat and Update. The other methods are safe for concurrent use.
type Monitor struct {
	Config
	startedAt time.Time

	heartbeat atomic.Int64 // uptime at which the main loop last looked for work
	isolated  atomic.Bool  // see ErrIsolated

	validatorSeenAt time.Time // of the main loop alone; zero if the node never reached a validator
}

// NewMonitor returns the Monitor of a node that starts now.
func NewMonitor(c Config) *Monitor { return &Monitor{Config: c, startedAt: c.Clock.Now()} }

// StartedAt returns when the node has started.
func (m *Monitor) StartedAt() time.Time { return m.startedAt }

// Uptime returns the time since the node has started.
func (m *Monitor) Uptime() time.Duration { return m.Clock.Now().Sub(m.startedAt) }

// Beat records that the main loop looks for work.
func (m *Monitor) Beat() { m.heartbeat.Store(int64(m.Uptime())) }

// IsIsolated reports whether this full node has no path to a validator.
func (m *Monitor) IsIsolated() bool { return m.isolated.Load() }

// Alive returns an error if the node needs a restart. It does not depend on peers or on new blocks: a
// restart does not help a halted chain.
func (m *Monitor) Alive() error { return m.checkMainLoop(StuckDeadAfter) }

// checkMainLoop returns an error if the main loop has failed, or has not run for a duration.
func (m *Monitor) checkMainLoop(limit time.Duration) error {
	if err := m.Err(); err != nil {
		return err
	}

	return checkHeartbeat(m.Uptime(), time.Duration(m.heartbeat.Load()), limit)
}

// CheckReady returns an error if the node is not ready to serve clients.
func (m *Monitor) CheckReady() error {
	if err := m.checkMainLoop(StuckUnreadyAfter); err != nil {
		return err
	}
	if err := m.Readiness.Check(); err != nil {
		return err
	}

	switch {
	case m.isolated.Load():
		return ErrIsolated
	case m.MayHaveLostChain():
		return errChainUnknown
	}
	return nil
}

// Update compares this node with its peers.
func (m *Monitor) Update() {
	head := m.Chain.Head().Height
	m.Readiness.SetHeights(head, m.Peers.Heights(head, m.Chain.Next().Validators))

	now := m.Clock.Now()
	if reachesValidator(m.Self, m.Chain.Next().Validators, m.Peers.Connected) {
		m.validatorSeenAt = now
	}
	m.isolated.Store(isIsolated(m.validatorSeenAt, now))
}
