package client_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

// serveTCP listens and runs a function for each connection.
func serveTCP(t testing.TB, response func(net.Conn)) (address string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			response(c)
			c.Close()
		}
	}()
	return l.Addr().String()
}

// What one dial may take from the heap, with all the buffers of a connection and what
// other goroutines take meanwhile.
const maxDialAlloc = 4 << 20

// The client disconnects from a server whose handshake response does not end, and buffers little of
// it.
func TestDialEndlessResponse(t *testing.T) {
	address := serveTCP(t, func(c net.Conn) {
		_, err := io.WriteString(c, "HTTP/1.1 101 Switching Protocols\r\nx: ")
		for err == nil {
			_, err = c.Write(bytes.Repeat([]byte("x"), 1<<10))
		}
	})
	fuzzcheck.CheckAllocation(t, maxDialAlloc, func() {
		if _, err := client.Dial(t.Context(), address, client.Options{}); err == nil || !strings.Contains(err.Error(), "not a posnet node") {
			t.Errorf("got %v", err)
		}
	})
}

// FuzzDial responds to the handshake with arbitrary bytes. Dial reports in a printable error that
// this is not a posnet node.
func FuzzDial(f *testing.F) {
	var response atomic.Pointer[[]byte]
	address := serveTCP(f, func(c net.Conn) {
		if _, err := c.Read(make([]byte, 4<<10)); err == nil {
			_, _ = c.Write(*response.Load())
		}
		_ = c.(*net.TCPConn).CloseWrite()
		_, _ = io.Copy(io.Discard, c) // until the client goes
	})
	for _, text := range []string{
		"", "HTTP", "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: x\r\n\r\n",
		"HTTP/1.1 503 Full\r\nContent-Length: 40\r\n\r\n{\"status\":503,\"error\":\"There are \x1b[2J\"}  ", "HTTP/1.1 200 \x1b[2J\r\n\r\n", "HTTP/1.1 101\r\nx\x1b: 1\r\n\r\n",
		"HTTP/1.1 503 Full\r\nTransfer-Encoding: chunked\r\n\r\nffffffff\r\n{\"status\":503}", "\x16\x03\x01\x02\x00", "HTTP/1.1 503 Full\r\n\r\n{\"status\":503}",
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		response.Store(&text)
		ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
		defer cancel()
		fuzzcheck.CheckAllocation(t, maxDialAlloc, func() {
			c, err := client.Dial(ctx, address, client.Options{})
			if err == nil {
				c.Close()
				t.Errorf("%q passes for a node", text)
			}
			fuzzcheck.CheckError(t, err)
			if errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("%q is waited for", text)
			}
		})
	})
}
