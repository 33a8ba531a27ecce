package p2p

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

func dialTCP(t *testing.T, address net.Addr) net.Conn {
	t.Helper()
	c, err := virtualtest.Dial(t.Context(), "tcp", address.String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// dialTLS dials as key number 1.
func dialTLS(t *testing.T, address net.Addr) net.Conn {
	t.Helper()
	c := tls.Client(dialTCP(t, address), testTLS(t, 1))
	if err := c.Handshake(); err != nil {
		t.Fatal(err)
	}
	return c
}

// TestInvalidInput: the node responds to invalid input or closes the connection, and existing links
// are not affected.
func TestInvalidInput(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 2, nil)
		waitAllUp(t, nodes)
		address := nodes[0].Addr()
		before := nodes[1].eventsOf(nodes[0].key)
		seed := suitetest.Seed(t)
		random := make([]byte, 10<<20)
		rand.NewChaCha8([32]byte{byte(seed)}).Read(random)
		tcp, secure := dialTCP, dialTLS
		for _, c := range []struct {
			name       string
			dial       func(*testing.T, net.Addr) net.Conn
			sent, want string
		}{
			{"HTTP without TLS", tcp, "GET / HTTP/1.1\r\nHost: x\r\n\r\n", "400 Bad Request"},
			{"not TLS", tcp, "Enter token balance: 100\n", ""},
			{"zeros without TLS", tcp, strings.Repeat("\x00", 10<<20), ""},
			{"random bytes without TLS", tcp, string(random), ""},
			{"GET /", secure, "GET / HTTP/1.1\r\nHost: x\r\n\r\n", "404 Not Found"},
			{"GET /p2p", secure, "GET /p2p HTTP/1.1\r\nHost: x\r\n\r\n", "this is a posnet p2p port: validators connect by websocket at /p2p"},
			{"half a websocket request", secure, "GET /p2p HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n", "400 Bad Request"},
			{"POST of 10 MB", secure, "POST /p2p HTTP/1.1\r\nHost: x\r\nContent-Length: 10485760\r\n\r\n" + string(random), "404 Not Found"},
			{"a header without end", secure, "GET /p2p HTTP/1.1\r\nHost: x\r\nX: " + strings.Repeat("x", 1<<20), "431 Request Header Fields Too Large"},
			{"not HTTP", secure, "Enter token balance: 100\n", "400 Bad Request"},
			{"zeros", secure, strings.Repeat("\x00", 10<<20), ""},
			{"random bytes", secure, string(random), ""},
		} {
			conn := c.dial(t, address)
			conn.SetDeadline(time.Now().Add(testTimeout))
			go conn.Write([]byte(c.sent)) // is cut off when the node has had enough
			response, err := io.ReadAll(conn)
			if !strings.Contains(string(response), c.want) {
				t.Errorf("%s (seed %d): the response is %q (%v), want %q in it", c.name, seed, response, err, c.want)
			}
		}
		dialer := websocket.Dialer{TLSClientConfig: testTLS(t, 1), NetDialContext: virtualtest.Dial}
		if _, response, err := dialer.Dial("wss://"+address.String()+"/ws", nil); err == nil || response.StatusCode != http.StatusNotFound {
			t.Errorf("a websocket elsewhere than at %s: %v", endpointPath, err)
		}
		nodes[1].Send(nodes[0].key, KindVote, []byte("still here"))
		eventually(t, "a vote", func() bool { return nodes[0].count() == 1 })
		if after := nodes[1].eventsOf(nodes[0].key); after != before {
			t.Errorf("the links were disturbed: %q, before %q", after, before)
		}
	})
}

// TestInvalidMessagesFromValidator: a validator that violates the protocol receives the reason and
// loses its link. Other peers are not affected.
func TestInvalidMessagesFromValidator(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		node := newNode(t, 0, func(c *Config) { c.Allowed = allow(1, 2) })
		node.Start()
		good := dialRaw(t, node.Addr(), 2)
		good.completeDialerHandshake(VoteLink)
		entry := func(kind Kind, size int, data []byte) []byte {
			return append([]byte{byte(kind), byte(size >> 24), byte(size >> 16), byte(size >> 8), byte(size)}, data...)
		}
		small := entry(KindVote, 4, []byte("vote"))
		for _, c := range []struct {
			name    string
			link    LinkKind
			message []byte
			text    bool
			code    int
			want    string
		}{
			{"unknown kind", VoteLink, entry(99, 0, nil), false, websocket.ClosePolicyViolation, "unexpected kind 99 on the vote link"},
			{"kind 0", BulkLink, entry(0, 0, nil), false, websocket.ClosePolicyViolation, "unexpected kind 0 on the bulk link"},
			{"records on the vote link", VoteLink, entry(KindRecords, 1, []byte{1}), false, websocket.ClosePolicyViolation, "unexpected records on the vote link"},
			{"a vote on the bulk link", BulkLink, entry(KindVote, 1, []byte{1}), false, websocket.ClosePolicyViolation, "unexpected vote on the bulk link"},
			{"10 MB vote", VoteLink, entry(KindVote, 10<<20, make([]byte, 10<<20)), false, websocket.CloseMessageTooBig, "vote of 10485760 bytes: at most 1024 are allowed"},
			{"a lying length", BulkLink, entry(KindBlocksResponse, 1<<32-1, nil), false, websocket.CloseMessageTooBig, "blocksFound of 4294967295 bytes: at most"},
			{"text", VoteLink, small, true, websocket.ClosePolicyViolation, "unexpected text message"},
			{"half a head", VoteLink, append(bytes.Clone(small), byte(KindVote), 0, 0), false, websocket.ClosePolicyViolation, "a batch ends within a message"},
			{"a head alone", VoteLink, entry(KindVote, 4, nil), false, websocket.ClosePolicyViolation, "a batch ends within a message"},
			{"half a payload", VoteLink, entry(KindVote, 4, []byte("vo")), false, websocket.ClosePolicyViolation, "a batch ends within a message"},
		} {
			bad := dialRaw(t, node.Addr(), 1)
			bad.completeDialerHandshake(c.link)
			kind := websocket.BinaryMessage
			if c.text {
				kind = websocket.TextMessage
			}
			bad.WriteMessage(kind, c.message) // a large one may be cut off
			_, closed := bad.receive()
			if closed == nil || closed.Code != c.code || !strings.Contains(closed.Text, c.want) {
				t.Errorf("%s: the close frame is %v, want %q", c.name, closed, c.want)
			}
			eventually(t, "the log line", func() bool { return strings.Contains(node.logs.String(), c.want) })
			eventually(t, "the place is free", func() bool { return node.activeLink(testKey(1).Public(), c.link) == nil })
		}
		whole := 0
		for _, m := range node.all() {
			if string(m.payload) != "vote" {
				t.Errorf("a broken message was delivered: %v %q", m.kind, m.payload)
			}
			whole++
		}
		if whole != 1 {
			t.Errorf("%d whole messages were delivered, want the 1 before half a head", whole)
		}
		good.send(append(bytes.Clone(small), small...))
		eventually(t, "the other peer's votes", func() bool { return node.count() == whole+2 })
	})
}

// TestPendingConnectionLimit: the number of connections without a completed handshake is limited,
// and they time out.
func TestPendingConnectionLimit(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		node := newNodeWithTimeouts(t, defaultTimeouts, 0, func(c *Config) { c.Allowed = allow(1) })
		node.Start()
		friend := newNode(t, 1, func(c *Config) { c.Peers = []Peer{peerOf(0, node.Addr())} })
		friend.Start()
		waitAllUp(t, []*testNode{node, friend})
		before := friend.eventsOf(node.key)

		var strangers []net.Conn
		for i := range maxPending + 1 {
			strangers = append(strangers, dialTCP(t, node.Addr()))
			time.Sleep(2 * time.Second / acceptRate)

			if refused := strings.Contains(node.logs.String(), "too many pending handshakes"); refused != (i == maxPending) {
				t.Fatalf("with %d connections, one is refused: %v", i+1, refused)
			}
		}
		friend.Send(node.key, KindVote, nil)
		eventually(t, "a vote among strangers", func() bool { return node.count() == 1 })
		for i, c := range strangers {
			c.SetDeadline(time.Now().Add(testTimeout))
			if _, err := io.ReadAll(c); isTimeout(err) {
				t.Fatalf("stranger %d is still there", i)
			}
		}
		dialRaw(t, node.Addr(), 1)
		if after := friend.eventsOf(node.key); after != before {
			t.Errorf("the links were disturbed: %q, before %q", after, before)
		}
	})
}

func isTimeout(err error) bool {
	timeout, ok := err.(net.Error)
	return ok && timeout.Timeout()
}

// TestHandshakeTimeout: a peer that stops during the handshake receives the reason and is
// disconnected.
func TestHandshakeTimeout(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		node := newNodeWithTimeouts(t, defaultTimeouts, 0, func(c *Config) { c.Allowed = allow(1) })
		node.Start()
		for _, c := range []struct {
			name  string
			steps func(r *rawPeer)
			want  string
		}{
			{"no hello", func(r *rawPeer) {}, "no hello received within 5s"},
			{"half a hello", func(r *rawPeer) {
				r.NetConn().Write(append([]byte{0x82, 0x80 | 100, 1, 2, 3, 4}, make([]byte, 50)...))
			}, "no hello received within 5s"},
			{"no confirmation", func(r *rawPeer) {
				r.send(rawHello(VoteLink).encode())
				r.receive()
			}, "no confirmation received within 5s"},
		} {
			r := dialRaw(t, node.Addr(), 1)
			c.steps(r)
			if _, closed := r.receive(); closed == nil || closed.Text != c.want {
				t.Errorf("%s: the close frame is %v, want %q", c.name, closed, c.want)
			}
		}

		other := newRawListener(t, 1)
		dialing := newNodeWithTimeouts(t, defaultTimeouts, 3, func(c *Config) { c.Peers = []Peer{peerOf(1, other.Listener.Addr())} })
		dialing.Start()
		end, _ := other.next(t, VoteLink)
		if _, closed := end.receive(); closed == nil || closed.Text != "no hello received within 5s" {
			t.Errorf("the close frame for a silent listener is %v", closed)
		}

		halfTLS, halfHTTP := dialTCP(t, node.Addr()), dialTLS(t, node.Addr())
		fmt.Fprint(halfTLS, "\x16\x03\x01\x02\x00\x01")
		fmt.Fprint(halfHTTP, "GET /p2p HTTP/1.1\r\nHost: x\r\n")
		for _, c := range []net.Conn{halfTLS, halfHTTP} {
			c.SetDeadline(time.Now().Add(testTimeout))
			if _, err := io.ReadAll(c); isTimeout(err) {
				t.Errorf("half a handshake is held for more than %v", testTimeout)
			}
		}
	})
}
