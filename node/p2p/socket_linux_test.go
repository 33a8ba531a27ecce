package p2p

import (
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
)

func TestPeerThatDoesNotReadIsNoSlowLine(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	c := dialTCP(t, listener.Addr())
	if err := c.SetWriteDeadline(time.Now().Add(100 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	_, _ = c.Write(make([]byte, 32<<20)) // it ends with the deadline

	await.NoError(t, "the bytes wait for the peer", func() error {
		if bytes, isSending := socketBacklog(c); bytes == 0 || isSending {
			return fmt.Errorf("%d bytes, sending: %v", bytes, isSending)
		}
		return nil
	})
}
