package devnet

import (
	"net"

	"github.com/posnet/posnet/internal/basics/oserror"
)

// portReservations keep other networks on this host from choosing a free port of this one while its validator
// is stopped, or has not started yet. A reservation is the UDP port of the same number: it does not hinder the
// validator, and ends with the process.
type portReservations map[int]net.PacketConn

// reserve reports false if another network has reserved the port.
func (r portReservations) reserve(port int) bool {
	c, err := net.ListenPacket("udp", joinHostPort(loopback, port))
	if err != nil {
		return !oserror.IsAddressInUse(err) // a host that forbids UDP has no reservations
	}

	r[port] = c

	return true
}

func (r portReservations) release(port int) {
	if c := r[port]; c != nil {
		_ = c.Close() // it was never used
		delete(r, port)
	}
}

func (r portReservations) releaseExcept(keep map[int]bool) {
	for port := range r {
		if !keep[port] {
			r.release(port)
		}
	}
}
