package rpc

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/internal/quota"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// poolBackend is a node that implements only the operations of the pool.
type poolBackend struct {
	Backend
	records []*types.Record
}

func (p poolBackend) Pool(_ context.Context, limit int) ([]*types.Record, int, error) {
	return p.records[:min(limit, len(p.records))], len(p.records), nil
}
func (p poolBackend) PoolSize() message.PoolSize { return message.PoolSize{} }
func (p poolBackend) Busy() error                { return nil }
func (p poolBackend) Head() uint64               { return 0 }
func (p poolBackend) WaitBlock(ctx context.Context, _ uint64) error {
	<-ctx.Done()
	return ctx.Err()
}

// If a shared resource is exhausted, a request fails after QueueTimeout and succeeds once the
// resource is available. Requests that do not need it succeed meanwhile.
func TestResourceLimits(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		node := poolBackend{}
		for i := range 100 {
			r := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: types.Account{}, Amount: uint64(i + 1)}
			node.records = append(node.records, r.Finalize())
		}
		l := virtualtest.Listen(t)
		s := New(node, Options{QueueTimeout: 10 * time.Millisecond})
		ctx, cancel := context.WithCancel(context.Background())
		stopped := make(chan error, 1)
		go func() { stopped <- s.Serve(ctx, l) }()
		defer func() {
			cancel()
			if err := <-stopped; err != nil {
				t.Errorf("Serve: %v", err)
			}
		}()
		dialer := websocket.Dialer{NetDialContext: virtualtest.Dial}
		ws, _, err := dialer.Dial("ws://"+l.Addr().String()+"/ws", nil)
		if err != nil {
			t.Fatal(err)
		}
		defer ws.Close()
		request := func(frame string) string {
			t.Helper()
			if err := ws.WriteMessage(websocket.TextMessage, []byte(frame)); err != nil {
				t.Fatal(err)
			}
			_, text, err := ws.ReadMessage()
			if err != nil {
				t.Fatal(err)
			}
			return string(text)
		}
		const short, list = `{"op":"pool","args":{"limit":1}}`, `{"op":"pool"}`
		large := strings.Repeat(" ", 2*maxSmallFrameBytes) + `{"op":"merge","args":{"pool":[]}}`
		slots := func(of *quota.Semaphore, n int64) func() func() {
			return func() func() {
				noWait, cancel := context.WithCancel(t.Context())
				cancel()
				for range n {
					if of.Acquire(noWait, "", 0) != nil {
						t.Fatal("a slot was not released")
					}
				}

				return func() {
					for range n {
						of.Release()
					}
				}
			}
		}
		shares := func(of *quota.Quota, n int64) func() func() {
			return func() func() {
				// The server releases a share after it has sent the response.
				var share *quota.Share
				await.NoError(t, "all shares are released", func() error {
					if share = of.Take("10.0.0.1:1", n, func() {}); share == nil {
						return errors.New("a share is in use")
					}
					return nil
				})
				share.Pin()
				return share.Release
			}
		}
		for name, test := range map[string]struct {
			take          func() (release func())
			frame, served string // served: a request that succeeds meanwhile
			want          string
		}{
			"queries":      {slots(s.querySlots, maxConcurrentQueries), short, "", "The node is busy with other requests"},
			"lists":        {slots(s.listSlots, maxConcurrentLists), list, short, "The node is busy with other requests"},
			"responses":    {shares(s.responseQuota, maxLargeResponseBytes), list, short, "The node has too many unread responses"},
			"large frames": {shares(s.largeFrameQuota, maxLargeFrames), large, list, "The node is busy with other large frames"},
		} {
			for range 2 { // the second time shows that everything was released
				release := test.take()
				if got := request(test.frame); !strings.HasPrefix(got, `{"status":503,"error":"`+test.want) {
					t.Errorf("%s exhausted: got %s", name, got)
				}
				if test.served != "" {
					if got := request(test.served); !strings.HasPrefix(got, `{"status":200`) {
						t.Errorf("%s exhausted: another request got %s", name, got)
					}
				}
				release()
				if got := request(test.frame); !strings.HasPrefix(got, `{"status":20`) {
					t.Errorf("%s available: got %s", name, got)
				}
			}
		}
	})
}

// callbackWriter calls onWrite before each write.
type callbackWriter struct {
	*httptest.ResponseRecorder
	onWrite func()
}

func (w callbackWriter) SetWriteDeadline(time.Time) error { return nil }

func (w callbackWriter) Write(p []byte) (int, error) {
	w.onWrite()
	return w.ResponseRecorder.Write(p)
}

// A client that reads the response to a large POST request slowly does not prevent other large requests.
func TestPostReleasesLargeFrameBeforeResponse(t *testing.T) {
	s := New(poolBackend{}, Options{})
	s.ctx = t.Context()
	w := callbackWriter{httptest.NewRecorder(), func() {
		share := s.largeFrameQuota.Take("10.0.0.1:1", maxLargeFrames, func() {})
		if share == nil {
			t.Error("the large frame is not released")
		}
		share.Release()
	}}
	request := strings.Repeat(" ", 2*maxSmallFrameBytes) + `{"op":"merge","args":{"pool":[]}}`
	s.handlePost(w, httptest.NewRequest(http.MethodPost, "/", strings.NewReader(request)))
	if w.Code != message.StatusAccepted || w.Body.Len() == 0 {
		t.Errorf("status %d, %s", w.Code, w.Body)
	}
}
