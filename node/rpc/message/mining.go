package message

import (
	"time"

	"github.com/posnet/posnet/node/types"
)

const (
	// MaxMiningBlocks limits how far an order can be above a node's newest block. So many blocks take minutes.
	MaxMiningBlocks = 100_000
	// MaxMiningDuration limits the duration of an order, so that mining soon ends if its sender is gone.
	MaxMiningDuration = 10 * time.Second

	miningDomain = "posnet/mine/v1"
)

// Mining makes a validator build blocks without waiting for its builder rule or for any interval.
type Mining struct {
	Height uint64 `json:"height"` // of the last such block
	// Duration is how long the validator starts heights, in JSON in nanoseconds. With 0, it only takes part in
	// those that others start.
	Duration time.Duration `json:"duration,omitempty"`
	// Absent are the validators that were taken out on purpose. Only their missing votes count as downtime.
	Absent []types.PublicKey `json:"absent,omitempty"`
	// Lockstep makes the validator wait for slow validators that are not absent, wherever going on could change a draw.
	Lockstep bool `json:"lockstep,omitempty"`
}

// MiningOrder is the request of op mine. The network's authority signs it for one node.
type MiningOrder struct {
	Mining
	Challenge
	Signature types.Signature `json:"signature"`
}

// NewMiningOrder signs an order for the node that issued the challenge.
func NewMiningOrder(m Mining, c Challenge, authority types.PrivateKey) MiningOrder {
	o := MiningOrder{Mining: m, Challenge: c}
	o.Signature = authority.Sign(o.SignBytes())
	return o
}

// IsSignedBy reports whether the order has a valid signature of a key.
func (o *MiningOrder) IsSignedBy(authority types.PublicKey) bool {
	return types.VerifySignature(authority, o.SignBytes(), o.Signature)
}

// SignBytes returns what the authority signs, as node/faults/README.md specifies.
func (o *MiningOrder) SignBytes() []byte {
	e := types.NewEncoder(miningDomain, 256)
	e.Fixed(o.Network[:])
	e.Fixed(o.Challenge.Challenge[:])
	e.Uint64(uint64(o.Duration))
	e.Uint64(o.Height)

	e.Uint32(uint32(len(o.Absent)))
	for _, key := range o.Absent {
		e.Fixed(key[:])
	}

	if o.Lockstep { // nodes without this field still accept all other orders
		e.Fixed([]byte{1})
	}
	return e.Data()
}

// MiningStatus is the response of op mine.
type MiningStatus struct {
	Head uint64 `json:"head"` // the height of the node's newest block when the order arrived
}
