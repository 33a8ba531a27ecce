package rpc_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/console"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// fakeGuests is a node that accepts a limited number of guests.
type fakeGuests struct {
	console.Backend
	maxGuests int

	mu                sync.Mutex
	readingsBySession map[types.PublicKey]string // the newest one
}

func (f *fakeGuests) Params() genesis.Params {
	return genesis.Params{Guests: f.maxGuests > 0, MaxGuests: uint32(f.maxGuests), MaxGuestBalance: 1000}
}

func (f *fakeGuests) Enter(_ context.Context, session types.PrivateKey, balance, bpm uint64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, in := f.readingsBySession[session.Public()]; !in && len(f.readingsBySession) >= f.maxGuests {
		return errdefs.ResourceExhausted.Errorf("%d guests are in the draw", f.maxGuests)
	}
	f.readingsBySession[session.Public()] = fmt.Sprint(balance, " ", bpm)
	return nil
}

func (f *fakeGuests) Leave(session types.PublicKey) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.readingsBySession, session)
}

func (f *fakeGuests) readings() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	var all []string
	for _, r := range f.readingsBySession {
		all = append(all, r)
	}
	return strings.Join(all, ", ")
}

func serveGuests(t *testing.T, maxGuests int, replaceAfter, idle time.Duration) (*fakeGuests, string) {
	f := &fakeGuests{maxGuests: maxGuests, readingsBySession: map[types.PublicKey]string{}}
	return f, serve(t, newFakeBackend(), rpc.Options{Guests: console.NewGuests(f, replaceAfter), GuestIdleTimeout: idle})
}

const joinRequest = `{"op":"join","args":{"balance":%d,"bpm":%d}}`

// A guest takes part in the draw until its websocket is closed.
func TestJoin(t *testing.T) {
	f, address := serveGuests(t, 2, 0, 0)
	ws := connect(t, address)
	first := ws.request(fmt.Sprintf(joinRequest, 100, 60))
	second := ws.request(fmt.Sprintf(joinRequest, 100, 61))
	if want := strings.Replace(first, `"bpm":60`, `"bpm":61`, 1); !strings.HasPrefix(first, `{"status":200,"error":"OK","response":{"session":"`) || second != want {
		t.Errorf("got %s and %s", first, second)
	}
	if got := f.readings(); got != "100 61" {
		t.Errorf("the node received %q", got)
	}
	for request, want := range map[string]string{
		fmt.Sprintf(joinRequest, 50, 60):   "The balance of this session is 100",
		fmt.Sprintf(joinRequest, 1001, 60): "it must be an integer from 1 to 1000",
	} {
		if got := ws.request(request); !strings.Contains(got, want) {
			t.Errorf("%s: %s", request, got)
		}
	}
	ws.Close()
	eventually(t, "the guest leaves the draw", func() bool { return f.readings() == "" })
}

func (*fakeGuests) RepeatReading(types.PublicKey) {}

func TestLeaseOutlastsConnection(t *testing.T) {
	f, address := serveGuests(t, 2, 0, 0)
	first := connect(t, address)
	_, token, _ := strings.Cut(first.request(`{"op":"join","args":{"balance":100,"bpm":60,"lease":true}}`), `"token":"`)
	token, _, _ = strings.Cut(token, `"`)
	first.Close()

	second := connect(t, address)
	for _, step := range []struct{ request, status, readings string }{
		{`{"op":"join","args":{"balance":100,"bpm":61,"token":"TOKEN"}}`, "200", "100 61"},
		{`{"op":"join","args":{"balance":101,"bpm":62,"token":"TOKEN"}}`, "400", "100 61"},
		{`{"op":"join","args":{"balance":100,"bpm":62,"token":""}}`, "400", "100 61"},
		{`{"op":"leave","args":{"token":"other"}}`, "404", "100 61"},
		{`{"op":"leave","args":{"token":"TOKEN"}}`, "200", ""},
		{`{"op":"join","args":{"balance":100,"bpm":61,"token":"TOKEN"}}`, "404", ""},
	} {
		got := second.request(strings.Replace(step.request, "TOKEN", token, 1))
		if !strings.HasPrefix(got, `{"status":`+step.status) || f.readings() != step.readings {
			t.Errorf("%s: got %s, and the node has %q", step.request, got, f.readings())
		}
	}
}

func TestIdempotencyKey(t *testing.T) {
	f, address := serveGuests(t, 2, 0, 0)
	join := func(args string, keyBytes int) string {
		const request = `{"op":"join","args":{"balance":100,"bpm":60,%s"idempotencyKey":%q}}`
		return connect(t, address).request(fmt.Sprintf(request, args, strings.Repeat("k", keyBytes)))
	}

	for _, refused := range []string{
		join(`"lease":true,`, 0), join(`"lease":true,`, 31), join(`"lease":true,`, 65), join("", 32), join(`"lease":true,"token":"T",`, 32),
	} {
		if !strings.HasPrefix(refused, `{"status":400`) || f.readings() != "" {
			t.Errorf("got %s, and the node has %q", refused, f.readings())
		}
	}

	first, retry := join(`"lease":true,`, 32), join(`"lease":true,`, 32)
	if retry != first || f.readings() != "100 60" {
		t.Errorf("got %s and %s, and the node has %q", first, retry, f.readings())
	}
	if other := join(`"lease":true,`, 64); other == first || f.readings() != "100 60, 100 60" {
		t.Errorf("another key got %s, and the node has %q", other, f.readings())
	}
}

func TestJoinWithoutGuests(t *testing.T) {
	_, address := serveGuests(t, 0, 0, 0)
	if got := connect(t, address).request(fmt.Sprintf(joinRequest, 1, 60)); !strings.Contains(got, `"status":403`) {
		t.Errorf("got %s", got)
	}
}

// A guest who was rejected because the network is full can try again on the same connection.
func TestJoinFullNetwork(t *testing.T) {
	f, address := serveGuests(t, 1, time.Hour, 0)
	ws, other := connect(t, address), connect(t, address)
	ws.request(fmt.Sprintf(joinRequest, 100, 60))
	for range 2 {
		if got := other.request(fmt.Sprintf(joinRequest, 200, 70)); !strings.Contains(got, `"status":429,"error":"You cannot take part: 1 guests are in the draw"`) {
			t.Errorf("got %s", got)
		}
	}
	ws.Close()
	eventually(t, "the guest leaves the draw", func() bool { return f.readings() == "" })
	if got := other.request(fmt.Sprintf(joinRequest, 300, 70)); !strings.Contains(got, `"balance":300`) {
		t.Errorf("got %s", got)
	}
}

func TestIdleGuestLeaves(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f, address := serveGuests(t, 1, 0, 50*time.Millisecond)
		ws := connect(t, address)
		ws.request(fmt.Sprintf(joinRequest, 100, 60))
		if code, reason := ws.awaitClose(); code != websocket.CloseTryAgainLater || reason != "Nothing was entered for 50ms." {
			t.Errorf("closed with %d %q", code, reason)
		}
		eventually(t, "the guest leaves the draw", func() bool { return f.readings() == "" })
	})
}
