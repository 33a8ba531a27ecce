package p2p

import (
	"context"
	"crypto/tls"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

// A canceled dial does not wait for a peer that completes TLS but sends no HTTP response.
func TestDialCanceledDuringUpgrade(t *testing.T) {
	node := newNode(t, 0, nil)

	listener := tls.NewListener(virtualtest.Listen(t), node.tls)
	defer listener.Close()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	result := make(chan error, 1)
	go func() {
		_, err := node.dial(ctx, peerOf(1, listener.Addr()), VoteLink)
		result <- err
	}()

	c, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	if _, err := c.Read(make([]byte, 1)); err != nil { // of the request
		t.Fatal(err)
	}
	cancel()

	eventually(t, "the dial returns", func() bool { return len(result) > 0 })
	if <-result == nil {
		t.Error("the dial succeeded")
	}
}

// Only some dials run at once, but peers that do not respond give way to the others.
func TestDialsAreLimited(t *testing.T) {
	for name, c := range map[string]struct {
		accepts bool
		hold    time.Duration
	}{
		"unreachable": {false, 500 * time.Millisecond},
		"silent":      {true, 2500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var dials atomic.Int64
				node := newNodeWithTimeouts(t, defaultTimeouts, 0, func(config *Config) {
					config.Dial = func(ctx context.Context, _, _ string) (net.Conn, error) {
						dials.Add(1)
						if c.accepts {
							own, _ := net.Pipe()
							return own, nil
						}

						<-ctx.Done()
						return nil, ctx.Err()
					}
				})

				for i := range 3 * maxDials {
					node.spawn(func() { node.maintainLink(node.ctx, peerOf(1+i, node.Addr()), VoteLink) })
				}

				time.Sleep(c.hold / 2)
				for want := int64(maxDials); want < 3*maxDials; want += maxDials {
					if got := dials.Load(); got != want {
						t.Errorf("%d dials have begun, want %d", got, want)
					}
					time.Sleep(c.hold)
				}
			})
		})
	}
}
