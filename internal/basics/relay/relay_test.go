package relay

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

// connect returns both ends of a connection.
func connect(t *testing.T) (dialed, accepted *net.TCPConn) {
	t.Helper()

	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	if dialed, err = net.DialTCP("tcp", nil, listener.Addr().(*net.TCPAddr)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { dialed.Close() })

	if accepted, err = listener.AcceptTCP(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { accepted.Close() })

	return dialed, accepted
}

// join returns a client and a server with a relay between them.
func join(ctx context.Context, t *testing.T) (client, server *net.TCPConn) {
	t.Helper()

	client, front := connect(t)
	back, server := connect(t)
	go Join(ctx, front, back)

	return client, server
}

func TestServerRespondsAfterHalfClose(t *testing.T) {
	client, server := join(t.Context(), t)

	for _, tt := range []struct {
		from, to *net.TCPConn
		text     string
	}{{client, server, "request"}, {server, client, "response"}} {
		_, err := io.WriteString(tt.from, tt.text)
		if err := errors.Join(err, tt.from.CloseWrite()); err != nil {
			t.Fatal(err)
		}

		if got, err := io.ReadAll(tt.to); err != nil || string(got) != tt.text {
			t.Fatalf("got %q, %v, want %q", got, err, tt.text)
		}
	}
}

func TestEndOfContextClosesBothEnds(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	client, server := join(ctx, t)
	cancel()

	for _, end := range []net.Conn{client, server} {
		if _, err := end.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
			t.Errorf("got %v, want the end of the connection", err)
		}
	}
}
