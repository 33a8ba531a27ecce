package relaytest

import (
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/gorilla/websocket"
)

// Websocket is the connection of one client to a relay.
type Websocket struct {
	client         *websocket.Conn
	writing        sync.Mutex // gorilla allows one writer at a time
	hasLostNode    atomic.Bool
	isDisconnected atomic.Bool
}

// Send sends a frame to the client, as if the node had.
func (ws *Websocket) Send(frame []byte) {
	ws.writing.Lock()
	defer ws.writing.Unlock()

	_ = ws.client.WriteMessage(websocket.TextMessage, frame) // the reader notices a lost connection
}

// IsDisconnected reports whether Disconnect has closed the websocket. An edit can still get a frame that was read before.
func (ws *Websocket) IsDisconnected() bool { return ws.isDisconnected.Load() }

func (ws *Websocket) disconnect() {
	ws.isDisconnected.Store(true)
	_ = ws.client.Close() // it may be closed already
}

// forwardWebsocket copies each direction until its sender ends, and then closes its receiver, which ends the other direction.
// So a client still gets a response that an edit has held while the node stopped.
func (r *Relay) forwardWebsocket(w http.ResponseWriter, request *http.Request) {
	node, response, err := new(websocket.Dialer).DialContext(request.Context(), "ws://"+r.currentTarget()+"/ws", nil)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer node.Close()
	_ = response.Body.Close() // it is empty

	client, err := new(websocket.Upgrader).Upgrade(w, request, nil)
	if err != nil {
		return // the upgrader has sent an error response
	}
	defer client.Close()

	ws := &Websocket{client: client}
	forget := r.track(ws)
	defer forget()

	requests, responses := r.Requests, r.Responses
	if r.OnWebsocket != nil {
		requests, responses = r.OnWebsocket(ws)
	}

	go func() {
		defer node.Close()
		copyFrames(client, ws.unlessNodeIsLost(requests), func(frame []byte) {
			_ = node.WriteMessage(websocket.TextMessage, frame) // the reader notices a lost connection
		})
	}()
	copyFrames(node, responses, ws.Send)
}

func (r *Relay) track(ws *Websocket) (forget func()) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.websockets == nil {
		r.websockets = map[*Websocket]bool{}
	}
	r.websockets[ws] = true

	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()

		delete(r.websockets, ws)
	}
}

// unlessNodeIsLost runs the edit first, because that may be what replaces the target.
func (ws *Websocket) unlessNodeIsLost(edit Edit) Edit {
	return func(request []byte) Action {
		action := edit.apply(request)
		if ws.hasLostNode.Load() {
			return Close()
		}
		return action
	}
}

// copyFrames returns when the sender has ended, or an edit closes the connection.
func copyFrames(from *websocket.Conn, edit Edit, send func(frame []byte)) {
	for {
		_, frame, err := from.ReadMessage()
		if err != nil {
			return
		}

		action := edit.apply(frame)
		if action.forwards {
			send(action.frame)
		}
		if action.closes {
			return
		}
	}
}
