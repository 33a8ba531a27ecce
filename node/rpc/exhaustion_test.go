package rpc_test

import (
	"encoding/binary"
	"fmt"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/types"
)

// attackTimeout is the timeout of the server for whatever an attack blocks. No attack ends before a
// test of other clients fails.
const attackTimeout = 2 * testTimeout

// Idle connections do not exclude other clients, not even those behind the same router.
func TestIdleConnectionsAreReplaced(t *testing.T) {
	suitetest.Long(t)

	address := serve(t, newFakeBackend(), rpc.Options{ReplaceAfter: time.Nanosecond})
	for range 1000 {
		connect(t, address)
	}
	for range 320 {
		c, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
	}
	for i := range 30 {
		if status, _ := get(t, "GET", "http://"+address+"/version"); status != 200 {
			t.Fatalf("client %d: GET /version has status %d", i, status)
		}
		connect(t, address).request(`{"op":"status"}`)
	}
}

// A client that keeps requesting the full pool and reads no response does not delay other clients.
func TestSlowReaderDoesNotDelayOthers(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		for i := range 10_000 {
			r := &types.Record{Type: types.Transfer, Time: f.tick(), Sender: types.Genesis, Receiver: types.KeyedAccount(f.key.Public()), Amount: uint64(i + 1)}
			f.pool = append(f.pool, r.Finalize())
		}
		address := serve(t, f, rpc.Options{WriteTimeout: attackTimeout})
		other := connect(t, address)
		for range 4 { // each leaves its responses unread
			silent := connect(t, address)
			for range 200 {
				silent.send(`{"op":"pool","args":{"limit":10000}}`)
			}
		}
		synctest.Wait() // until the server cannot send more
		for range 10 {
			if got := other.request(`{"op":"status"}`); !strings.HasPrefix(got, `{"status":200`) {
				t.Fatalf("status: %s", got)
			}
		}
		if got := other.request(`{"op":"pool","args":{"limit":10000}}`); !strings.HasPrefix(got, `{"status":200`) {
			t.Errorf("pool: %.200s", got)
		}
	})
}

// Clients that send the start of a large frame and stop do not block the frames of others.
func TestStalledFramesAreReplaced(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		// A stalled frame does not time out before a waiting one is rejected.
		address := serve(t, newFakeBackend(), rpc.Options{QueueTimeout: testTimeout / 2, FrameTimeout: attackTimeout})
		for range 16 {
			s := connect(t, address)
			header := binary.BigEndian.AppendUint64([]byte{0x81, 0x80 | 127}, 4<<20)
			if _, err := s.NetConn().Write(append(header, make([]byte, 100<<10)...)); err != nil {
				t.Fatal(err)
			}
		}
		other := connect(t, address)
		record := `{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1}`
		batch := fmt.Sprintf(`{"op":"merge","args":{"pool":[%s%s]}}`, strings.Repeat(record+",", 999), record)
		for range 20 {
			if got := other.request(batch); got != `{"status":202,"error":"Accepted"}` {
				t.Fatalf("merge: %s", got)
			}
		}
	})
}

// Waiting requests do not block large merges of other clients.
func TestWaitingRequestsReleaseFrameSlots(t *testing.T) {
	record := func(amount int) string {
		return fmt.Sprintf(`{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":%d}`, amount)
	}
	merge := func(amount int) string { return fmt.Sprintf(`{"op":"merge","args":{"pool":[%s]}}`, record(amount)) }
	padding := strings.Repeat(" ", 17<<10)
	const slow = 7 // the amount of a merge that does not finish
	for name, requests := range map[string][]string{
		"queries for a later block":           {`{"op":"balance","args":{"account":"bc70b89d-4521-454c-bebc-6c2456074bf2","minHeight":1000}}` + padding},
		"merges behind an unfinished request": {merge(slow), merge(1) + padding},
	} {
		t.Run(name, func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) {
				f, finish := newFakeBackend(), make(chan struct{})
				f.onMerge = func(records []*types.Record) error {
					if records[0].Amount == slow {
						<-finish
					}
					return nil
				}
				address := serve(t, f, rpc.Options{MaxInFlightRequests: 1, QueueTimeout: attackTimeout})
				defer close(finish)
				for range 16 {
					s := connect(t, address)
					for _, r := range requests {
						s.send(r)
					}
				}
				synctest.Wait() // until the server has read the requests
				if got := connect(t, address).request(merge(1) + padding); got != `{"status":202,"error":"Accepted"}` {
					t.Errorf("merge: %s", got)
				}
			})
		})
	}
}

// The server sends the reason to a client whose connection is replaced.
func TestReplacedConnection(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		address := serve(t, newFakeBackend(), rpc.Options{MaxConnections: 1, ReplaceAfter: time.Second})
		first := connect(t, address)
		first.request(`{"op":"pool"}`)
		time.Sleep(2 * time.Second)
		connect(t, address).request(`{"op":"pool"}`)
		if code, reason := first.awaitClose(); code != websocket.CloseTryAgainLater || !strings.Contains(reason, "connect again") {
			t.Errorf("closed with %d, %q", code, reason)
		}
	})
}
