package p2p

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

const socketBufferBytes = 128 << 10

// socketData exceeds the buffers of the kernel, so that reads and writes wait and are partial.
var socketData [16 * socketBufferBytes]byte

// newSockets returns the ends of a TCP connection. The first one has direct calls.
func newSockets(t *testing.T) (net.Conn, *net.TCPConn) {
	listener := virtualtest.Listen(t)
	defer listener.Close()

	own, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { own.Close() })

	other, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { other.Close() })

	for _, c := range []*net.TCPConn{own.(*net.TCPConn), other.(*net.TCPConn)} {
		if err := errors.Join(c.SetReadBuffer(socketBufferBytes), c.SetWriteBuffer(socketBufferBytes)); err != nil {
			t.Fatal(err)
		}
	}

	return withDirectCalls(own), other.(*net.TCPConn)
}

func TestSocketCarriesAllData(t *testing.T) {
	own, other := newSockets(t)
	data := socketData[:]
	_, _ = rand.Read(data) // never fails

	go func() {
		_, _ = io.CopyN(other, other, int64(len(data))) // an error shortens the echo
		_ = other.CloseWrite()
	}()
	written := make(chan error)
	go func() {
		_, err := own.Write(data)
		written <- err
	}()

	echo, want := sha256.New(), sha256.Sum256(data)
	size, err := io.Copy(echo, struct{ io.Reader }{own}) // only Read
	if err = errors.Join(err, <-written); err != nil || !bytes.Equal(echo.Sum(nil), want[:]) {
		t.Errorf("%d of %d bytes came back: %v", size, len(data), err)
	}
}

func TestSocketErrors(t *testing.T) {
	own, other := newSockets(t)
	buffer := socketData[:]

	own.SetDeadline(time.Now().Add(10 * time.Millisecond))
	if _, err := own.Read(buffer); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("a read without data: %v", err)
	}
	own.SetDeadline(time.Now().Add(10 * time.Millisecond))
	if n, err := own.Write(buffer); !errors.Is(err, os.ErrDeadlineExceeded) || n == len(buffer) {
		t.Errorf("a write that the peer does not read: %d bytes, %v", n, err)
	}

	own.SetDeadline(time.Time{})
	if err := errors.Join(other.SetLinger(0), other.Close()); err != nil {
		t.Fatal(err)
	}
	if n, err := own.Read(buffer); n != 0 || !errors.As(err, new(*net.OpError)) {
		t.Errorf("a read after a reset: %d bytes, %v", n, err)
	}
	if n, err := own.Write(buffer); n != 0 || !errors.As(err, new(*net.OpError)) {
		t.Errorf("a write after a reset: %d bytes, %v", n, err)
	}

	own.Close()
	if _, err := own.Read(buffer); !errors.Is(err, net.ErrClosed) {
		t.Errorf("a read after Close: %v", err)
	}
}
