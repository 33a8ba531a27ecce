package p2p

import (
	"net/http"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

// newNodeWithPeers returns a node that was created with a number of peers, but dials none of them.
func newNodeWithPeers(t *testing.T, n, peers int) *testNode {
	node := newNodeWithTimeouts(t, defaultTimeouts, n, func(c *Config) {
		c.Allowed = allow(0, 1)
		for i := range peers {
			c.Peers = append(c.Peers, Peer{Key: testKey(2 + i).Public(), Address: "127.0.0.1:0"})
		}
	})
	if err := node.SetPeers(nil); err != nil {
		t.Fatal(err)
	}

	node.Start()
	return node
}

func TestBothEndsAgreeOnPacing(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			dialerPeers, listenerPeers int
			heartbeat                  time.Duration
		}{
			{3, 99, time.Second},
			{99, 30, 2 * time.Second},
			{150, 150, 4 * time.Second},
		} {
			dialer := newNodeWithPeers(t, 0, c.dialerPeers)
			listener := newNodeWithPeers(t, 1, c.listenerPeers)
			if err := dialer.SetPeers([]Peer{peerOf(1, listener.Addr())}); err != nil {
				t.Fatal(err)
			}
			waitAllUp(t, []*testNode{dialer, listener})

			for _, l := range []*link{dialer.activeLink(listener.key, VoteLink), listener.activeLink(dialer.key, VoteLink)} {
				if l.timeouts.heartbeatInterval != c.heartbeat || l.timeouts.idleTimeout != 4*c.heartbeat {
					t.Errorf("%+v: the link has the timeouts %+v", c, l.timeouts)
				}
			}
		}
	})
}

func TestPeerWithoutPacing(t *testing.T) {
	node := newNodeWithPeers(t, 0, 99)

	for _, values := range [][]string{nil, {"0"}, {"-2"}, {"fast"}, {"99999999999999999999"}} {
		got := node.negotiateTimeouts(http.Header{pacingHeader: values})
		if got.heartbeatInterval != time.Second || got.idleTimeout != defaultTimeouts.idleTimeout {
			t.Errorf("header %q: timeouts %+v", values, got)
		}
	}
}
