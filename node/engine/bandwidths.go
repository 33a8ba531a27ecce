package engine

import (
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// appliedBandwidths describes the limits that the links of the nodes apply. The value never changes.
type appliedBandwidths struct {
	hash   string
	byNode map[string]uint64 // bits per second, by the name of the node
	uplink func() *message.Uplink
}

// SetBandwidths records which bandwidths the links apply, only to report them: the engine must behave as on a real line.
// uplink reads the counters of this node's line, and returns nil without a limit.
func (e *Engine) SetBandwidths(bandwidths config.Bandwidths, uplink func() *message.Uplink) {
	e.bandwidths.Store(&appliedBandwidths{hash: bandwidths.Hash(), byNode: bandwidths.BitsPerSecond, uplink: uplink})
}

func (b *appliedBandwidths) status() *message.Bandwidth {
	if len(b.byNode) == 0 {
		return &message.Bandwidth{}
	}
	return &message.Bandwidth{Hash: b.hash, Uplink: b.uplink()}
}
