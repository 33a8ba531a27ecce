package server

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/relay"
)

const (
	// maxConnections limits those of one link, so that a server cannot use up the files that the check may open.
	maxConnections = 100

	// maxEarlyWait is how long a server that does not listen yet waits for a peer that does not either.
	maxEarlyWait = 3 * time.Second

	// requestTimeout is how long a handshake that is to fail waits for its request.
	requestTimeout = time.Second
)

// link carries the connections that one server opens to another.
type link struct{ from, to int }

type linkState struct {
	listener    net.Listener
	connections int
	wasTried    bool // since the cluster has started
	hasWorked   bool // since both of its servers have started
	failsNext   bool // the next handshake
	hasGivenUp  bool // waiting for its target, since that has started
}

// links relay all traffic between the servers, so that a check can delay it, or cut it. A link keeps its address if
// a server restarts on another port.
type links struct {
	mu      sync.Mutex
	states  map[link]*linkState
	targets map[int]string // the address of each server

	connected  context.Context // ends with a cut
	disconnect context.CancelFunc
	released   chan struct{} // closed unless the traffic is held

	forwarders sync.WaitGroup
}

func newLinks() *links {
	l := &links{states: map[link]*linkState{}, targets: map[int]string{}, released: make(chan struct{})}
	l.connected, l.disconnect = context.WithCancel(context.Background())
	close(l.released)

	return l
}

// listen opens a link at an address.
func (l *links) listen(id link, address string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.states[id] = &linkState{listener: listener}

	go l.accept(id, listener)
	return nil
}

func (l *links) address(id link) string {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.states[id].listener.Addr().String()
}

func (l *links) accept(id link, listener net.Listener) {
	for {
		switch client, err := listener.Accept(); {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil:
			pause.For(context.Background(), probeInterval)
		case !l.admit(id, client):
			client.Close()
		}
	}
}

// admit starts to forward a connection, or to fail its handshake, unless the link is full.
func (l *links) admit(id link, client net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	state := l.states[id]
	state.wasTried = true
	if state.connections == maxConnections {
		return false
	}

	state.connections++
	end := func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		state.connections--
	}

	ctx := l.connected
	if isCut := ctx.Err() != nil; isCut || state.failsNext {
		state.failsNext = false
		go func() {
			defer end()
			failHandshake(client)
		}()
		return true
	}

	l.forwarders.Go(func() {
		defer end()
		l.forward(ctx, id, client)
	})
	return true
}

// failHandshake reads the request before it closes the connection. Unread bytes would make that a reset, so a race would decide which
// exception the server gets.
func failHandshake(client net.Conn) {
	defer client.Close()

	_ = client.SetReadDeadline(time.Now().Add(requestTimeout)) // it fails only if the connection has ended
	_, _ = http.ReadRequest(bufio.NewReader(io.LimitReader(client, http.DefaultMaxHeaderBytes)))
}

func (l *links) forward(ctx context.Context, id link, client net.Conn) {
	server, isConnected := l.dial(ctx, id)
	if !isConnected {
		client.Close()
		return
	}

	l.mu.Lock()
	l.states[id].hasWorked = true
	l.mu.Unlock()

	relay.Join(ctx, heldConn{client, func() { l.awaitRelease(ctx) }}, server.(*net.TCPConn))
}

// dial waits for the server at the end of a link. Otherwise the order in which the servers come up would decide whose handshake fails.
//
// Servers that connect before they listen would wait for each other. So such a server waits only once, for maxEarlyWait.
// The wait also ends if its server restarts.
func (l *links) dial(ctx context.Context, id link) (server net.Conn, isConnected bool) {
	origin := l.target(id.from)
	isOver := func() bool {
		if l.target(id.from) != origin {
			return true
		}

		server, isConnected = connect(ctx, l.target(id.to))
		return isConnected
	}

	if l.hasGivenUp(id) {
		return connect(ctx, l.target(id.to))
	}

	for !poll(ctx, maxEarlyWait, isOver) {
		probe, isListening := connect(ctx, origin)
		if !isListening {
			l.giveUp(id)
			break
		}
		probe.Close()
	}
	return server, isConnected
}

func connect(ctx context.Context, address string) (conn net.Conn, isConnected bool) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	return conn, err == nil
}

func (l *links) giveUp(id link) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.states[id].hasGivenUp = true
}

func (l *links) hasGivenUp(id link) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.states[id].hasGivenUp
}

func (l *links) target(server int) string {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.targets[server]
}

// setTarget directs the links of a server to its new address.
func (l *links) setTarget(server int, address string) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.targets[server] = address
	for id, state := range l.states {
		if id.from == server || id.to == server {
			state.hasWorked = false
			state.hasGivenUp = false
		}
	}
}

// areUp reports whether each link that a server has tried has also carried a connection.
func (l *links) areUp() bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, state := range l.states {
		if state.wasTried && !state.hasWorked {
			return false
		}
	}
	return true
}

// Hold delays all traffic between the servers until release is called.
func (l *links) Hold() (release func()) {
	l.mu.Lock()
	defer l.mu.Unlock()

	released := make(chan struct{})
	l.released = released
	return func() { close(released) }
}

func (l *links) awaitRelease(ctx context.Context) {
	l.mu.Lock()
	released := l.released
	l.mu.Unlock()

	select {
	case <-released:
	case <-ctx.Done():
	}
}

// BreakHandshakes closes all connections between the servers. Until stop is called, the first new handshake of each link fails,
// however late it comes.
func (l *links) BreakHandshakes() (stop func()) {
	setAll := func(failsNext bool) {
		l.mu.Lock()
		defer l.mu.Unlock()

		for _, state := range l.states {
			state.failsNext = failsNext
			state.hasWorked = state.hasWorked && !failsNext
		}
	}

	heal := l.Cut()
	setAll(true)
	heal()

	return func() { setAll(false) }
}

// Cut closes all connections between the servers, and fails new handshakes until heal is called. A library would take
// about a minute to notice mere silence. When Cut returns, no further byte crosses.
func (l *links) Cut() (heal func()) {
	l.mu.Lock()
	l.disconnect()
	l.mu.Unlock()
	l.forwarders.Wait()

	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.connected, l.disconnect = context.WithCancel(context.Background())
	}
}

func (l *links) close() {
	l.Cut()

	l.mu.Lock()
	defer l.mu.Unlock()
	for _, state := range l.states {
		_ = state.listener.Close() // it has nothing to flush
	}
}

// heldConn passes on what it reads, and writes, only after a wait.
type heldConn struct {
	net.Conn
	wait func()
}

func (c heldConn) Read(data []byte) (int, error) {
	n, err := c.Conn.Read(data)
	c.wait()

	return n, err
}

func (c heldConn) Write(data []byte) (int, error) {
	c.wait()

	return c.Conn.Write(data)
}
