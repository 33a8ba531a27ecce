package nodemonitor_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/types"
)

// serveFrame starts a server that responds to each request with a frame, and returns its address.
func serveFrame(t *testing.T, frame []byte) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ws, err := (&websocket.Upgrader{}).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer ws.Close()
		for err == nil {
			if _, _, err = ws.ReadMessage(); err == nil {
				err = ws.WriteMessage(websocket.TextMessage, frame)
			}
		}
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// Tenants choose the image of their nodes: responses must not exhaust the memory of the operator,
// neither encoded nor decoded.
func TestResponseSizeLimit(t *testing.T) {
	const pods, most = 12, 32 << 20
	for name, response := range map[string]string{
		"40 MB of text":        `{"name":"` + strings.Repeat("a", 40<<20) + `"}`,
		"a list of 7,000":      `{"name":"a","list":[` + strings.Repeat("0,", 7<<10) + `0]}`,
		"a list of 16,000,000": `[` + strings.Repeat("0,", 16_000_000) + `0]`,
	} {
		t.Run(name, func(t *testing.T) {
			w := nodemonitor.Network{ID: types.SumHash([]byte(name))}
			frame := []byte(`{"id":1,"status":200,"error":"OK","response":` + response + `}`)
			for i := range pods {
				w.Targets = append(w.Targets, poll.Target{Name: fmt.Sprint("v", i), Stake: 1, Address: serveFrame(t, frame), Instance: "1"})
			}

			var s *nodemonitor.Snapshot
			p := newTestPoller(t)
			fuzzcheck.CheckAllocationOnce(t, most, func() { s = p.Poll(t.Context(), w) })

			for _, n := range s.Nodes {
				if !strings.Contains(n.Issue, "the response is too large") {
					t.Errorf("the issue of %s is %q", n.Name, n.Issue)
				}
			}
		})
	}
}
