package ports

import (
	"net"

	"github.com/posnet/posnet/internal/basics/oserror"
)

// reservations keep other networks on this host from choosing a free port of this one while its validator
// is stopped, or has not started yet. A reservation is the UDP port of the same number: it does not hinder the
// validator, and ends with the process.
type reservations map[int]net.PacketConn

// reserve reports false if another network has reserved the port.
func (r reservations) reserve(port int) bool {
	c, err := net.ListenPacket("udp", joinHostPort(Loopback, port))
	if err != nil {
		return !oserror.IsAddressInUse(err) // a host that forbids UDP has no reservations
	}

	r[port] = c

	return true
}

func (r reservations) release(port int) {
	if c := r[port]; c != nil {
		_ = c.Close() // it was never used
		delete(r, port)
	}
}

func (r reservations) releaseExcept(keep map[int]bool) {
	for port := range r {
		if !keep[port] {
			r.release(port)
		}
	}
}
