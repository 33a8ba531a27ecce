package ports

import (
	"context"
	"fmt"
	"maps"
	"net"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/relay"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
)

// relayRetryDelay is the time between two attempts to accept a client, or to connect it to a node that is starting.
const relayRetryDelay = 20 * time.Millisecond

// Relays listen on the ports for clients in place of the nodes, which get private ports. That separates the user's
// connections from those of posnet itself, with any build of the node. Without onConnect, they do nothing.
type Relays struct {
	onConnect func(node string) (onClose func())
	reserved  reservations // of the private ports

	mu      sync.Mutex
	private map[string]string // by public address
}

// NewRelays returns relays that call onConnect for each client. It may be nil.
func NewRelays(onConnect func(string) func()) *Relays {
	return &Relays{onConnect: onConnect, reserved: reservations{}, private: map[string]string{}}
}

// Close releases the private ports.
func (r *Relays) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.reserved.releaseExcept(nil)
}

// PrivateHosts returns the hosts with the addresses on which the nodes themselves listen.
func (r *Relays) PrivateHosts(hosts map[string]topology.HostConfig) (map[string]topology.HostConfig, error) {
	if r.onConnect == nil {
		return hosts, nil
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	a := &probe{taken: map[int]bool{}, reserved: r.reserved}
	defer a.release()
	for _, h := range hosts {
		a.take(h.Listen.API, h.Listen.P2P, h.Listen.Console, h.Listen.Metrics)
	}

	hosts = maps.Clone(hosts)
	for name, h := range hosts {
		for _, address := range []*string{&h.Listen.API, &h.Listen.Console, &h.Listen.Metrics} {
			if *address != "" && r.private[*address] == "" {
				port, err := a.listenFree(Loopback)
				if err != nil {
					return nil, fmt.Errorf("cannot find a free port for %s: %w", name, err)
				}
				r.private[*address] = joinHostPort(Loopback, port)
			}
			*address = r.private[*address]
		}
		hosts[name] = h
	}
	return hosts, nil
}

// Public returns the address at which clients reach a listener of a node.
func (r *Relays) Public(address string) string {
	r.mu.Lock()
	defer r.mu.Unlock()

	for public, private := range r.private {
		if private == address {
			return public
		}
	}
	return address
}

// Start opens the public ports of a node for the life of one process. So a stopped node refuses connections.
func (r *Relays) Start(node string, listen config.Listen) (stop func(), err error) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	stop = func() {
		cancel()
		wg.Wait()
	}

	for _, private := range []string{listen.API, listen.Console, listen.Metrics} {
		public := r.Public(private)
		if public == private {
			continue
		}

		listener, err := net.Listen("tcp", public)
		if err != nil {
			stop()
			return nil, err
		}
		wg.Go(func() { r.serve(ctx, listener, node, private) })
		wg.Go(func() {
			<-ctx.Done()
			_ = listener.Close() // it has nothing to flush
		})
	}
	return stop, nil
}

func (r *Relays) serve(ctx context.Context, listener net.Listener, node, address string) {
	var wg sync.WaitGroup
	defer wg.Wait()

	for {
		if client, err := listener.Accept(); err == nil {
			wg.Go(func() { r.forward(ctx, client, node, address) })
		} else if !pause.For(ctx, relayRetryDelay) {
			return
		}
	}
}

// forward connects a client to a node, until the node closes the connection or ctx ends.
func (r *Relays) forward(ctx context.Context, client net.Conn, node, address string) {
	defer client.Close()

	server, err := net.Dial("tcp", address)
	for err != nil {
		if !pause.For(ctx, relayRetryDelay) {
			return
		}
		server, err = net.Dial("tcp", address)
	}

	onClose := r.onConnect(node)
	defer onClose()

	relay.Join(ctx, client, server.(*net.TCPConn))
}
