package linearizability_test

import (
	"net"
	"os"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/testkits/processes"
)

// link forwards the connections from one node to another, and can interrupt them.
type link struct {
	from, to  string // names of the nodes
	listener  net.Listener
	target    string
	blackhole sync.RWMutex // locked while no data is forwarded

	mu    sync.Mutex
	reset bool // connections are rejected
	conns []net.Conn
}

// startLinks routes all connections between the nodes through links. Call it before Start.
func (n *network) startLinks() error {
	for _, p := range n.Nodes {
		c := *p.Config
		c.Peers = slices.Clone(c.Peers)
		for i, peer := range c.Peers {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				return err
			}
			n.t.Cleanup(func() { listener.Close() })
			l := &link{from: p.Name, to: peer.Name, listener: listener, target: peer.Address}
			n.links = append(n.links, l)
			c.Peers[i].Address = listener.Addr().String()
			go l.serve()
		}
		if err := os.WriteFile(p.ConfigFile, c.Encode(), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// linksBetween returns the links between two groups of nodes, in both directions.
func (n *network) linksBetween(one, other []*processes.Process) (out []*link) {
	contains := func(nodes []*processes.Process, name string) bool {
		return slices.ContainsFunc(nodes, func(p *processes.Process) bool { return p.Name == name })
	}
	for _, l := range n.links {
		if contains(one, l.from) && contains(other, l.to) || contains(other, l.from) && contains(one, l.to) {
			out = append(out, l)
		}
	}
	return out
}

// partition resets the connections between two groups of nodes and rejects new ones until heal.
func (n *network) partition(one, other []*processes.Process) {
	for _, l := range n.linksBetween(one, other) {
		l.setReset(true)
	}
}

func (n *network) heal(one, other []*processes.Process) {
	for _, l := range n.linksBetween(one, other) {
		l.setReset(false)
	}
}

// dropPackets stops the data between two groups of nodes without closing connections. deliverPackets
// delivers it.
func (n *network) dropPackets(one, other []*processes.Process) {
	for _, l := range n.linksBetween(one, other) {
		l.blackhole.Lock()
	}
}

func (n *network) deliverPackets(one, other []*processes.Process) {
	for _, l := range n.linksBetween(one, other) {
		l.blackhole.Unlock()
	}
}

func (l *link) setReset(reset bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reset = reset
	if reset {
		for _, c := range l.conns {
			resetConn(c)
		}
		l.conns = nil
	}
}

func (l *link) serve() {
	for {
		near, err := l.listener.Accept()
		if err != nil {
			return
		}
		go l.forward(near)
	}
}

func (l *link) forward(near net.Conn) {
	far, err := net.Dial("tcp", l.target)
	if err != nil {
		near.Close()
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.reset {
		resetConn(near)
		far.Close()
		return
	}
	l.conns = append(l.conns, near, far)
	go l.copyData(near, far)
	go l.copyData(far, near)
}

// copyData copies data until one side is closed, and then closes the other. It delivers data from the
// time of a blackhole afterwards.
func (l *link) copyData(to, from net.Conn) {
	defer to.Close()
	defer from.Close()
	buffer := make([]byte, 32<<10)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		l.blackhole.RLock()
		_, err = to.Write(buffer[:n])
		l.blackhole.RUnlock()
		if err != nil {
			return
		}
	}
}

// resetConn closes a connection with a TCP reset, which discards unread data.
func resetConn(c net.Conn) {
	_ = c.(*net.TCPConn).SetLinger(0) // after an error, Close sends a FIN, which is sufficient
	c.Close()
}
