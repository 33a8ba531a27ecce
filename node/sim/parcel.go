package sim

import (
	"bytes"

	"github.com/posnet/posnet/node/p2p"
)

// parcel is a message in the network. All receivers of a broadcast get the same one, so that it is encoded, decoded and
// described once instead of once for each node.
type parcel struct {
	message     any
	isBroadcast bool

	// The first receiver that needs one of these sets it.
	description string
	kind        p2p.Kind
	size        int // of the payload
	payload     *p2p.Payload

	queues int // for how many receivers it waits in the uplink of its sender
}

// measure returns the kind and the size of the payload. Unlike open, it keeps no copy of a message that may wait for long.
func (p *parcel) measure() (p2p.Kind, int) {
	if p.kind == 0 {
		m := newRawMessage(p.message)
		p.kind, p.size = m.kind, len(m.bytes)
	}
	return p.kind, p.size
}

// describe returns the message as the trace shows it.
func (p *parcel) describe() string {
	if p.description == "" {
		p.description = describe(p.message)
	}
	return p.description
}

// open returns the message as it is on the wire.
func (p *parcel) open() (p2p.Kind, *p2p.Payload) {
	if p.payload == nil {
		m := newRawMessage(p.message)
		p.kind, p.size = m.kind, len(m.bytes)
		p.payload = &p2p.Payload{Bytes: bytes.Clone(m.bytes)} // the trace and the checks need the original
	}
	return p.kind, p.payload
}
