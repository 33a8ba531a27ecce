package p2p

import (
	"context"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/types"
)

// setPeers sets the peers of a node to the given nodes.
func (n *testNode) setPeers(t testing.TB, peers ...*testNode) {
	t.Helper()
	var list []Peer
	for _, p := range peers {
		list = append(list, Peer{Name: p.config.Name, Key: p.key, Address: p.Addr().String()})
	}
	if err := n.SetPeers(list); err != nil {
		t.Fatal(err)
	}
}

// TestAddAndRemovePeer: an unknown node is rejected. It connects once all nodes have it in their
// lists, and is disconnected once none has.
func TestAddAndRemovePeer(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 2, nil)
		waitAllUp(t, nodes)
		newcomer := newNode(t, 7, func(c *Config) { c.Peers = []Peer{peerOf(0, nodes[0].Addr()), peerOf(1, nodes[1].Addr())} })
		newcomer.Start()
		eventually(t, "it is refused", func() bool {
			return strings.Contains(newcomer.Peers()[0].LastError, "is neither a validator of this network nor a configured peer")
		})
		eventually(t, "it dials again", func() bool { return nodes[0].metric(t, "posnet_p2p_rejected_connections_total") > 5 })
		if n := strings.Count(nodes[0].logs.String(), "connection rejected"); n > 2 { // one per minute
			t.Errorf("the same rejection is logged %d times", n)
		}
		nodes[0].setPeers(t, newcomer, nodes[1])
		nodes[1].setPeers(t, nodes[0], newcomer)
		waitAllUp(t, append(nodes, newcomer))
		if got := nodes[0].Peers(); len(got) != 2 || got[0].Name != "node-1" || got[1].Name != "node-7" || !got[0].Up || !got[1].Up {
			t.Errorf("the peers are not those of the list, by name: %+v", got)
		}
		nodes[0].Broadcast(KindVote, []byte("to all"))
		eventually(t, "it gets a vote", func() bool { return newcomer.count() == 1 })

		nodes[0].setPeers(t, nodes[1])
		nodes[1].setPeers(t, nodes[0])
		for _, node := range nodes {
			eventually(t, "it is let go", func() bool { return strings.HasSuffix(node.eventsOf(newcomer.key), "down") })
			eventually(t, "and forgotten", func() bool { return len(node.Peers()) == 1 })
		}
		eventually(t, "it learns why", func() bool {
			return strings.Contains(newcomer.logs.String(), "no longer a validator of this network or a configured peer")
		})
		for i, node := range nodes {
			if got := node.eventsOf(nodes[1-i].key); got != "up" {
				t.Errorf("the others were disturbed: %s received the events %q of %s", node.config.Name, got, nodes[1-i].config.Name)
			}
		}
	})
}

// TestUnlistedValidatorStaysConnected: a validator keeps its links, and can connect, even if no
// config contains it.
func TestUnlistedValidatorStaysConnected(t *testing.T) {
	nodes := newNetwork(t, 2, func(n int, c *Config) { c.Allowed = allow(0, 1) })
	waitAllUp(t, nodes)
	nodes[0].setPeers(t)
	nodes[0].Send(nodes[1].key, KindVote, []byte("vote"))
	eventually(t, "a vote", func() bool { return nodes[1].count() == 1 })
	for _, kind := range linkKinds {
		nodes[0].activeLink(nodes[1].key, kind).ws.Close()
	}
	eventually(t, "it is back", func() bool { return nodes[0].eventsOf(nodes[1].key) == "up down up" })
	for _, kind := range linkKinds {
		if l := nodes[0].activeLink(nodes[1].key, kind); l == nil || !l.inbound {
			t.Errorf("the %v link was dialed by who does not list it", kind)
		}
	}
}

// TestPeerAddressChange: after the address, name or key of a peer has changed, nodes dial only the
// new address.
func TestPeerAddressChange(t *testing.T) {
	var dials atomic.Int32
	gone := Peer{Name: "node-1", Key: testKey(1).Public(), Address: reserveAddress(t)}
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		if address == gone.Address && ctx.Err() == nil {
			dials.Add(1)
		}
		return virtualtest.Dial(ctx, network, address)
	}

	address := reserveAddress(t)
	there := newNode(t, 1, func(c *Config) { c.Listen, c.Allowed = address, allow(0) })
	there.Start()
	node := newNode(t, 0, func(c *Config) { c.Peers, c.Dial = []Peer{gone}, dial })
	node.Start()
	eventually(t, "the old address is dialed", func() bool { return dials.Load() >= 2 })
	node.setPeers(t, there)
	waitAllUp(t, []*testNode{node, there})
	before := dials.Load()

	list := []Peer{{Name: "renamed", Key: there.key, Address: there.Addr().String()}}
	if err := node.SetPeers(list); err != nil {
		t.Fatal(err)
	}
	if got := node.Peers(); len(got) != 1 || got[0].Name != "renamed" || !got[0].Up || node.eventsOf(there.key) != "up" {
		t.Errorf("a name is no reason to lose a link: %+v, %s", got, node.eventsOf(there.key))
	}

	there.Close()
	other := newNode(t, 2, func(c *Config) { c.Listen, c.Allowed = address, allow(0) })
	other.Start()
	eventually(t, "the wrong key is reported", func() bool {
		return strings.Contains(node.Peers()[0].LastError, "but reached key "+other.key.Short())
	})
	node.setPeers(t, other)
	waitAllUp(t, []*testNode{node, other})
	if got := node.Peers(); len(got) != 1 || got[0].Key != other.key {
		t.Errorf("the old key is remembered: %+v", got)
	}
	if dials.Load() != before {
		t.Errorf("the old address was dialed %d times after it was left", dials.Load()-before)
	}
}

// TestInvalidPeerListIsRejected: an invalid list changes nothing, and neither does setting the same
// list twice.
func TestInvalidPeerListIsRejected(t *testing.T) {
	nodes := newNetwork(t, 2, nil)
	waitAllUp(t, nodes)
	before := nodes[0].Peers()
	good := peerOf(1, nodes[1].Addr())
	for _, c := range []struct {
		list []Peer
		want string
	}{
		{[]Peer{good, peerOf(0, nodes[0].Addr())}, "peers[1] (node-0): key is this node's own"},
		{[]Peer{good, good}, "peers[1] (node-1): duplicate key"},
		{[]Peer{{Name: "x", Address: "h:1"}}, "peers[0] (x): missing key"},
		{[]Peer{{Name: "x", Key: testKey(3).Public(), Address: "h"}}, "must be host:port"},
	} {
		if err := nodes[0].SetPeers(c.list); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("the error is %v, want %q in it", err, c.want)
		}
	}
	for range 3 {
		if err := nodes[0].SetPeers([]Peer{good}); err != nil {
			t.Fatal(err)
		}
	}
	if after := nodes[0].Peers(); len(after) != 1 || after[0] != before[0] || nodes[0].eventsOf(nodes[1].key) != "up" {
		t.Errorf("before %+v, after %+v; told %q", before, after, nodes[0].eventsOf(nodes[1].key))
	}
}

// TestSetPeersDoesNotBlock: SetPeers returns at once, even if a handshake hangs, or the mesh has
// not started or is closed.
func TestSetPeersDoesNotBlock(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		mute := newRawListener(t, 1)
		node := newNode(t, 0, func(c *Config) { c.Peers = []Peer{peerOf(1, mute.Listener.Addr())} })
		other := newNode(t, 2, func(c *Config) { c.Allowed = allow(0) })
		other.Start()
		node.setPeers(t, other)
		if err := node.SetPeers([]Peer{peerOf(1, mute.Listener.Addr()), peerOf(2, other.Addr())}); err != nil {
			t.Fatal(err)
		}
		if len(mute.peers) != 0 {
			t.Error("a peer is dialed before Start")
		}
		node.Start()
		mute.next(t, VoteLink)
		began := time.Now()
		node.setPeers(t, other)
		if took := time.Since(began); took > 0 {
			t.Errorf("it waited %v for a silent peer", took)
		}
		waitAllUp(t, []*testNode{node, other})
		if got := node.Peers(); len(got) != 1 {
			t.Errorf("a peer that was never linked is remembered: %+v", got)
		}
		node.Close()
		node.setPeers(t)
	})
}

// TestRandomPeerLists: after any sequence of concurrent changes, exactly those nodes are connected
// that list each other.
func TestRandomPeerLists(t *testing.T) {
	suitetest.Long(t)

	const size = 3
	times := longTimeouts
	times.heartbeatInterval = 20 * time.Millisecond
	rapid.Check(t, func(rt *rapid.T) {
		nodes := make([]*testNode, size)
		var listeners []net.Listener
		for range size {
			listeners = append(listeners, virtualtest.Listen(t))
		}
		for n := range nodes {
			nodes[n] = newNodeWithTimeouts(t, times, n, func(c *Config) { c.Listener = listeners[n] })
			nodes[n].Start()
			defer nodes[n].Close()
		}
		steps := rapid.SliceOfN(rapid.SliceOfN(rapid.Uint8Range(0, 1<<size-1), size, size), 1, 4).Draw(rt, "lists by step and node")
		last := steps[len(steps)-1]
		for _, lists := range steps {
			var wg sync.WaitGroup
			for n, mask := range lists {
				wg.Go(func() { nodes[n].setPeers(t, selectNodes(nodes, n, mask)...) })
			}
			wg.Wait()
		}
		for a, node := range nodes {
			for b, other := range nodes {
				both := a != b && last[a]>>b&1 == 1 && last[b]>>a&1 == 1
				eventually(t, "links as the lists say", func() bool {
					up := node.activeLink(other.key, VoteLink) != nil && node.activeLink(other.key, BulkLink) != nil
					return up == both && (up || !strings.HasSuffix(node.eventsOf(other.key), "up"))
				})
			}
			if node.hasOverlap() {
				rt.Fatal("two calls for one peer ran at once")
			}
		}
	})
}

func (r *recorder) hasOverlap() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.overlapDetected
}

// selectNodes returns the nodes of a bit mask, except node n.
func selectNodes(nodes []*testNode, n int, mask uint8) (out []*testNode) {
	for i, node := range nodes {
		if i != n && mask>>i&1 == 1 {
			out = append(out, node)
		}
	}
	return out
}

// TestSetPeersConcurrently calls SetPeers concurrently with all other methods of a mesh.
func TestSetPeersConcurrently(t *testing.T) {
	nodes := newNetwork(t, 3, func(n int, c *Config) { c.Allowed = allow(0, 1, 2) })
	waitAllUp(t, nodes)
	var wg sync.WaitGroup
	for _, list := range [][]*testNode{{nodes[1]}, {nodes[2]}, {nodes[1], nodes[2]}, {}} {
		wg.Go(func() {
			for range 20 {
				nodes[0].setPeers(t, list...)
				nodes[0].Peers()
				nodes[0].Broadcast(KindVote, []byte("vote"))
			}
		})
	}
	wg.Go(func() {
		for range 20 {
			if l := nodes[1].activeLink(nodes[0].key, VoteLink); l != nil {
				l.ws.Close()
			}
		}
	})
	wg.Wait()
	nodes[0].setPeers(t, nodes[1], nodes[2])
	for _, other := range nodes[1:] {
		eventually(t, "both are linked", func() bool {
			return nodes[0].activeLink(other.key, VoteLink) != nil && other.activeLink(nodes[0].key, VoteLink) != nil
		})
	}
	if got := nodes[0].Peers(); len(got) != 2 || got[0].Key != nodes[1].key {
		t.Errorf("the peers are %+v", got)
	}
	var none types.PublicKey
	if nodes[0].allowed(none) {
		t.Error("the zero key may link")
	}
}
