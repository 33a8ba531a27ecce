package nodemonitor

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/control/inspect"
	"github.com/posnet/posnet/internal/control/poll"
)

func TestSocketLimits(t *testing.T) {
	errNoSocket := errors.New("no socket")

	for name, tt := range map[string]struct {
		header, frame string
		want          error
	}{
		"large frame": {frame: strings.Repeat("1", listLimits.Bytes)},
		"long frame":  {frame: strings.Repeat("1", listLimits.Bytes+1), want: inspect.ErrTooLarge},
		"many values": {frame: strings.Repeat("[", listLimits.Values+1), want: inspect.ErrTooLarge},
		"long header": {header: strings.Repeat("a", 2*maxHandshakeBytes), want: errNoSocket},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if conn, err := new(websocket.Upgrader).Upgrade(w, r, http.Header{"Filler": {tt.header}}); err == nil {
				_ = conn.WriteMessage(websocket.TextMessage, []byte(tt.frame)) // the reader may have left
				_ = conn.Close()
			}
		}))

		var node poll.Node
		node.Address = server.Listener.Addr().String()

		err := errNoSocket
		transport{NewPoller(Options{})}.Connect(t.Context(), &node, func(s inspect.Socket) { _, err = s.Receive() })
		if !errors.Is(err, tt.want) {
			t.Errorf("%s: got %v, want %v", name, err, tt.want)
		}
		server.Close()
	}
}
