package engine

import "github.com/posnet/posnet/node/types"

// RepeatReading keeps the newest reading of a guest waiting after each of its wins: see console.Guests.Lease.
func (b *Backend) RepeatReading(guest types.PublicKey) {
	b.engine.enqueueCall(func() { b.engine.guests.RepeatReading(guest) })
}
