package rpc_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/types"
)

// Package test/releases runs the real clients.
func TestOnlyLegacyGoClientsMissExcuses(t *testing.T) {
	backend := newFakeBackend()
	address := serve(t, backend, rpc.Options{})

	const legacyAgent = "Go-http-client/1.1"
	agents := []string{legacyAgent, "posnet/0.3.0", "Mozilla/5.0", ""}
	clients := map[string]testClient{}
	for _, agent := range agents {
		ws, _, err := dialer.Dial("ws://"+address+"/ws", http.Header{"User-Agent": {agent}})
		if err != nil {
			t.Fatal(err)
		}
		defer ws.Close()

		clients[agent] = testClient{t, ws}
		clients[agent].request(`{"op":"subscribe","args":{"topics":["blocks"]}}`)
	}

	signers := &types.Record{Type: types.Signers, Certificate: &types.Certificate{}, Excused: []types.PublicKey{{1}}}
	backend.mu.Lock()
	backend.pool = []*types.Record{signers.Finalize()}
	backend.commit()
	backend.mu.Unlock()

	for _, agent := range agents {
		c := clients[agent]
		isCurrent := agent != legacyAgent
		expect := func(frame string, wantExcuses bool) {
			t.Helper()

			if !strings.Contains(frame, `"signers"`) || strings.Contains(frame, `"excused"`) != wantExcuses {
				t.Errorf("user agent %q: got %s, want signers with excuses: %v", agent, frame, wantExcuses)
			}
		}

		expect(c.receive(), isCurrent)
		expect(c.request(`{"op":"blocks"}`), isCurrent)
		expect(c.request(`{"op":"block","args":{"height":1}}`), isCurrent)
		expect(c.request(`{"op":"blocks","args":{"certified":true}}`), true)
		expect(c.request(`{"op":"block","args":{"height":1,"certified":true}}`), true)
		expect(c.request(`{"op":"record","args":{"id":"`+signers.ID().String()+`"}}`), true)

		c.request(`{"op":"unsubscribe","args":{"topics":["blocks"]}}`)
		c.request(`{"op":"subscribe","args":{"topics":["blocks"],"from":1}}`)
		expect(c.receive(), isCurrent)
	}
}
