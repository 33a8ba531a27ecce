package ports

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"

	"github.com/posnet/posnet/internal/basics/oserror"
)

// Loopback is the host of the listeners that only this host needs.
const Loopback = "127.0.0.1"

const (
	loopback6 = "::1"
	maxPort   = 65535
)

// probe assigns ports. It listens on each of them until all are assigned, so that
// they are unique and free. After the first error it does nothing.
type probe struct {
	taken     map[int]bool
	own       map[int]bool // they count as free, because the nodes that listen on them stop before the next ones start
	reserved  reservations
	listeners []net.Listener
	conflicts []conflict // they are no errors yet, so that the user learns of all at once
	err       error
}

func (p *probe) take(addresses ...string) {
	for _, address := range addresses {
		p.taken[portOf(address)] = true
	}
}

// portOf returns 0 for the empty address of a listener that is turned off.
func portOf(address string) int {
	_, text, _ := net.SplitHostPort(address) // joinHostPort wrote it
	port, _ := strconv.Atoi(text)

	return port
}

// reclaim takes an earlier address again, unless another validator or program has it now.
func (p *probe) reclaim(address string) bool {
	host, _, err := net.SplitHostPort(address)
	port := portOf(address)
	if err != nil || p.taken[port] {
		return false
	}

	p.taken[port] = p.listen(host, port) == nil
	return p.taken[port]
}

// allocateNext assigns the first port from *next that is not taken, and sets *next to the port
// after it.
func (p *probe) allocateNext(host string, next *int, flag, use string) string {
	port := *next
	for port != 0 && p.taken[port] {
		port++
	}
	if port != 0 {
		*next = port + 1
	}
	return p.allocate(host, port, flag, use)
}

// allocate assigns a port, or any free port for 0. It returns the address.
func (p *probe) allocate(host string, port int, flag, use string) string {
	if p.err != nil {
		return ""
	}
	var err error
	switch name := fmt.Sprintf("%s %d (%s)", flag, port, use); {
	case port < 0 || port > maxPort:
		p.err = fmt.Errorf("%s is invalid: must be 1 to %d, or 0 for any free port", name, maxPort)
	case port == 0:
		if port, err = p.listenFree(host); err != nil {
			p.err = fmt.Errorf("%s: cannot find a free port: %w", name, err)
		}
	default:
		if err = p.listen(host, port); oserror.IsAddressInUse(err) {
			p.conflicts = append(p.conflicts, conflict{flag: flag, host: host, port: port, cause: fmt.Errorf("%s: %w", name, err)})
		} else if err != nil {
			p.err = fmt.Errorf("%s: %w: choose another port, or 0 for any free port", name, err)
		}
	}
	return joinHostPort(host, port)
}

// Free ports are below the range for outgoing connections, so that no connection takes the port
// of a validator while it restarts. They are above 10080, which browsers refuse, and below the
// ports that internal/testkits/freeport reserves.
const (
	minFreePort, maxFreePort = 10_100, 25_000
	maxPortAttempts          = 1000
)

func (p *probe) listenFree(host string) (int, error) {
	for range maxPortAttempts {
		port := minFreePort + rand.IntN(maxFreePort-minFreePort)
		if p.taken[port] || !p.reserved.reserve(port) {
			continue
		}
		if err := p.listen(host, port); !oserror.IsAddressInUse(err) {
			return port, err
		}
		p.reserved.release(port)
	}
	return 0, fmt.Errorf("%d random ports from %d to %d are all in use", maxPortAttempts, minFreePort, maxFreePort)
}

// listen takes a port, and listens on it until release. "localhost" can resolve to 127.0.0.1 or ::1, so
// that a port of one must also be free on the other.
func (p *probe) listen(host string, port int) error {
	p.taken[port] = true
	if p.own[port] {
		return nil
	}

	l, err := net.Listen("tcp", joinHostPort(host, port))
	if err != nil {
		return err
	}
	p.listeners = append(p.listeners, l)
	other := Loopback
	switch ip := l.Addr().(*net.TCPAddr).IP; {
	case ip.Equal(net.ParseIP(Loopback)), ip.Equal(net.IPv4zero):
		other = loopback6
	case !ip.Equal(net.IPv6loopback):
		return nil
	}
	l, err = net.Listen("tcp", joinHostPort(other, port))
	if err == nil {
		p.listeners = append(p.listeners, l)
	}
	if oserror.IsAddressInUse(err) {
		return err
	}
	return nil // the host has only IPv4 or only IPv6
}

func joinHostPort(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

func (p *probe) release() {
	for _, l := range p.listeners {
		_ = l.Close() // it never accepted a connection
	}
}
