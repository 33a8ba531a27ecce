package rpc

import (
	"bytes"
	"errors"
	"net"
	"strings"
	"testing"
)

// recordingConn records the writes.
type recordingConn struct {
	net.Conn
	writes []string
	err    error
}

func (p *recordingConn) Write(b []byte) (int, error) {
	if p.err != nil {
		return 0, p.err
	}
	p.writes = append(p.writes, string(b))
	return len(b), nil
}

func mustWrite(t *testing.T, c *corkConn, text string) {
	t.Helper()
	if n, err := c.Write([]byte(text)); n != len(text) || err != nil {
		t.Fatalf("wrote %d of %d bytes: %v", n, len(text), err)
	}
}

func TestCork(t *testing.T) {
	p := &recordingConn{}
	c := newCorkConn(p)
	mustWrite(t, c, "at once")
	c.Cork()
	mustWrite(t, c, "to")
	mustWrite(t, c, "gether")
	if err := c.Uncork(); err != nil {
		t.Fatal(err)
	}
	if err := c.Uncork(); err != nil { // the buffer is empty
		t.Fatal(err)
	}
	mustWrite(t, c, "at once again")
	if got := strings.Join(p.writes, "|"); got != "at once|together|at once again" {
		t.Errorf("the writes are %s", got)
	}
}

// Writes of any size arrive completely and in order, and the buffer remains small.
func TestCorkLargeWrites(t *testing.T) {
	p := &recordingConn{}
	c := newCorkConn(p)
	c.Cork()
	var want bytes.Buffer
	for i, n := range []int{1, 16 << 10, 5, 1 << 20, 16<<10 - 1, 2, 0, 7} {
		text := strings.Repeat(string(rune('a'+i)), n)
		want.WriteString(text)
		mustWrite(t, c, text)
	}
	if err := c.Uncork(); err != nil {
		t.Fatal(err)
	}
	if strings.Join(p.writes, "") != want.String() {
		t.Error("what came out is not what went in")
	}
	if len(p.writes) > 7 {
		t.Errorf("%d writes", len(p.writes))
	}
}

func TestWriteErrors(t *testing.T) {
	broken := errors.New("broken")
	p := &recordingConn{err: broken}
	c := newCorkConn(p)
	c.Cork()
	mustWrite(t, c, "held")
	if err := c.Uncork(); err != broken {
		t.Errorf("Flush: %v", err)
	}
	c = newCorkConn(p)
	c.Cork()
	mustWrite(t, c, "held")
	if _, err := c.Write(make([]byte, 1<<20)); err != broken {
		t.Errorf("Write: %v", err)
	}
}
