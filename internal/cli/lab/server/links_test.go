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

// Servers that connect before they listen would otherwise wait for each other.
func TestEarlyConnectionGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLinks()
		start := time.Now()

		if _, isConnected := l.dial(t.Context(), link{0, 1}); isConnected || time.Since(start) > maxEarlyWait+probeInterval {
			t.Errorf("after %v, the connection exists: %t", time.Since(start), isConnected)
		}
	})
}

func TestCutEndsAndRefusesConnections(t *testing.T) {
	l, dial := newEchoLink(t)

	open := dial()
	if !echoes(open) || !l.areUp() {
		t.Fatal("the link does not work")
	}

	heal := l.Cut()
	if echoes(open) || echoes(dial()) {
		t.Error("a byte has crossed the cut")
	}

	heal()
	l.setTarget(0, "")
	if l.areUp() {
		t.Error("the link of a restarted server counts as up")
	}
	if !echoes(dial()) || !l.areUp() {
		t.Error("the link has not healed")
	}
}

func TestHoldDelaysAndLosesNothing(t *testing.T) {
	l, dial := newEchoLink(t)
	conn := dial()

	release := l.Hold()
	conn.SetReadDeadline(time.Now().Add(100 * time.Millisecond))
	if echoes(conn) {
		t.Error("a held byte has arrived")
	}

	release()
	conn.SetReadDeadline(time.Time{})
	if _, err := conn.Read(make([]byte, 1)); err != nil {
		t.Errorf("the held byte is lost: %v", err)
	}
}

func TestConnectionsOfALinkAreLimited(t *testing.T) {
	_, dial := newEchoLink(t)

	for i := range maxConnections + 1 {
		if isAdmitted := echoes(dial()); isAdmitted != (i < maxConnections) {
			t.Fatalf("connection %d works: %t", i+1, isAdmitted)
		}
	}
}
