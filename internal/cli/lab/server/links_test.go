package server

import (
	"io"
	"net"
	"testing"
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
	conn.Write([]byte("x"))
	_, err := conn.Read(make([]byte, 1))
	return err == nil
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
