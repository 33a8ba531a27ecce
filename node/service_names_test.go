package node

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
)

// Some libraries, such as Python's websocket-client, send the address that they dial as their origin.
func TestProgramsWithAnOriginUseServiceNames(t *testing.T) {
	start := func(peersFile string) (address string) {
		o := soleValidator()
		o.Genesis.Name = "alpha"
		o.Config.PeersFile = peersFile

		n, err := Start(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = n.Close() })

		return n.Addresses().API
	}
	pod, laptop := start("peers.json"), start("")

	for _, test := range []struct {
		address, host, origin string
		isAllowed             bool
	}{
		{pod, "alpha-api", "alpha-api", true},
		{pod, "Alpha-API", "alpha-api", true},
		{pod, "alpha-api.games.svc", "alpha-api.games.svc", true},
		{pod, "alpha-api.games.svc.cluster.local", "alpha-api.games.svc.cluster.local", true},
		{pod, "alpha-api.games.svc.cluster.local.", "alpha-api.games.svc.cluster.local.", true},
		{pod, "alpha-a-0.alpha-nodes.games.svc", "alpha-a-0.alpha-nodes.games.svc", true},
		{pod, "front-api.games.svc", "front-api.games.svc", true}, // with api.forwardTo

		// Public DNS can resolve these, also through a search domain.
		{pod, "alpha-api.games", "alpha-api.games", false},
		{pod, "alpha-api.games.svc.example.org", "alpha-api.games.svc.example.org", false},
		{pod, "example.notsvc", "example.notsvc", false},
		{pod, "front-api", "front-api", false},
		{laptop, "alpha-api", "alpha-api", false},

		// The name of a Service admits no other page.
		{pod, "alpha-api.games.svc", "example.org", false},
		{pod, "alpha-api.games.svc", "shop.games.svc", false},
		{pod, "alpha-api.games.svc", "localhost", false},
		{pod, "localhost", "alpha-api", false},
		{pod, "localhost", "alpha-api.games.svc", false},
	} {
		header := http.Header{"Host": {test.host + ":9000"}, "Origin": {fmt.Sprintf("http://%s:9000", test.origin)}}
		ws, response, err := websocket.DefaultDialer.Dial("ws://"+test.address+"/ws", header)
		if response == nil {
			t.Fatal(err)
		}

		if err == nil {
			ws.Close()
		}
		if isAllowed := err == nil; isAllowed != test.isAllowed {
			t.Errorf("%v has the result %s", header, response.Status)
		}

		refusal, _ := io.ReadAll(response.Body)
		if err != nil && !strings.Contains(string(refusal), "spec.api.allowedHosts") {
			t.Errorf("the refusal of %v names no remedy: %s", header, refusal)
		}
	}
}
