package nodemonitor

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/control/inspect"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation/stateproof"
)

// podRequests are the kinds of requests that the operator makes to pods. Each returns when it has given up.
var podRequests = map[string]func(ctx context.Context, p *Poller, address string){
	"status": func(ctx context.Context, p *Poller, address string) {
		p.Poll(ctx, Network{Targets: []poll.Target{{Name: "a", Stake: 1, Address: address}}})
	},
	"ledger": func(ctx context.Context, p *Poller, address string) {
		var node poll.Node
		node.Address = address
		transport{p}.Connect(ctx, &node, func(inspect.Socket) {})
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

// limitedByCaller are the requests that end with their context, whose deadline is that of PollLedger or of a snapshot.
var limitedByCaller = []string{"ledger", "genesis of a snapshot", "state of a snapshot"}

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
	t.Cleanup(other.Close)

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
				if pod.stalls { // each takes the whole timeout of production
					t.Parallel()
				}
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()

				var asked atomic.Bool
				server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					asked.Store(true)
					if pod.stalls && slices.Contains(limitedByCaller, name) {
						cancel()
					}
					pod.respond.ServeHTTP(w, r)
				}))
				t.Cleanup(server.Close)

				p := NewPoller(Options{})
				if !pod.stalls {
					p.SetRequestTimeout(time.Hour)
				}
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

// An address of this host never has a proxy, so the pod has a name here. No name resolves, so only the proxy can be reached.
func TestRequestsToPodsUseNoProxy(t *testing.T) {
	var proxied atomic.Int32
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		proxied.Add(1)
		w.WriteHeader(http.StatusBadGateway)
	}))
	defer proxy.Close()

	for name, value := range map[string]string{"HTTP_PROXY": proxy.URL, "http_proxy": proxy.URL, "NO_PROXY": "", "no_proxy": ""} {
		t.Setenv(name, value)
	}
	resolver := net.DefaultResolver
	defer func() { net.DefaultResolver = resolver }()
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("this test has no name server")
	}}

	const address = "pod.test:9000"
	if _, err := client.State(t.Context(), address); err == nil || proxied.Swap(0) == 0 {
		t.Fatalf("a user's client does not use its proxy: %v", err)
	}

	defer nodeurl.DisableProxy()() // as the operator does
	for name, request := range podRequests {
		p := NewPoller(Options{})
		request(t.Context(), p, address)
		p.Close()

		if count := proxied.Swap(0); count > 0 {
			t.Errorf("%s: the proxy got %d requests", name, count)
		}
	}
}
