package chain_test

import (
	"context"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/types"
)

func startChain(t *testing.T, name string) fixedEndpoint {
	m, err := manifest.Read("test", strings.NewReader(
		"{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: "+name+"}, spec: {validators: [{name: a, stake: 1}]}}"))
	if err != nil {
		t.Fatal(err)
	}

	e := fixedEndpoint{url: inprocess.Start(t, topologytest.New(m), 0).Nodes[0].Addresses().API}
	c, err := endpoint.Connect(t.Context(), e)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	e.network = c.Node.NetworkID
	return e
}

// A cluster vouches for the id of its network, and has another one after a reset.
func TestReconnectFollowsOnlyAConfirmedReset(t *testing.T) {
	old, next := startChain(t, "old"), startChain(t, "next")

	var target atomic.Value
	port := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: target.Load().(string)})
	}})
	defer port.Close()

	for name, tt := range map[string]struct {
		required              types.Hash
		keepsNetwork, follows bool
	}{
		"a reset":                  {required: next.network, follows: true},
		"another node at the port": {required: old.network},
		"a command that signs":     {required: next.network, keepsNetwork: true},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), await.Timeout)
			defer cancel()

			target.Store(old.url)
			e := &fixedEndpoint{url: port.Listener.Addr().String(), network: old.network}
			c, err := endpoint.Connect(ctx, e)
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			if tt.keepsNetwork {
				c.KeepNetwork()
			}

			target.Store(next.url)
			e.network = tt.required
			c.Client.Close()
			if err := c.Reconnect(ctx); (err == nil) != tt.follows || (c.Node.NetworkID == next.network) != tt.follows {
				t.Errorf("it is on %s: %v", c.Node.Network, err)
			}
		})
	}
}
