package p2p

import (
	"bytes"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"slices"
	"testing"
	"unicode/utf8"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/types"
)

// xorBytes returns data with some bytes changed. It appends the rest of a longer patch, at most as
// much as the node reads before it rejects the message.
func xorBytes(data, by []byte) []byte {
	const most = 4 << 10
	by = by[:min(len(by), most)]
	out := append(slices.Clone(data), make([]byte, max(0, len(by)-len(data)))...)
	for i := range by {
		out[i] ^= by[i]
	}
	return out
}

// FuzzHandshake connects to a running node as an expected validator, with a modified hello, any
// confirmation, and any batch. The node accepts only valid handshakes, delivers only complete
// messages, and sends the reason for a rejection in its close frame.
func FuzzHandshake(f *testing.F) {
	node := newNode(f, 0, func(c *Config) {
		c.Allowed = allow(0, 1)
		c.Logger = slog.New(slog.DiscardHandler)
	})
	node.Start()
	vote := []byte{byte(KindVote), 0, 0, 0, 4, 'v', 'o', 't', 'e'}
	f.Add([]byte{}, []byte{}, vote)
	f.Add([]byte{}, []byte{}, append(vote, byte(KindPass), 0, 0, 0, 9))
	f.Add([]byte{}, []byte{}, []byte{byte(KindRecords), 0, 0, 0, 0})
	f.Add([]byte{}, []byte{}, []byte{byte(KindVote), 0xff, 0xff, 0xff, 0xff})
	f.Add([]byte{}, []byte{1}, vote)
	f.Add([]byte{0, 0, 0, 3}, []byte{}, vote)  // another version
	f.Add([]byte{4: 1}, []byte{}, vote)        // another network
	f.Add([]byte{36: 3}, []byte{}, vote)       // the bulk link
	f.Add([]byte{40: 1}, []byte{}, vote)       // a name of another length
	f.Add([]byte{41: 0x80}, []byte{}, vote)    // a name that is no text
	f.Add([]byte{80: 0}, []byte{}, []byte("")) // a hello with a tail
	f.Fuzz(func(t *testing.T, hello, confirm, batch []byte) {
		fuzzcheck.CheckAllocationOnce(t, maxLinkAlloc, func() { tryHandshake(t, node, hello, confirm, batch) })
	})
}

// maxLinkAlloc is the maximum heap allocation, at both ends, for the handshake of a link and a few
// kilobytes of messages.
const maxLinkAlloc = 1 << 20

// tryHandshake is one attempt of FuzzHandshake.
func tryHandshake(t *testing.T, node *testNode, hello, confirm, batch []byte) {
	before := node.count()
	end := dialRaw(t, node.Addr(), 1)
	defer end.Close()
	mine := xorBytes(rawHello(VoteLink).encode(), hello)
	decoded, wrong := decodeHello(mine)
	welcome := wrong == nil && node.checkHello(decoded, testKey(1).Public(), decoded.Link, types.PublicKey{}) == nil
	end.send(mine)
	_, closed := end.receive()
	if welcome != (closed == nil) {
		t.Fatalf("the response to the hello %x is %v", mine, closed)
	}
	if closed == nil {
		confirm = confirm[:min(len(confirm), 4<<10)]
		end.send(confirm)
		_, closed = end.receive()
		if welcome = len(confirm) == 0; welcome != (closed == nil) {
			t.Fatalf("the response to the confirmation %x is %v", confirm, closed)
		}
	}
	if closed == nil {
		closed = sendBatch(t, node, end, decoded.Link, batch, before)
		eventually(t, "the link's end", func() bool { return node.activeLink(testKey(1).Public(), decoded.Link) == nil })
	}
	if closed != nil && (closed.Text == "" || !utf8.ValidString(closed.Text) || len(closed.Text) > maxReasonBytes) {
		t.Errorf("the close frame has reason %q", closed.Text)
	}
	node.recorder.mu.Lock()
	node.messages, node.events = nil, nil
	node.recorder.mu.Unlock()
}

// sendBatch sends a batch over an established link. It checks that the node delivers the complete
// messages and closes the link if there is more data.
func sendBatch(t *testing.T, node *testNode, end *rawPeer, kind LinkKind, batch []byte, before int) (closed *websocket.CloseError) {
	const most = 4 << 10
	batch = batch[:min(len(batch), most)]
	whole := 0
	reader := &link{kind: kind, metrics: node.metrics[kind]}
	wrong := reader.readBatch(bytes.NewReader(batch), func(Kind, []byte) { whole++ })
	end.send(batch)
	if wrong != nil {
		if _, closed = end.receive(); closed == nil {
			t.Errorf("the batch %x is invalid (%v), but the peer received no close frame", batch, wrong)
		}
	}
	eventually(t, "what is whole in the batch", func() bool { return node.count() == before+whole })
	end.Close()
	return closed
}

// FuzzPort writes arbitrary bytes to the P2P port, first over TCP and then over TLS. The node
// continues and accepts an honest peer afterwards.
func FuzzPort(f *testing.F) {
	node := newNode(f, 0, func(c *Config) {
		c.Allowed = allow(0, 1)
		c.Logger = slog.New(slog.DiscardHandler)
	})
	node.Start()
	upgrade := "GET " + endpointPath + " HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"
	f.Add([]byte(upgrade))
	f.Add([]byte(upgrade + "\x82\x7f\xff\xff\xff\xff\xff\xff\xff\xff"))     // a frame of 2^64 bytes
	f.Add([]byte(upgrade + "\x82\xfe\x00\xa8\x00\x00\x00\x00\x00\x00\x00")) // a hello that ends early
	f.Add([]byte(upgrade + "\x89\xff"))                                     // a control frame that is too long
	f.Add([]byte(upgrade[:60]))
	f.Add([]byte("\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03")) // TLS
	f.Add([]byte{})
	config := testTLS(f, 1)
	f.Fuzz(func(t *testing.T, raw []byte) {
		fuzzcheck.CheckAllocation(t, maxLinkAlloc, func() {
			c, err := net.Dial("tcp", node.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			writeAndDrain(c, c.(*net.TCPConn).CloseWrite, raw)
		})
		fuzzcheck.CheckAllocation(t, maxLinkAlloc, func() {
			c, err := tls.Dial("tcp", node.Addr().String(), config)
			if err != nil {
				t.Fatal(err)
			}
			writeAndDrain(c, c.CloseWrite, raw)
		})
		honest := dialRaw(t, node.Addr(), 1)
		honest.completeDialerHandshake(VoteLink)
		honest.Close()
		eventually(t, "the link's end", func() bool { return node.activeLink(testKey(1).Public(), VoteLink) == nil })
	})
}

// writeAndDrain writes raw and reads until the node closes the connection.
func writeAndDrain(c net.Conn, closeWrite func() error, raw []byte) {
	defer c.Close()
	_, _ = c.Write(raw) // the node may close first
	_ = closeWrite()
	_, _ = io.Copy(io.Discard, io.LimitReader(c, 1<<20))
}
