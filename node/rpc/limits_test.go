package rpc_test

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const mintRequest = `{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":%d}],"details":false},"id":%d}`

// Merges of one connection are submitted concurrently. The responses are in order. Later operations see
// their records.
func TestPipelining(t *testing.T) {
	const n = 20
	f := newFakeBackend()
	arrived, last := make(chan uint64, n), make(chan struct{})
	f.onMerge = func(records []*types.Record) error {
		arrived <- records[0].Amount
		if records[0].Amount == n {
			close(last)
			return errdefs.ResourceExhausted.Errorf("the last")
		}
		<-last // no merge finishes before all have arrived
		return nil
	}
	s := connect(t, serve(t, f, rpc.Options{}))
	for i := 1; i <= n; i++ {
		s.send(fmt.Sprintf(mintRequest, i, i))
	}
	s.send(`{"op":"blocks","args":{"limit":1000},"id":"blocks"}`)
	for i := 1; i < n; i++ {
		if got, want := s.receive(), fmt.Sprintf(`{"status":202,"error":"Accepted","id":%d}`, i); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if got, want := s.receive(), `{"status":429,"error":"the last","reason":"TooManyRequests","response":null,"id":20}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	var response struct {
		Response message.Blocks
		ID       string
	}
	if err := json.Unmarshal([]byte(s.receive()), &response); err != nil || response.ID != "blocks" || len(response.Response.Blocks) != (n-1)/3 {
		t.Errorf("got %d blocks for id %s: %v", len(response.Response.Blocks), response.ID, err)
	}
}

// MaxInFlightRequests limits the concurrent requests of a connection. The server does not read
// further ones.
func TestMergeWindow(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		arrived, gate := make(chan struct{}, 100), make(chan struct{})
		f.onMerge = func([]*types.Record) error {
			arrived <- struct{}{}
			<-gate
			return nil
		}
		s := connect(t, serve(t, f, rpc.Options{MaxInFlightRequests: 4}))
		for i := range 10 {
			s.send(fmt.Sprintf(mintRequest, 1, i))
		}
		synctest.Wait()
		if len(arrived) != 4 {
			t.Errorf("%d merges are in progress, and MaxInFlightRequests is 4", len(arrived))
		}
		close(gate)
		for i := range 10 {
			if got, want := s.receive(), fmt.Sprintf(`{"status":202,"error":"Accepted","id":%d}`, i); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	})
}

func TestRateLimit(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		s := connect(t, serve(t, newFakeBackend(), rpc.Options{QueriesPerSecond: 1}))
		for i := range 6 {
			s.send(fmt.Sprintf(`{"op":"pool","id":%d}`, i))
		}
		rejected := 0
		for i := range 6 {
			switch got := s.receive(); {
			case strings.HasPrefix(got, `{"status":429,"error":"Too many requests: one connection may make 1 a second in addition to merges`) && strings.HasSuffix(got, fmt.Sprintf(`"id":%d}`, i)):
				rejected++
			case got != fmt.Sprintf(`{"status":200,"error":"OK","response":{"pool":[]},"id":%d}`, i):
				t.Errorf("got %s", got)
			}
		}
		if rejected != 4 { // a burst of 2 is allowed
			t.Errorf("%d of 6 requests were rejected", rejected)
		}
	})
}

func TestTooManyConnections(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		address := serve(t, newFakeBackend(), rpc.Options{MaxConnections: 1})
		first := connect(t, address)
		first.request(`{"op":"pool"}`)
		_, response, err := dialer.Dial("ws://"+address+"/ws", nil)
		if err == nil || response == nil || response.StatusCode != http.StatusServiceUnavailable {
			t.Fatalf("the second connection: %v, %v", err, response)
		}
		body, err := io.ReadAll(response.Body)
		if want := `{"status":503,"error":"The node has the maximum of 1 connections: close some, or use another node","reason":"ServiceUnavailable","response":null}` + "\n"; err != nil || string(body) != want {
			t.Errorf("the second connection gets %s", body)
		}
		first.Close()
		eventually(t, "there is room for a connection", func() bool {
			ws, _, err := dialer.Dial("ws://"+address+"/ws", nil)
			if err == nil {
				ws.Close()
			}
			return err == nil
		})
	})
}

// gather returns the value of a metric, summed over all label sets that contain the given values.
func gather(t *testing.T, r prometheus.Gatherer, name string, labels ...string) float64 {
	t.Helper()
	families, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	sum := 0.0
	for _, family := range families {
		for _, m := range family.GetMetric() {
			text := fmt.Sprint(m.GetLabel())
			matches := family.GetName() == name
			for _, l := range labels {
				matches = matches && strings.Contains(text, `value:"`+l+`"`)
			}
			if matches {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount())
			}
		}
	}
	return sum
}

// The server disconnects a client that does not read its responses.
func TestSlowResponseReader(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		for range 20 {
			f.commitRecords(20)
		}
		metrics := prometheus.NewRegistry()
		address := serve(t, f, rpc.Options{WriteTimeout: time.Second, Registerer: metrics})
		s := connect(t, address)
		go func() {
			for s.WriteMessage(websocket.TextMessage, []byte(`{"op":"blocks","args":{"limit":1000}}`)) == nil {
			}
		}()
		eventually(t, "the connection is counted", func() bool { return gather(t, metrics, "posnet_api_requests_total") > 0 })
		eventually(t, "the slow client is disconnected", func() bool { return gather(t, metrics, "posnet_api_connections") == 0 })
		if n := gather(t, metrics, "posnet_api_slow_client_disconnects_total"); n != 1 {
			t.Errorf("the metric counts %v slow clients", n)
		}
		s.Close()
		connect(t, address).request(`{"op":"status"}`)
	})
}

// The server disconnects a subscriber that does not read. Other subscribers are not affected.
func TestSlowSubscriber(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		metrics := prometheus.NewRegistry()
		address := serve(t, f, rpc.Options{Registerer: metrics})
		slow, other := connect(t, address), connect(t, address)
		subscribe := `{"op":"subscribe","args":{"topics":["blocks"]}}`
		slow.request(subscribe)
		other.request(subscribe)
		eventually(t, "the slow subscriber is disconnected", func() bool {
			for range 20 {
				f.commitRecords(300)
				if got := other.receive(); !strings.HasPrefix(got, `{"topic":"blocks","block":{"index":`) {
					t.Fatalf("got %.100s", got)
				}
			}
			return gather(t, metrics, "posnet_api_slow_client_disconnects_total") == 1
		})
		eventually(t, "its connection is closed", func() bool { return gather(t, metrics, "posnet_api_connections") == 1 })
	})
}

// A subscriber that was disconnected receives none of the events that waited for it. Otherwise a client
// could keep its connection by reading them slowly.
func TestDisconnectedSubscriber(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		metrics := prometheus.NewRegistry()
		s := connect(t, serve(t, f, rpc.Options{Registerer: metrics}))
		s.request(`{"op":"subscribe","args":{"topics":["blocks"]}}`)
		eventually(t, "the subscriber is disconnected", func() bool {
			f.commitRecords(300)
			return gather(t, metrics, "posnet_api_slow_client_disconnects_total") == 1
		})
		events := uint64(0)
		for {
			if _, _, err := s.ReadMessage(); err != nil {
				if !websocket.IsCloseError(err, websocket.ClosePolicyViolation) {
					t.Error(err)
				}
				break
			}
			events++
		}
		if sent := f.Head(); events > sent-50 { // 16 MiB of events waited, of 80 kB each
			t.Errorf("the client received %d of %d events", events, sent)
		}
	})
}

// commitRecords commits a block of n records.
func (f *fakeBackend) commitRecords(n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range n {
		r := &types.Record{Type: types.Transfer, Time: f.tick(), Sender: types.Genesis, Receiver: types.KeyedAccount(f.key.Public()), Amount: uint64(i + 1)}
		f.pool = append(f.pool, r.Finalize())
	}
	f.commit()
}

func TestIdleTimeout(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		address := serve(t, newFakeBackend(), rpc.Options{PingInterval: 40 * time.Millisecond, IdleTimeout: 2 * time.Second})

		// A client that only responds to pings stays connected.
		alive := connect(t, address)
		pings, done := 0, make(chan struct{})
		pong := alive.PingHandler()
		alive.SetPingHandler(func(data string) error {
			if pings++; pings == 60 { // longer than IdleTimeout
				close(done)
			}
			return pong(data)
		})
		got := make(chan string, 1)
		go func() {
			_, text, err := alive.ReadMessage()
			got <- fmt.Sprint(string(text), err)
		}()

		// A client that does not respond to pings is disconnected.
		silent := connect(t, address)
		silent.SetPingHandler(func(string) error { return nil })
		if code, reason := silent.awaitClose(); code == websocket.CloseNormalClosure {
			t.Errorf("closed with %d, %s", code, reason)
		}
		select {
		case <-done:
		case <-time.After(testTimeout):
			t.Fatal("the server does not send pings")
		}
		alive.send(`{"op":"pool"}`)
		if text := <-got; text != `{"status":200,"error":"OK","response":{"pool":[]}}<nil>` {
			t.Errorf("the client that responds to pings: got %s", text)
		}
	})
}

func TestStalledFrame(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		address := serve(t, newFakeBackend(), rpc.Options{PingInterval: 5 * time.Millisecond, FrameTimeout: 50 * time.Millisecond})
		s := connect(t, address)
		header := append([]byte{0x81, 0x80 | 127}, binary.BigEndian.AppendUint64(nil, 1<<20)...)
		if _, err := s.NetConn().Write(append(append(header, 0, 0, 0, 0), make([]byte, 100<<10)...)); err != nil {
			t.Fatal(err)
		}
		s.awaitClose() // fails the test if it stays open
	})
}

// A server that stops sends close frames, and waits neither for merges nor for idle connections.
func TestShutdown(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		started := make(chan struct{})
		f.onMerge = func([]*types.Record) error {
			close(started)
			<-t.Context().Done()
			return t.Context().Err()
		}
		address, stop := start(t, f, rpc.Options{})
		busy, idle := connect(t, address), connect(t, address)
		raw, err := virtualtest.Dial(t.Context(), "tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		defer raw.Close()
		idle.request(`{"op":"subscribe","args":{"topics":["blocks","pool"]}}`)
		busy.send(fmt.Sprintf(mintRequest, 1, 1))
		<-started
		go stop()
		for name, s := range map[string]testClient{"busy": busy, "idle": idle} {
			if code, reason := s.awaitClose(); code != websocket.CloseGoingAway || reason != "the node is shutting down" {
				t.Errorf("%s: closed with %d, %q", name, code, reason)
			}
		}
		eventually(t, "the port is closed", func() bool {
			c, err := virtualtest.Dial(t.Context(), "tcp", address)
			if err == nil {
				c.Close()
			}
			return err != nil
		})
	})
}

// A server that stops does not wait for a client that reads a large response slowly.
func TestShutdownEndsLargeResponse(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		f.commitRecords(40_000) // more than the buffers of a connection
		address, stop := start(t, f, rpc.Options{})
		reader, idle := connect(t, address), connect(t, address)
		reader.send(`{"op":"block","args":{"height":1}}`)
		_, response, err := reader.NextReader()
		if err != nil {
			t.Fatal(err)
		}
		go stop()
		idle.awaitClose()
		if err := reader.SetReadDeadline(time.Now().Add(testTimeout)); err != nil {
			t.Fatal(err)
		}
		var closed *websocket.CloseError
		if n, err := io.Copy(io.Discard, response); !errors.As(err, &closed) || closed.Code != websocket.CloseGoingAway {
			t.Errorf("read %d bytes of the response: got %v, want the close frame", n, err)
		}
	})
}

func TestMetrics(t *testing.T) {
	metrics := prometheus.NewRegistry()
	s := connect(t, serve(t, newFakeBackend(), rpc.Options{Registerer: metrics}))
	s.request(fmt.Sprintf(mintRequest, 1, 1))
	s.request(`{"op":"merge"}`)
	s.request(`{"op":"pool"}`)
	s.request(`{"op":"dance"}`)
	s.request(`nothing`)
	for _, test := range []struct {
		want   float64
		labels []string
	}{{1, []string{"merge", "202"}}, {1, []string{"merge", "500"}}, {1, []string{"pool", "200"}}, {1, []string{"unknown", "404"}}, {1, []string{"unknown", "400"}}} {
		if got := gather(t, metrics, "posnet_api_requests_total", test.labels...); got != test.want {
			t.Errorf("%v: counted %v, want %v", test.labels, got, test.want)
		}
	}
	if got := gather(t, metrics, "posnet_api_request_duration_seconds", "merge"); got != 2 {
		t.Errorf("%v merges timed, want 2", got)
	}
	if got := gather(t, metrics, "posnet_api_connections"); got != 1 {
		t.Errorf("%v connections", got)
	}
}

// An overloaded node rejects merges without parsing their records, and processes all other
// operations.
func TestOverload(t *testing.T) {
	f := newFakeBackend()
	f.busy = errdefs.ResourceExhausted.Errorf("the pool is full")
	s := connect(t, serve(t, f, rpc.Options{}))
	want := `{"status":429,"error":"the pool is full","reason":"TooManyRequests","response":null,"id":1}`
	for _, request := range []string{fmt.Sprintf(mintRequest, 5, 1), `{"op":"merge","args":{"pool":[{"no":"record"}]},"id":1}`} {
		if got := s.request(request); got != want {
			t.Errorf("%s: got %s", request, got)
		}
	}
	if got := s.request(`{"op":"pool"}`); got != `{"status":200,"error":"OK","response":{"pool":[]}}` {
		t.Errorf("got %s", got)
	}
}

// An overloaded node accepts merges that contain only stake changes.
func TestStakeChangesAcceptedUnderLoad(t *testing.T) {
	f := newFakeBackend()
	f.busy = errdefs.ResourceExhausted.Errorf("the pool is full")
	s := connect(t, serve(t, f, rpc.Options{}))
	r := types.Record{Type: types.StakeChange, Name: "stake", Validator: types.PublicKey{1}, VRFKey: types.PublicKey{2}, Stake: 5, Time: 1}
	stake, err := json.Marshal(r.Finalize())
	if err != nil {
		t.Fatal(err)
	}
	mint := `{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1}`
	for _, c := range []struct {
		records string
		status  int
	}{
		{string(stake), message.StatusAccepted},
		{mint + "," + string(stake), message.StatusTooManyRequests},
		{string(stake) + strings.Repeat(" ", 64<<10), message.StatusTooManyRequests},
		{mint, message.StatusTooManyRequests},
	} {
		got := s.request(`{"op":"merge","args":{"pool":[` + c.records + `]}}`)
		if want := fmt.Sprintf(`{"status":%d,`, c.status); !strings.HasPrefix(got, want) {
			t.Errorf("%.300s: got %s, want %s", c.records, got, want)
		}
	}
}
