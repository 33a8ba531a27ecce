// Package virtualtest lets a test of a server run in virtual time. A goroutine that waits for a socket stops the clock
// of testing/synctest, so the connections of such a test are in memory.
//
// Listen and Dial use TCP in other tests, so the same helpers serve both kinds.
package virtualtest

import (
	"context"
	"math"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

const (
	// backlog is the number of connections that a listener queues, as on Linux.
	backlog = 4096
	// lingerTime passes after a test. net/http sleeps for half of it before it closes a connection with unread
	// input, and synctest fails a test that leaves a sleeping goroutine.
	lingerTime = time.Second
)

var (
	virtualTests sync.Map // set of testing.TB
	listeners    sync.Map // *listener by address
	addresses    atomic.Int32
)

// Test is synctest.Test, in which Listen returns listeners in memory.
func Test(t *testing.T, test func(*testing.T)) {
	t.Helper()

	synctest.Test(t, func(t *testing.T) {
		virtualTests.Store(t, true)
		t.Cleanup(func() {
			virtualTests.Delete(t)
			time.Sleep(lingerTime)
		})

		test(t)
	})
}

// Listen returns a listener with a new address on 127.0.0.1. The caller closes it.
func Listen(t testing.TB) net.Listener {
	t.Helper()

	if _, ok := virtualTests.Load(t); ok {
		l := &listener{address: newAddress(), pending: make(chan net.Conn, backlog)}
		listeners.Store(l.address.String(), l)
		return l
	}

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	return l
}

// newAddress returns an address whose port does not exist in TCP.
func newAddress() net.Addr {
	return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: math.MaxUint16 + int(addresses.Add(1))}
}

// Dial connects to a listener of either kind. It has the signature of net.Dialer.DialContext.
func Dial(ctx context.Context, network, address string) (net.Conn, error) {
	_, portText, _ := net.SplitHostPort(address)
	if port, _ := strconv.Atoi(portText); port <= math.MaxUint16 {
		return new(net.Dialer).DialContext(ctx, network, address)
	}

	if l, ok := listeners.Load(address); ok {
		if c := l.(*listener).connect(); c != nil {
			return c, nil
		}
	}

	return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
}

type listener struct {
	address net.Addr

	mu      sync.Mutex // orders connect and Close
	pending chan net.Conn
	closed  bool
}

// connect returns nil if the listener is closed, or its backlog is full.
func (l *listener) connect() net.Conn {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.closed || len(l.pending) == backlog {
		return nil
	}

	client, server := newConns(newAddress(), l.address)
	l.pending <- server

	return client
}

func (l *listener) Accept() (net.Conn, error) {
	c, ok := <-l.pending
	if !ok {
		return nil, net.ErrClosed
	}

	return c, nil
}

func (l *listener) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.closed {
		return net.ErrClosed
	}
	l.closed = true
	listeners.Delete(l.address.String())

	close(l.pending)
	for c := range l.pending {
		c.Close()
	}

	return nil
}

func (l *listener) Addr() net.Addr { return l.address }
