package rpc_test

import (
	"io"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/node/rpc"
)

func TestHandshakeThroughAProxyWithoutUpgrade(t *testing.T) {
	node := &url.URL{Scheme: "http", Host: serve(t, newFakeBackend(), rpc.Options{})}
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(node)
		r.Out.Header.Del("Upgrade")
		r.Out.Close = true
	}})
	defer proxy.Close()

	_, response, err := websocket.DefaultDialer.Dial("ws://"+proxy.Listener.Addr().String()+"/ws", nil)
	if err == nil || response == nil {
		t.Fatalf("the handshake has the error %v", err)
	}
	defer response.Body.Close()

	if body, err := io.ReadAll(response.Body); err != nil || !strings.Contains(string(body), "proxy") {
		t.Errorf("the node responds with %s (%v)", body, err)
	}
}
