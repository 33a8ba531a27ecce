package badinput_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/internal/testkits/rawsocket"
	"github.com/posnet/posnet/node/rpc/message"
)

const mintRequest = `{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":10000}]}}`

// Nodes respond to any client input or close the connection. A record that was in the pool before
// remains there and is committed with the next two.
func TestInvalidClientInput(t *testing.T) {
	t.Parallel()
	n := writeNetwork(t, t.TempDir(), "alice", "bob", "carol", "dave")
	startNetwork(t, n)
	s := rawsocket.Dial(t, n.Nodes[0].Config.Listen.API)
	s.Expect(mintRequest, `{"status":202,"error":"Accepted"}`)
	pending := s.RoundTrip(`{"op":"pool","args":{"ids":true}}`)

	t.Run("all at once", func(t *testing.T) {
		for name, test := range map[string]func(*testing.T, *processes.Network){
			"API: frames": testAPITranscript, "API: odd frames": testInvalidFrames, "API: too many records": testTooManyRecords,
			"API: half-open": testHalfOpenAPI, "API: slow reader": testSlowReader, "API: no HTTP": testAPINotHTTP,
			"console: lines": testConsoleInput, "console: half-open": testHalfOpenConsole,
			"metrics: no HTTP": testMetricsNotHTTP,
			"p2p: strangers":   testUnknownPeers, "p2p: garbage": testInvalidHandshakes, "p2p: half-open": testHalfOpenP2P,
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				test(t, n)
			})
		}
	})

	s.Expect(`{"op":"pool","args":{"ids":true}}`, pending)
	checkNetworkAlive(t, n, pending)
}

// checkNetworkAlive checks that all nodes run and that the network commits the pending record.
func checkNetworkAlive(t *testing.T, n *processes.Network, pending string) {
	t.Helper()
	s := rawsocket.Dial(t, n.Nodes[0].Config.Listen.API)
	for range 2 {
		s.Expect(mintRequest, `{"status":202,"error":"Accepted"}`)
	}
	id := regexp.MustCompile(`"id":"([0-9a-f]{64})"`).FindStringSubmatch(pending)
	if id == nil {
		t.Fatalf("the pool was %s", pending)
	}
	ctx, cancel := context.WithTimeout(context.Background(), await.Timeout)
	defer cancel()
	for _, p := range n.Nodes {
		err := p.AwaitStatus(ctx, func(s message.Status) error {
			if s.Height != 1 || s.PoolSize != 0 || s.Peers != 3 || s.Evidence != 0 || s.Totals.Records != 3 {
				return fmt.Errorf("the status is %+v", s)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		c, err := p.Dial(ctx)
		if err != nil {
			t.Fatal(err)
		}
		page, err := c.Blocks(ctx, client.BlocksArgs{BlockArgs: client.BlockArgs{IDs: true}})
		if err != nil || page.Blocks[0].Items[0].Record.ID().String() != id[1] {
			t.Errorf("%s: the first record of the block is not the pending one: %+v (%v)", p.Name, page.Blocks, err)
		}
		c.Close()
		if log, err := os.ReadFile(p.LogFile()); err != nil || strings.Contains(string(log), "panic") {
			t.Errorf("%s: there was a panic (%v): %s", p.Name, err, log)
		}
	}
}

// testAPITranscript sends the requests of testdata/api.txt and compares the responses.
func testAPITranscript(t *testing.T, n *processes.Network) {
	script, err := os.ReadFile("testdata/api.txt")
	if err != nil {
		t.Fatal(err)
	}
	s := rawsocket.Dial(t, n.Nodes[0].Config.Listen.API)
	var output strings.Builder
	for line := range strings.Lines(string(script)) {
		if strings.HasPrefix(line, "< ") {
			continue
		}
		output.WriteString(line)
		if ask, ok := strings.CutPrefix(line, "> "); ok {
			fmt.Fprintf(&output, "< %s\n", unstableFields.ReplaceAllString(s.RoundTrip(strings.TrimSuffix(ask, "\n")), "$1 TIME"))
		}
	}
	checkGolden(t, "api.txt", output.String())
}

// unstableFields match the values that differ between runs.
var unstableFields = regexp.MustCompile(`("t":|"id":)("[0-9a-f]{64}"|[0-9.]+)`)

// testInvalidFrames sends binary and oversized frames.
func testInvalidFrames(t *testing.T, n *processes.Network) {
	s := rawsocket.Dial(t, n.Nodes[1].Config.Listen.API)
	if err := s.WriteMessage(websocket.BinaryMessage, []byte(`{"op":"pool"}`)); err != nil {
		t.Fatal(err)
	}
	if got, want := s.Receive(), `{"status":400,"error":"The frame is binary: send JSON as a text frame","reason":"BadRequest","response":null}`; got != want {
		t.Errorf("binary: got %s, want %s", got, want)
	}
	s.Expect("{\"op\":\"po\xffl\"}", `{"status":400,"error":"The frame is not valid UTF-8: send one object such as {\"op\": \"pool\"}","reason":"BadRequest","response":null}`)
	s.Expect(strings.Repeat(" ", 10<<20), `{"status":413,"error":"The frame is too large: at most 4194304 bytes are allowed; send the records in several","reason":"RequestEntityTooLarge","response":null}`)
	s.Expect(`{"op":"blocks"}`, `{"status":200,"error":"OK","response":{"blocks":[],"next":0}}`)

	// The node closes the connection of an endless frame.
	header := append([]byte{0x81, 0x80 | 127}, uint64Bytes(1<<40)...)
	if _, err := s.NetConn().Write(append(header, 0, 0, 0, 0)); err != nil {
		t.Fatal(err)
	}
	go func() {
		for chunk := make([]byte, 1<<20); ; {
			if _, err := s.NetConn().Write(chunk); err != nil {
				return
			}
		}
	}()
	s.SetReadDeadline(time.Now().Add(await.Timeout))
	_, _, err := s.ReadMessage()
	if !websocket.IsCloseError(err, websocket.CloseMessageTooBig) {
		t.Errorf("an endless frame: %v", err)
	}
}

func uint64Bytes(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

func testTooManyRecords(t *testing.T, n *processes.Network) {
	s := rawsocket.Dial(t, n.Nodes[2].Config.Listen.API)
	from := strings.Index(mintRequest, `{"sender"`)
	one := mintRequest[from:strings.Index(mintRequest, `]}}`)]
	got := s.RoundTrip(mintRequest[:from] + strings.Repeat(one+",", message.MaxMergeRecords) + one + `]}}`)
	if want := `{"status":413,"error":"A merge takes at most 10000 records: send the rest in another","reason":"RequestEntityTooLarge","response":null}`; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

// connectionCount is the number of connections that a malicious client opens.
const connectionCount = 100

// openConnections opens connections, sends the same incomplete request on each, and keeps them open
// during the test.
func openConnections(t *testing.T, address, beginning string) {
	t.Helper()
	for range connectionCount {
		c, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		if _, err := io.WriteString(c, beginning); err != nil {
			t.Fatal(err)
		}
	}
}

func testHalfOpenAPI(t *testing.T, n *processes.Network) {
	at := n.Nodes[1].Config.Listen.API
	openConnections(t, at, "")
	openConnections(t, at, "GET /ws HTTP/1.1\r\nHost: ")
	for range connectionCount {
		// The header of a frame without its payload.
		s := rawsocket.Dial(t, at)
		if _, err := s.NetConn().Write([]byte{0x81, 0x80 | 100, 1, 2, 3, 4, '{'}); err != nil {
			t.Fatal(err)
		}
	}
	rawsocket.Dial(t, at).Expect(`{"op":"blocks"}`, `{"status":200,"error":"OK","response":{"blocks":[],"next":0}}`)
}

// testSlowReader sends requests without reading the responses until the node closes the connection.
// Meanwhile the node must serve another client.
func testSlowReader(t *testing.T, n *processes.Network) {
	at := n.Nodes[3].Config.Listen.API
	other := rawsocket.Dial(t, at)
	var wg sync.WaitGroup
	for range 3 {
		s := rawsocket.Dial(t, at)
		s.SetWriteDeadline(time.Now().Add(await.Timeout))
		wg.Go(func() {
			var err error
			for err == nil {
				err = s.WriteMessage(websocket.TextMessage, []byte(`{"op":"fairness"}`))
			}
			if errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("after %v the node has not disconnected a client that does not read", await.Timeout)
			}
		})
	}
	disconnected := make(chan struct{})
	go func() {
		defer close(disconnected)
		wg.Wait()
	}()
	for {
		other.Expect(`{"op":"blocks"}`, `{"status":200,"error":"OK","response":{"blocks":[],"next":0}}`)
		select {
		case <-disconnected:
			return
		case <-time.After(100 * time.Millisecond): // the other client sends requests at a moderate rate
		}
	}
}

// sendRaw sends bytes and returns the response up to the end of the connection.
func sendRaw(t *testing.T, address, text string) string {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(await.Timeout))
	// The node may close the connection before it has read everything.
	_, _ = io.WriteString(c, text)
	response, err := io.ReadAll(c)
	if err != nil && !errors.Is(err, syscall.ECONNRESET) {
		t.Fatalf("after %q: %v", response, err)
	}
	return string(response)
}

// testAPINotHTTP sends data other than HTTP, and oversized headers, to the HTTP ports.
func testAPINotHTTP(t *testing.T, n *processes.Network) {
	checkRejectsNonHTTP(t, n.Nodes[2].Config.Listen.API)
}

func testMetricsNotHTTP(t *testing.T, n *processes.Network) {
	at := n.Nodes[2].Config.Listen.Metrics
	checkRejectsNonHTTP(t, at)
	openConnections(t, at, "GET /metrics HT")
	if got := sendRaw(t, at, "GET /metrics HTTP/1.0\r\n\r\n"); !strings.HasPrefix(got, "HTTP/1.0 200 OK") || !strings.Contains(got, "posnet_chain_height 0") {
		t.Errorf("the metrics are %.300s", got)
	}
	if got := sendRaw(t, at, "POST /metrics HTTP/1.0\r\n\r\n"); !strings.HasPrefix(got, "HTTP/1.0 405 Method Not Allowed") {
		t.Errorf("the response to a POST request is %.300s", got)
	}
}

func checkRejectsNonHTTP(t *testing.T, at string) {
	t.Helper()
	for _, text := range []string{"hello\r\n\r\n", "\x16\x03\x01\x02\x00\x01\x00\x01\xfc\r\n\r\n", "GET\r\n\r\n"} {
		if got := sendRaw(t, at, text); !strings.HasPrefix(got, "HTTP/1.1 400 Bad Request") {
			t.Errorf("the response to %q is %q", text, got)
		}
	}
	large := "GET / HTTP/1.1\r\nHost: x\r\nX: " + strings.Repeat("x", 1<<20) + "\r\n\r\n"
	if got := sendRaw(t, at, large); !strings.HasPrefix(got, "HTTP/1.1 431 Request Header Fields Too Large") {
		t.Errorf("the response to a header of 1 MiB is %.300q", got)
	}
}
