package server

import (
	"context"
	"net"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
)

const (
	// releaseTimeout is how long the previous server may still hold the port after it was killed.
	releaseTimeout = 2 * time.Second
	// lingerTimeout is longer than the state TIME_WAIT of a closed connection, which lasts a minute on Linux.
	lingerTimeout = 70 * time.Second
	probeInterval = 100 * time.Millisecond
)

// Port is where a server must listen.
type Port struct {
	Host   string
	Number int
}

func (p Port) String() string { return net.JoinHostPort(p.Host, strconv.Itoa(p.Number)) }

// IsTaken reports whether a program keeps accepting connections at the port.
func (p Port) IsTaken(ctx context.Context) bool {
	dialer := net.Dialer{Timeout: releaseTimeout}

	return !poll(ctx, releaseTimeout, func() bool {
		conn, err := dialer.DialContext(ctx, "tcp", p.String())
		if err == nil {
			conn.Close()
		}
		return err != nil
	})
}

// Lingers reports whether the system still reserves the port for the connections of an earlier server. Whether a new one
// can listen then depends on the socket options of both.
func (p Port) Lingers() bool { return isReserved(p.Number) }

// AwaitRelease reports whether the port stops lingering.
func (p Port) AwaitRelease(ctx context.Context) bool {
	return poll(ctx, lingerTimeout, func() bool { return !p.Lingers() })
}

func poll(ctx context.Context, timeout time.Duration, isDone func() bool) bool {
	for deadline := time.Now().Add(timeout); !isDone(); {
		if time.Now().After(deadline) || !pause.For(ctx, probeInterval) {
			return false
		}
	}
	return true
}
