package page_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/web"
)

func TestNodeIsUnavailableAtLoad(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)
	x.setDown()

	var isFull atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch name := r.URL.Path[1:]; {
		case r.Method == http.MethodGet && web.Has(name):
			web.Serve(w, r, name)
		case isFull.Load():
			http.Error(w, `{"error": "Too many connections."}`, http.StatusServiceUnavailable)
		default:
			x.serve(w, r)
		}
	}))
	t.Cleanup(server.Close)

	p.open(server.URL + "/")
	p.awaitText("Connecting to the node")

	isFull.Store(true)
	p.awaitText("Too many connections")

	x.set(node.Addresses().API, nil)
	isFull.Store(false)
	p.awaitText("25 of 25 stake online")
	p.assertNoText("Too many connections")
}

// Firefox delays each websocket after a failed one, by up to a minute.
func TestNoWebsocketWhileNodeIsDown(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)
	p.open(x.url + "#/join")
	p.click("Enter the draw") // a guest has a second websocket
	p.awaitText("You are in the draw")
	p.click("Live")
	p.awaitText("25 of 25 stake online")

	var websockets, refreshes atomic.Int32
	x.setFailures(func(request string) bool {
		switch request {
		case "GET /ws":
			if refreshes.Load() > 0 { // the page has noticed the outage
				websockets.Add(1)
			}
		case "POST /status":
			refreshes.Add(1)
		}
		return false
	})
	x.setDown()

	await.NoError(t, "the page keeps polling the node", func() error {
		if n := refreshes.Load(); n < 3 {
			return fmt.Errorf("it has sent %d requests", n)
		}
		return nil
	})
	if n := websockets.Load(); n > 0 {
		t.Errorf("the page has opened %d websockets while the node was down", n)
	}

	p.awaitText("The connection was lost")
	x.set(node.Addresses().API, nil)
	p.awaitText("25 of 25 stake online")
}

func TestProxyDropsUpgrade(t *testing.T) {
	suitetest.FullOnly(t, "the delay of the advice")
	t.Parallel()

	p := newTab(t)
	_, x := startClassroom(t)

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Upgrade")
		x.serve(w, r)
	}))
	t.Cleanup(server.Close)

	p.open(server.URL + "/")
	p.awaitText("Connecting to the node.*proxy.*Upgrade")
}

func TestSilentConnectionIsReplaced(t *testing.T) {
	suitetest.FullOnly(t, "the timeout of a silent connection")
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)
	p.open(x.url)
	p.awaitText("There is no block yet")

	x.set(node.Addresses().API, func(string) string { return `{"topic":"none"}` })
	p.awaitText("The connection was lost")

	x.set(node.Addresses().API, nil)
	p.awaitText("25 of 25 stake online")

	// Only the subscription reports new blocks.
	mint(t, node.Dial())
	completeBlock(t, node)
	p.awaitText(`Height\s+1\s`)
	p.must(`const { knownBlocks } = await import("/app.js");
		await new Promise((resolve) => knownBlocks.subscribe((list) => list.length && resolve()));`, nil)
}

// A client with several addresses leaves such a node, but the page must show it.
func TestLaggingNodeIsShown(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)
	x.set(node.Addresses().API, func(text string) string {
		return strings.Replace(text, `"ready":true`, `"ready":false,"notReady":"it is 70 blocks behind"`, 1)
	})

	p.open(x.url)
	p.awaitText("70 blocks behind")
	p.awaitText("25 of 25 stake online")
}
