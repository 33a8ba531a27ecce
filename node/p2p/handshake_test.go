package p2p

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/types"
)

// rejectionCases are invalid handshakes of the other end, in either role. The node has key 0, and
// key 1 is allowed.
var rejectionCases = []struct {
	name    string
	key     int                     // of the other end; 0: key 1
	change  func(h *handshakeHello) // of the hello
	raw     []byte                  // instead of the hello
	text    bool                    // sent as a text message
	confirm []byte                  // instead of a confirmation
	want    string
	code    int
}{
	{name: "version", change: func(h *handshakeHello) { h.Version = 3 }, want: "has 2, key " + testKey(1).Public().Short() + " has 3"},
	{name: "a later version's hello", raw: []byte{0, 0, 0, 9, 1, 2, 3}, want: "has 2, key " + testKey(1).Public().Short() + " has 9"},
	{name: "network", change: func(h *handshakeHello) { h.Network = types.Hash{0xab, 0xcd, 0xef, 0x01} }, want: " has abcdef01"},
	{name: "own key", key: ownKey, want: "key " + testKey(0).Public().Short() + " is in use by two nodes"},
	{name: "link kind", change: func(h *handshakeHello) { h.Link = 3 }, want: "unexpected link kind 3"},
	{name: "link kind zero", change: func(h *handshakeHello) { h.Link = 0 }, want: "unexpected link kind 0"},
	{name: "name with controls", change: func(h *handshakeHello) { h.Name = "\x1b[2J" }, want: "must be printable text"},
	{name: "name not UTF-8", change: func(h *handshakeHello) { h.Name = "\xff" }, want: "must be printable text"},
	{name: "empty hello", raw: []byte{}, want: "invalid hello: unexpected end of data"},
	{name: "truncated hello", raw: rawHello(VoteLink).encode()[:30], want: "invalid hello: unexpected end of data"},
	{name: "hello with a tail", raw: append(rawHello(VoteLink).encode(), 0), want: "invalid hello: 1 trailing bytes"},
	{name: "hello with a wrong length", raw: append(rawHello(VoteLink).encode()[:37], 0xff, 0xff, 0xff, 0xff), want: "byte string of 4294967295 bytes: at most 63 are allowed"},
	{name: "text", text: true, want: "unexpected text message: the hello must be binary"},
	{name: "10 MB hello", raw: make([]byte, 10<<20), want: "the hello exceeds 104 bytes", code: websocket.CloseMessageTooBig},
	{name: "long confirmation", confirm: []byte{1}, want: "the confirmation exceeds 0 bytes", code: websocket.CloseMessageTooBig},
}

// ownKey makes the other end use the key of the node itself.
const ownKey = -1

// rejectionKey returns the number of the key that the other end uses in a case.
func rejectionKey(row int) int {
	switch rejectionCases[row].key {
	case 0:
		return 1
	case ownKey:
		return 0
	}
	return rejectionCases[row].key
}

// sendInvalidHandshake runs the handshake of a case until the node rejects it, and returns the
// close frame.
func sendInvalidHandshake(r *rawPeer, row int) *websocket.CloseError {
	c := rejectionCases[row]
	h := rawHello(VoteLink)
	if c.change != nil {
		c.change(h)
	}
	mine := h.encode()
	if c.raw != nil {
		mine = c.raw
	}
	kind := websocket.BinaryMessage
	if c.text {
		kind = websocket.TextMessage
	}
	r.WriteMessage(kind, mine) // a large one may be cut off
	if c.confirm != nil {
		if _, closed := r.receive(); closed != nil { // the hello, or the dialer's confirmation
			return closed
		}
		r.send(c.confirm)
	}
	_, closed := r.receive()
	return closed
}

func checkCloseFrame(t *testing.T, row int, closed *websocket.CloseError) {
	t.Helper()
	c := rejectionCases[row]
	if c.code == 0 {
		c.code = websocket.ClosePolicyViolation
	}
	if closed == nil || closed.Code != c.code || !strings.Contains(closed.Text, c.want) {
		t.Errorf("%s: the close frame is %v, want code %d and %q", c.name, closed, c.code, c.want)
	}
}

func TestListenerRefuses(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		node := newNode(t, 0, func(c *Config) { c.Allowed = allow(0, 1) }) // its own key is a validator's, too
		node.Start()
		for row, c := range rejectionCases {
			checkCloseFrame(t, row, sendInvalidHandshake(dialRaw(t, node.Addr(), rejectionKey(row)), row))
			eventually(t, "the log line for "+c.name, func() bool { return strings.Contains(node.logs.String(), c.want) })
		}
		if got := node.Peers(); len(got) != 0 {
			t.Errorf("there is a peer: %+v", got)
		}
		eventually(t, "refusals are counted", func() bool {
			return node.metric(t, "posnet_p2p_rejected_connections_total") == float64(len(rejectionCases))
		})
		dialRaw(t, node.Addr(), 1).completeDialerHandshake(VoteLink) // and the right peer is welcome
	})
}

func TestDialerRefuses(t *testing.T) {
	for row, c := range rejectionCases {
		t.Run(c.name, func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) {
				other := newRawListener(t, rejectionKey(row))
				node := newNode(t, 0, func(c *Config) {
					c.Peers = []Peer{peerOf(1, other.Listener.Addr())}
					c.Allowed = allow(0, 1)
				})
				node.Start()
				end, _ := other.next(t, VoteLink)
				checkCloseFrame(t, row, sendInvalidHandshake(end, row))
				eventually(t, "the error of the peer", func() bool {
					return strings.Contains(node.Peers()[0].LastError, c.want)
				})
				node.Close()
			})
		})
	}
}

func TestUnknownAndUnexpectedKeys(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		node := newNode(t, 0, func(c *Config) { c.Allowed = allow(1) })
		node.Start()
		r := dialRaw(t, node.Addr(), 5)
		r.send(rawHello(VoteLink).encode())
		if _, closed := r.receive(); closed == nil || !strings.Contains(closed.Text, "key "+testKey(5).Public().Short()+" is neither a validator of this network") {
			t.Errorf("the close frame for an unknown validator is %v", closed)
		}

		// Key 2 is a validator, but responds where key 1 is expected.
		other := newRawListener(t, 2)
		dialing := newNode(t, 0, func(c *Config) {
			c.Peers = []Peer{peerOf(1, other.Listener.Addr())}
			c.Allowed = allow(1, 2)
		})
		dialing.Start()
		end, _ := other.next(t, VoteLink)
		end.send(rawHello(VoteLink).encode())
		want := "dialed key " + testKey(1).Public().Short() + ", but reached key " + testKey(2).Public().Short()
		if _, closed := end.receive(); closed == nil || !strings.HasSuffix(closed.Text, want) {
			t.Errorf("the close frame for the wrong peer is %v, want %q", closed, want)
		}
		eventually(t, "a warning is logged", func() bool { return strings.Contains(dialing.logs.String(), want) })
	})
}

// TestBothSidesReportMismatch: if a handshake of two nodes fails, both report the reason.
func TestBothSidesReportMismatch(t *testing.T) {
	other := types.Hash{1, 2, 3, 4}
	hasNetwork := func(problem string, node int, network types.Hash) bool {
		return regexp.MustCompile(testKey(node).Public().Short() + `[a-z ]+` + network.Short()).MatchString(problem)
	}

	nodes := newNetwork(t, 2, func(n int, c *Config) {
		if n == 1 {
			c.Network = other
		}
	})
	for i, node := range nodes {
		eventually(t, "the problem is shown", func() bool {
			problem := node.Peers()[0].LastError
			return strings.Contains(problem, "genesis") && hasNetwork(problem, 0, testNetwork) && hasNetwork(problem, 1, other)
		})
		eventually(t, "and logged", func() bool { return strings.Contains(node.logs.String(), "level=WARN") })
		if got := node.eventsOf(nodes[1-i].key); got != "" {
			t.Errorf("node-%d received the events %q", i, got)
		}
	}
}

// TestHelloAsDocumented encodes the bytes by hand, like a client in another language.
func TestHelloAsDocumented(t *testing.T) {
	h := &handshakeHello{Version: 2, Link: BulkLink, Name: "ann"}
	h.Network[0] = 0xa1
	want := "\x00\x00\x00\x02" + "\xa1" + strings.Repeat("\x00", 31) + "\x02" + "\x00\x00\x00\x03ann"
	if got := string(h.encode()); got != want {
		t.Errorf("the hello is\n%q, want\n%q", got, want)
	}
}

func FuzzHello(f *testing.F) {
	f.Add(rawHello(VoteLink).encode())
	f.Add([]byte{0, 0, 0, 1})
	f.Add([]byte{})
	for _, c := range rejectionCases {
		if len(c.raw) < 1000 {
			f.Add(c.raw)
		}
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		var h *handshakeHello
		var err error
		fuzzcheck.CheckMemory(t, len(raw), func() { h, err = decodeHello(raw) })
		fuzzcheck.CheckError(t, err)
		if err != nil || h.Version != protocolVersion {
			return
		}
		if again := h.encode(); !bytes.Equal(again, raw) {
			t.Errorf("read from %x, written as %x: the encoding is not canonical", raw, again)
		}
		if len(raw) > maxHelloBytes {
			t.Errorf("a hello of %d bytes is taken", len(raw))
		}
	})
}
