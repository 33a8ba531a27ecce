package virtualtest

import (
	"errors"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/nettest"
)

func TestConnBehavesLikeSocket(t *testing.T) {
	nettest.TestConn(t, func() (client, server net.Conn, stop func(), err error) {
		client, server = newConns(newAddress(), newAddress())

		return client, server, func() {
			client.Close()
			server.Close()
		}, nil
	})
}

func TestFullBufferTimesOutInVirtualTime(t *testing.T) {
	Test(t, func(t *testing.T) {
		l := Listen(t)
		c, err := Dial(t.Context(), "tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}

		start := time.Now()
		c.SetDeadline(start.Add(time.Hour))
		n, err := c.Write(make([]byte, bufferBytes+1))
		if n != bufferBytes || !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(start) != time.Hour {
			t.Errorf("wrote %d bytes in %v: %v", n, time.Since(start), err)
		}

		l.Close()
		if _, err := Dial(t.Context(), "tcp", l.Addr().String()); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dial after Close: %v", err)
		}
	})
}
