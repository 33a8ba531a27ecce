package nodemonitor

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/control/timing"
	"github.com/posnet/posnet/node/stateproof"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/test/await"
)

// podRequests are the kinds of requests that the operator makes to pods. Each returns when it has given up.
var podRequests = map[string]func(ctx context.Context, p *Poller, address string){
	"status": func(ctx context.Context, p *Poller, address string) {
		p.Poll(ctx, Network{Targets: []Target{{Name: "a", Stake: 1, Address: address}}})
	},
	"ledger": func(ctx context.Context, p *Poller, address string) {
		var node poll.Node
		node.Address = address
		transport{p}.Connect(ctx, &node, func(poll.Socket) {})
	},
	"load": func(ctx context.Context, p *Poller, address string) {
		p.fetchLoad(ctx, LoadTarget{Address: address}, &Snapshot{})
	},
	"genesis of a snapshot": func(ctx context.Context, _ *Poller, address string) {
		_, _, _ = light.FetchSnapshot(ctx, address, light.SnapshotOptions{})
	},
	"state of a snapshot": func(ctx context.Context, _ *Poller, address string) {
		if body, err := client.State(ctx, address); err == nil {
			_, _ = stateproof.Read(body, 1<<20)
			_ = body.Close()
		}
	},
	"mining": func(ctx context.Context, _ *Poller, address string) {
		network := mining.Network{Authority: types.GenerateKey(), Nodes: []mining.Node{{Name: "a", Address: address}}}

		// A run repeats its poll for seconds. It reads the network at its start, and before each poll.
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		reads := 0
		untilSecondPoll := func() mining.Network {
			if reads++; reads > 2 {
				cancel()
			}
			return network
		}

		_ = mining.Run(ctx, mining.Progress{Blocks: 1}, mining.Options{Network: untilSecondPoll})
	},
}

// sendWithoutEnd writes a beginning, and then text until the client leaves.
func sendWithoutEnd(beginning string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		defer conn.Close()

		filler := strings.Repeat("1", 64<<10)
		_, err = io.WriteString(conn, beginning)
		for err == nil {
			_, err = io.WriteString(conn, filler)
		}
	}
}

// Tenants choose the images of all pods. Whatever one responds, the operator asks no other server, and gives up.
func TestPodsCannotSteerOrHoldRequests(t *testing.T) {
	var followed atomic.Int32
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { followed.Add(1) }))
	defer other.Close()

	for podName, pod := range map[string]struct {
		respond http.Handler
		stalls  bool // only then does the caller's time end, so that the others need a limit of size
	}{
		"a redirect":        {respond: http.RedirectHandler(other.URL, http.StatusTemporaryRedirect)},
		"an endless header": {respond: sendWithoutEnd("HTTP/1.1 200 OK\r\nFiller: ")},
		"an endless body":   {respond: sendWithoutEnd("HTTP/1.1 200 OK\r\n\r\n[")},
		"an endless error":  {respond: sendWithoutEnd("HTTP/1.1 500 Error\r\n\r\n[")},
		"a stall":           {respond: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }), stalls: true},
	} {
		for name, request := range podRequests {
			t.Run(podName+"/"+name, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()

				var asked atomic.Bool
				server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					asked.Store(true)
					if pod.stalls {
						cancel()
					}
					pod.respond.ServeHTTP(w, r)
				}))
				t.Cleanup(server.Close)

				p := NewPoller(Options{})
				timing.Set(p, timing.Overrides{RequestTimeout: time.Hour})
				t.Cleanup(p.Close)

				ended := make(chan struct{})
				go func() {
					request(ctx, p, server.Listener.Addr().String())
					close(ended)
				}()

				select {
				case <-ended:
				case <-time.After(await.Timeout):
					t.Fatal("the request does not end")
				}
				if redirects := followed.Swap(0); redirects > 0 || !asked.Load() {
					t.Errorf("the pod was asked: %t; the other server got %d requests", asked.Load(), redirects)
				}
			})
		}
	}
}
