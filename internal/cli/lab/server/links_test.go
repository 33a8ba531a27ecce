package server

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// newEchoLink returns links from server 0 to a server 1 that returns what it receives.
func newEchoLink(t *testing.T) (*links, func() net.Conn) {
	target, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { target.Close() })
	go func() {
		for conn, err := target.Accept(); err == nil; conn, err = target.Accept() {
			go func() {
				defer conn.Close()
				io.Copy(conn, conn)
			}()
		}
	}()

	l := newLinks()
	t.Cleanup(l.close)
	if err := l.listen(link{0, 1}, "127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	l.setTarget(1, target.Addr().String())

	return l, func() net.Conn {
		conn, err := net.Dial("tcp", l.address(link{0, 1}))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		return conn
	}
}

func echoes(conn net.Conn) bool {
	return exchange(conn) == nil
}

func exchange(conn net.Conn) error {
	const handshake = "GET /ws HTTP/1.1\r\nHost: peer\r\n\r\n"

	conn.Write([]byte(handshake))
	_, err := io.ReadFull(conn, make([]byte, len(handshake)))
	return err
}

func TestOnlyTheNextHandshakeFails(t *testing.T) {
	l, dial := newEchoLink(t)
	open := dial()
	if !echoes(open) {
		t.Fatal("the link does not work")
	}

	stop := l.BreakHandshakes()
	if echoes(open) || l.areUp() {
		t.Error("a connection has survived")
	}
	if err := exchange(dial()); !errors.Is(err, io.EOF) {
		t.Errorf("the next handshake ends with %v, want an orderly end", err)
	}
	if !echoes(dial()) || !l.areUp() {
		t.Error("the second handshake has failed")
	}
	stop()

	l.BreakHandshakes()()
	if !echoes(dial()) {
		t.Error("a handshake has failed after the stop")
	}
}

func TestEarlyConnectionWaitsForItsPeer(t *testing.T) {
	l, dial := newEchoLink(t)
	target := l.target(1)
	l.setTarget(1, "")

	conn := dial()
	conn.SetReadDeadline(time.Now().Add(2 * probeInterval))
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("before the peer listens, the connection ends with %v", err)
	}

	l.setTarget(1, target)
	conn.SetReadDeadline(time.Time{})
	if !echoes(conn) {
		t.Error("the connection has not reached the peer")
	}
}

// Servers that connect before they listen would otherwise wait for each other, in each of their attempts.
func TestEarlyConnectionsGiveUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLinks()
		l.states[link{0, 1}] = &linkState{}

		for range 2 {
			l.setTarget(1, "")
			start := time.Now()

			for range 10 {
				l.dial(t.Context(), link{0, 1})
			}
			if waited := time.Since(start); waited < maxEarlyWait || waited > maxEarlyWait+probeInterval {
				t.Errorf("ten attempts after a start have taken %v", waited)
			}
		}
	})
}

func TestServerThatListensWaitsLongForItsPeer(t *testing.T) {
	origin, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer origin.Close()

	synctest.Test(t, func(t *testing.T) {
		l := newLinks()
		l.states[link{0, 1}] = &linkState{}
		l.setTarget(0, origin.Addr().String())
		time.AfterFunc(20*time.Second, func() { l.setTarget(1, origin.Addr().String()) })

		conn, isConnected := l.dial(t.Context(), link{0, 1})
		if !isConnected {
			t.Fatal("the connection has not waited")
		}
		conn.Close()
	})
}
