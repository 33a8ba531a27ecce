package rpc_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
)

func (s testClient) event() message.Event {
	s.t.Helper()
	var e message.Event
	text := s.receive()
	if err := json.Unmarshal([]byte(text), &e); err != nil || e.Topic == "" {
		s.t.Fatalf("%s is not an event: %v", text, err)
	}
	return e
}

// Subscribers receive each block once, in order, from the height in the response on.
func TestSubscribe(t *testing.T) {
	f := newFakeBackend()
	address := serve(t, f, rpc.Options{})
	f.commitRecords(1)
	both, blocks := connect(t, address), connect(t, address)
	if got, want := both.request(`{"op":"subscribe","args":{"topics":["blocks","winners"]},"id":1}`), `{"status":200,"error":"OK","response":{"topics":["blocks","winners"],"height":1,"head":1},"id":1}`; got != want {
		t.Fatalf("got %s, want %s", got, want)
	}
	for range 50 {
		f.commitRecords(1)
	}
	var joined struct{ Response message.Topics }
	if err := json.Unmarshal([]byte(blocks.request(`{"op":"subscribe","args":{"topics":["blocks"]}}`)), &joined); err != nil {
		t.Fatal(err)
	}
	for range 50 {
		f.commitRecords(2)
	}
	for height := uint64(2); height <= 101; height++ {
		b, w := both.event(), both.event()
		if b.Block == nil || b.Block.Index != height || w.Winner == nil || w.Winner.Height != height || w.Winner.Hash != b.Block.Hash {
			t.Fatalf("height %d: got %+v and %+v", height, b, w)
		}
	}
	for height := joined.Response.Height + 1; height <= 101; height++ {
		if e := blocks.event(); e.Block == nil || e.Block.Index != height {
			t.Fatalf("height %d: got %+v", height, e)
		}
	}
}

func TestStatusCountsPoolSubscribers(t *testing.T) {
	address := serve(t, newFakeBackend(), rpc.Options{})
	first, second, observer := connect(t, address), connect(t, address), connect(t, address)
	awaitCount := func(want int) {
		t.Helper()

		await.NoError(t, fmt.Sprint(want, " subscribers"), func() error {
			var status struct{ Response message.Status }
			if err := json.Unmarshal([]byte(observer.request(`{"op":"status"}`)), &status); err != nil {
				return err
			}
			if got := status.Response.PoolSubscribers; got != want {
				return fmt.Errorf("got %d", got)
			}
			return nil
		})
	}

	observer.request(`{"op":"subscribe","args":{"topics":["winners"]}}`)
	first.request(`{"op":"subscribe","args":{"topics":["pool"]}}`)
	second.request(`{"op":"subscribe","args":{"topics":["pool"]}}`)
	awaitCount(2)

	first.request(`{"op":"unsubscribe","args":{"topics":["pool"]}}`)
	awaitCount(1)

	second.request(`{"op":"unsubscribe","args":{"topics":["pool"]}}`)
	awaitCount(0)
}

func TestEventFrames(t *testing.T) {
	f := newFakeBackend()
	s := connect(t, serve(t, f, rpc.Options{}))
	s.request(`{"op":"subscribe","args":{"topics":["blocks"]}}`)
	f.commitRecords(0)
	want := `{"topic":"blocks","block":{"index":1,"timestamp":"2026-01-01T00:00:01.000000000Z","prevHash":"` + network.String() + `","hash":"` +
		f.blocks[0].Header.Hash().String() + `","validator":"` + f.key.Public().String() + `","round":0,"bpm":0,"items":[],"name":"alice","proposer":"` + f.key.Public().String() + `"}}`
	if got := s.receive(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	s.request(`{"op":"unsubscribe","args":{"topics":["blocks"]}}`)
	f.commitRecords(0) // no subscriber
	s.request(`{"op":"subscribe","args":{"topics":["winners"]}}`)
	f.commitRecords(0)
	want = `{"topic":"winners","winner":{"height":3,"round":0,"validator":"alice","key":"` + f.key.Public().String() + `","hash":"` +
		f.blocks[2].Header.Hash().String() + `","time":"2026-01-01T00:00:03.000000000Z","records":0}}`
	if got := s.receive(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// Subscribers of the pool receive its size at once and after each change.
func TestPoolEvents(t *testing.T) {
	f := newFakeBackend()
	address := serve(t, f, rpc.Options{})
	s, other := connect(t, address), connect(t, address)
	s.request(`{"op":"subscribe","args":{"topics":["pool"]}}`)
	if got, want := s.receive(), `{"topic":"pool","pool":{"records":0,"bytes":0}}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	other.request(fmt.Sprintf(mintRequest, 1, 1))
	if got, want := s.receive(), `{"topic":"pool","pool":{"records":1,"bytes":51}}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestPages(t *testing.T) {
	f := newFakeBackend()
	address := serve(t, f, rpc.Options{Version: "v1.2.3"})
	for _, test := range []struct {
		method, path string
		status       int
		body         string // begins with
	}{
		{"HEAD", "/version", 200, ""},
		{"GET", "/version", 200, `{"version":"v1.2.3","go":"go1.`},
		{"GET", "/", 200, "<!DOCTYPE html>"},
		{"GET", "/wallet", 404, `{"status":404,"error":"There is no page \"/wallet\": there are / with the page and for POST requests, /version, /state, and /ws for websockets","reason":"NotFound","response":null}`},
		{"GET", "/some/ingress/", 200, "<!DOCTYPE html>"},
		{"GET", "/some/ingress/state", 200, "state"},
		{"GET", "/some/ingress/version", 200, `{"version":"v1.2.3",`},
		{"POST", "/version", 405, `{"status":405,"error":"/version takes GET only: send operations to / as POST requests, or over the websocket at /ws","reason":"MethodNotAllowed","response":null}`},
		{"GET", "/ws", 400, `{"status":400,"error":"/ws is for websockets (RFC 6455, version 13): connect with a websocket client","reason":"BadRequest","response":null}`},
	} {
		if status, body := get(t, test.method, "http://"+address+test.path); status != test.status || !strings.HasPrefix(body, test.body) {
			t.Errorf("%s %s: %d %s", test.method, test.path, status, body)
		}
	}
}

func get(t *testing.T, method, url string) (int, string) {
	t.Helper()
	request, err := http.NewRequest(method, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(body)
}
