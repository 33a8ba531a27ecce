package p2p

import (
	"bytes"
	"context"
	"net"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

// mitmDialer is an attacker on the network that forwards connections between two nodes and has no
// key. While attack is set, it modifies what the dialer sends.
type mitmDialer struct {
	mu     sync.Mutex
	tamper func([]byte) []byte
}

func (r *mitmDialer) setTamper(attack func([]byte) []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.tamper = attack
}

func (r *mitmDialer) dial(ctx context.Context, _, address string) (net.Conn, error) {
	c, err := virtualtest.Dial(ctx, "tcp", address)
	return &mitmConn{Conn: c, mitmDialer: r}, err
}

type mitmConn struct {
	net.Conn
	*mitmDialer
}

func (c *mitmConn) Write(p []byte) (int, error) {
	c.mu.Lock()
	attack := c.tamper
	c.mu.Unlock()
	if attack == nil {
		return c.Conn.Write(p)
	}
	if _, err := c.Conn.Write(attack(bytes.Clone(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// TestManInTheMiddle: an attacker between two validators can close a link, but cannot modify,
// insert or replay messages.
func TestManInTheMiddle(t *testing.T) {
	entry := "\x02\x00\x00\x00\x06forged" // a vote
	frame := append([]byte{0x82, 0x80 | byte(len(entry)), 0, 0, 0, 0}, entry...)
	for name, attack := range map[string]func([]byte) []byte{
		"inject":      func(sent []byte) []byte { return append(frame, sent...) },
		"change":      func(sent []byte) []byte { sent[len(sent)-1]++; return sent },
		"repeat":      func(sent []byte) []byte { return append(sent, sent...) },
		"cut in half": func(sent []byte) []byte { return sent[:len(sent)/2] },
	} {
		t.Run(name, func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) {
				between := &mitmDialer{}
				a := newNodeWithTimeouts(t, defaultTimeouts, 0, func(c *Config) { c.Allowed = allow(1) })
				b := newNodeWithTimeouts(t, defaultTimeouts, 1, func(c *Config) { c.Peers, c.Dial = []Peer{peerOf(0, a.Addr())}, between.dial })
				a.Start()
				b.Start()
				waitAllUp(t, []*testNode{a, b})
				between.setTamper(attack)
				b.Send(a.key, KindVote, []byte("honest"))
				eventually(t, "the link ends", func() bool { return a.eventCount(b, "down") == 1 })
				between.setTamper(nil)
				eventually(t, "the link is back", func() bool { return a.isUp(b.key) && b.isUp(a.key) })
				b.Send(a.key, KindStatus, []byte("last"))
				eventually(t, "a message over the new link", func() bool { return a.count() > 0 && string(a.all()[a.count()-1].payload) == "last" })
				for i, m := range a.all()[:a.count()-1] {
					if i > 0 || string(m.payload) != "honest" {
						t.Errorf("message %d is %q", i, m.payload)
					}
				}
			})
		})
	}
}
