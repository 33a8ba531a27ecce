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

// Loopback delays its acknowledgments, so a small message is often in the socket, with its framing.
func TestSentBytesNeverDecrease(t *testing.T) {
	nodes := newNetwork(t, 2, nil)
	waitAllUp(t, nodes)
	a, b := nodes[0], nodes[1]

	for i := range 20 {
		var before Traffic
		await.NoError(t, "all is acknowledged", func() error {
			if before = a.Traffic(b.key, BulkLink); before.Backlog > 0 {
				return fmt.Errorf("%+v", before)
			}
			return nil
		})

		b.Send(a.key, KindRecords, nil) // a dialogue makes the delay likely
		a.Send(b.key, KindRecords, make([]byte, 200))
		await.NoError(t, "the message arrives", func() error {
			if count := b.count(); count <= i {
				return fmt.Errorf("%d have arrived", count)
			}
			return nil
		})

		if after := a.Traffic(b.key, BulkLink); after.Offered-after.Backlog < before.Offered {
			t.Fatalf("the link had %+v, and then %+v", before, after)
		}
	}
}
