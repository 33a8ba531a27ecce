package devnet

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"strings"

	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/internal/basics/oserror"
	"github.com/posnet/posnet/node/config"
)

// Ports configures the listeners of a network. Port 0 stands for any free port.
type Ports struct {
	Host    string // of the client API and the console; p2p and metrics listen on 127.0.0.1
	API     int    // of the first validator; the others have the next ports
	P2P     int    // of the first validator; the others have the next ports
	Console int    // of the first validator only
	Metrics int    // of the first validator only
}

// DefaultPorts returns the documented ports.
func DefaultPorts() Ports {
	return Ports{Host: loopback, API: 9000, P2P: 9200, Console: 9090, Metrics: 9464}
}

const (
	loopback  = "127.0.0.1"
	loopback6 = "::1"
	maxPort   = 65535
)

// allocate assigns unique ports to the validators. Those in current are running, and keep their
// ports. At most one validator each has the console and the metrics, in general the first one.
// The free ports that it chooses are added to reserved.
func (p Ports) allocate(
	names []string, console bool, current map[string]topology.HostConfig, reserved portReservations,
) (map[string]topology.HostConfig, error) {
	p.Host = strings.Trim(p.Host, "[]") // IPv6 addresses can have the form of URLs
	a := &portAllocator{taken: map[int]bool{p.Console: console, p.Metrics: true}, reserved: reserved}
	defer a.release()
	consoleOwner, metricsOwner := names[0], names[0]
	for name, h := range current {
		if h.Listen.Console != "" {
			consoleOwner = name
		}
		if h.Listen.Metrics != "" {
			metricsOwner = name
		}
		a.take(h.Listen)
	}
	reserved.releaseExcept(a.taken)

	hosts := make(map[string]topology.HostConfig, len(names))
	api, p2p := p.API, p.P2P
	for _, name := range names {
		h, isRunning := current[name]
		if !isRunning {
			h.DataDir = state.DataDir
			h.Listen.API = a.allocateNext(p.Host, &api, "--api-port", "client API of "+name)
			h.Listen.P2P = a.allocateNext(loopback, &p2p, "--p2p-port", "p2p connections of "+name)
			h.DialAddress = h.Listen.P2P
		}
		switch {
		case !console:
			h.Listen.Console = ""
		case name == consoleOwner && h.Listen.Console == "":
			h.Listen.Console = a.allocate(p.Host, p.Console, "--console-port", "console of "+name)
		}
		if name == metricsOwner && h.Listen.Metrics == "" {
			h.Listen.Metrics = a.allocate(loopback, p.Metrics, "--metrics-port", "metrics of "+name)
		}
		hosts[name] = h
	}
	return hosts, a.err
}

// portAllocator assigns ports. It listens on each of them until all are assigned, so that
// they are unique and free. After the first error it does nothing.
type portAllocator struct {
	taken     map[int]bool
	reserved  portReservations
	listeners []net.Listener
	err       error
}

func (a *portAllocator) take(l config.Listen) {
	for _, address := range []string{l.API, l.P2P, l.Console, l.Metrics} {
		if _, text, err := net.SplitHostPort(address); err == nil {
			port, _ := strconv.Atoi(text) // joinHostPort wrote it
			a.taken[port] = true
		}
	}
}

// allocateNext assigns the first port from *next that is not taken, and sets *next to the port
// after it.
func (a *portAllocator) allocateNext(host string, next *int, flag, use string) string {
	port := *next
	for port != 0 && a.taken[port] {
		port++
	}
	if port != 0 {
		*next = port + 1
	}
	return a.allocate(host, port, flag, use)
}

// allocate assigns a port, or any free port for 0. It returns the address.
func (a *portAllocator) allocate(host string, port int, flag, use string) string {
	if a.err != nil {
		return ""
	}
	var err error
	switch name := fmt.Sprintf("%s %d (%s)", flag, port, use); {
	case port < 0 || port > maxPort:
		a.err = fmt.Errorf("%s is invalid: must be 1 to %d, or 0 for any free port", name, maxPort)
	case port == 0:
		if port, err = a.listenFree(host); err != nil {
			a.err = fmt.Errorf("%s: cannot find a free port: %w", name, err)
		}
	default:
		if err = a.listen(host, port); err != nil {
			a.err = fmt.Errorf("%s: %w: choose another port, or 0 for any free port", name, err)
		}
	}
	return joinHostPort(host, port)
}

// Free ports are below the range for outgoing connections, so that no connection takes the port
// of a validator while it restarts. They are above 10080, which browsers refuse, and below the
// ports that test/freeport reserves.
const (
	minFreePort, maxFreePort = 10_100, 25_000
	maxPortAttempts          = 1000
)

func (a *portAllocator) listenFree(host string) (int, error) {
	for range maxPortAttempts {
		port := minFreePort + rand.IntN(maxFreePort-minFreePort)
		if a.taken[port] || !a.reserved.reserve(port) {
			continue
		}
		if err := a.listen(host, port); !oserror.IsAddressInUse(err) {
			return port, err
		}
		a.reserved.release(port)
	}
	return 0, fmt.Errorf("%d random ports from %d to %d are all in use", maxPortAttempts, minFreePort, maxFreePort)
}

// listen takes a port, and listens on it until release. "localhost" can resolve to 127.0.0.1 or ::1, so
// that a port of one must also be free on the other.
func (a *portAllocator) listen(host string, port int) error {
	a.taken[port] = true
	l, err := net.Listen("tcp", joinHostPort(host, port))
	if err != nil {
		return err
	}
	a.listeners = append(a.listeners, l)
	other := loopback
	switch ip := l.Addr().(*net.TCPAddr).IP; {
	case ip.Equal(net.ParseIP(loopback)), ip.Equal(net.IPv4zero):
		other = loopback6
	case !ip.Equal(net.IPv6loopback):
		return nil
	}
	l, err = net.Listen("tcp", joinHostPort(other, port))
	if err == nil {
		a.listeners = append(a.listeners, l)
	}
	if oserror.IsAddressInUse(err) {
		return err
	}
	return nil // the host has only IPv4 or only IPv6
}

func joinHostPort(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

func (a *portAllocator) release() {
	for _, l := range a.listeners {
		_ = l.Close() // it never accepted a connection
	}
}

// findLANIP returns the IP address at which other hosts reach this host; 127.0.0.1 if there is none.
func findLANIP() string {
	// Connecting a UDP socket selects a route without sending a packet. The address is
	// reserved for documentation (RFC 5737).
	if c, err := net.Dial("udp4", "192.0.2.1:9"); err == nil {
		defer c.Close()
		if ip := c.LocalAddr().(*net.UDPAddr).IP; ip.IsGlobalUnicast() {
			return ip.String()
		}
	}
	all, _ := net.InterfaceAddrs() // without them, only this host can connect
	for _, a := range all {
		if network, ok := a.(*net.IPNet); ok && network.IP.To4() != nil && network.IP.IsGlobalUnicast() {
			return network.IP.String()
		}
	}
	return loopback
}

// replaceWildcard replaces 0.0.0.0 and [::] in a listen address with an address of this host.
func replaceWildcard(listen, host string) string {
	wildcard, port, err := net.SplitHostPort(listen)
	if ip := net.ParseIP(wildcard); err == nil && ip.IsUnspecified() {
		return net.JoinHostPort(host, port)
	}
	return listen
}
