package p2p

import (
	"bytes"
	"context"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

// hookedConn calls a function before each write.
type hookedConn struct {
	net.Conn
	beforeWrite func()
}

func (c hookedConn) Write(p []byte) (int, error) {
	c.beforeWrite()
	return c.Conn.Write(p)
}

// slowDial returns a Config.Dial whose handshakes take some multiples of a delay, and counts its connections.
func slowDial(delay time.Duration, opened *atomic.Int64) func(context.Context, string, string) (net.Conn, error) {
	const handshakeWrites = 5

	return func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := virtualtest.Dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		opened.Add(1)

		var writes atomic.Int64
		return hookedConn{c, func() {
			if writes.Add(1) <= handshakeWrites {
				time.Sleep(delay)
			}
		}}, nil
	}
}

// keysInOrder returns the numbers of the first test keys, the smallest key first.
func keysInOrder(count int) (numbers []int) {
	for n := range count {
		numbers = append(numbers, n)
	}
	slices.SortFunc(numbers, func(a, b int) int {
		first, second := testKey(a).Public(), testKey(b).Public()
		return bytes.Compare(first[:], second[:])
	})

	return numbers
}

func TestSlowStartWastesFewHandshakes(t *testing.T) {
	size := suitetest.ByTier(t, 16, 40)

	virtualtest.Test(t, func(t *testing.T) {
		var opened atomic.Int64
		nodes := newNetwork(t, size, func(n int, c *Config) {
			c.Dial = slowDial(time.Duration(100+n)*time.Millisecond, &opened)
		})
		waitAllUp(t, nodes)

		// The largest keys have no other dials, and begin some before they know that handshakes are slow.
		links := size * (size - 1)
		t.Logf("%d connections for %d links", opened.Load(), links)
		if wasted := int(opened.Load()) - links; wasted > max(links/20, maxDials*maxDials) {
			t.Errorf("%d connections were opened for %d links", opened.Load(), links)
		}
	})
}

// A peer connects to a node, which then gets the address of a target. The target does not dial.
func TestWhichFirstDialsAreHeld(t *testing.T) {
	const slow = 100 * time.Millisecond
	keys := keysInOrder(5)
	own := keys[2]

	for name, c := range map[string]struct {
		peer, target int
		uptime       time.Duration
		writeDelay   time.Duration
		isHeld       bool
	}{
		"a slow handshake":            {peer: keys[0], target: keys[1], writeDelay: slow, isHeld: true},
		"a quick one, as at restarts": {peer: keys[0], target: keys[1], writeDelay: 10 * time.Millisecond},
		"the target has a larger key": {peer: keys[0], target: keys[3], writeDelay: slow},
		"the peer has a larger key":   {peer: keys[4], target: keys[1], writeDelay: slow},
		"long after the start":        {peer: keys[0], target: keys[1], writeDelay: slow, uptime: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) {
				node := newNodeWithTimeouts(t, defaultTimeouts, own, func(config *Config) { config.Allowed = allow(c.peer) })
				target := newNode(t, c.target, func(config *Config) { config.Allowed = allow(own) })
				peer := newNode(t, c.peer, func(config *Config) {
					config.Peers = []Peer{peerOf(own, node.Addr())}
					config.Dial = slowDial(c.writeDelay, new(atomic.Int64))
				})

				node.Start()
				target.Start()
				time.Sleep(c.uptime)
				peer.Start()
				waitAllUp(t, []*testNode{node, peer})

				began := time.Now()
				if err := node.SetPeers([]Peer{peerOf(c.target, target.Addr())}); err != nil {
					t.Fatal(err)
				}
				waitAllUp(t, []*testNode{node, target})

				if took := time.Since(began); (took > minBackoff) != c.isHeld || took > defaultTimeouts.handshakeTimeout/2 {
					t.Errorf("the target was connected after %v", took)
				}
			})
		})
	}
}
