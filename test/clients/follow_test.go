package clients_test

import (
	"net/http"
	"sync/atomic"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/relaytest"
)

// The payment is final before the loop gets its own connection.
func paymentAfterLoopBegan(f *fixture) {
	var isFull atomic.Bool
	g := &relaytest.Relay{Refuse: func(r *http.Request) int {
		if isFull.Load() && websocket.IsWebSocketUpgrade(r) {
			return http.StatusBadGateway
		}
		return 0
	}}
	f.open(g.Start(f.T, f.address()))

	isFull.Store(true)
	f.expect(opened, request{Op: "follow", Receiver: f.shop.String()})
	payments := []result{f.expect(committed, f.transfer(1))[0], f.expect(committed, f.mint(2))[0]}
	isFull.Store(false)

	for _, paid := range payments {
		if got := f.expect(committed, request{Op: "next"})[0]; got.ID != paid.ID {
			f.Errorf("the loop returns record %s, want %s", got.ID, paid.ID)
		}
	}
}
