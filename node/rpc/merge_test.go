package rpc_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// The response to a merge contains the states of the records if the request has an id or asks for
// them. Other clients get the short response.
func TestMergeDetails(t *testing.T) {
	s := connect(t, serve(t, newFakeBackend(), rpc.Options{}))
	const (
		record  = `{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","t":5.000000000,"amount":%d}`
		request = `{"op":"merge","args":{"pool":[` + record + `]%s}%s}`
		plain   = `{"status":202,"error":"Accepted"`
	)
	for _, c := range []struct{ args, id, want string }{
		{"", "", plain + "}"},
		{`,"details":false`, `,"id":7`, plain + `,"id":7}`},
		{`,"details":1`, `,"id":7`, `{"status":400,"error":"Operation \"merge\": \"details\" is 1: it must be true or false","reason":"BadRequest","response":null,"id":7}`},
	} {
		if got := s.request(fmt.Sprintf(request, 1, c.args, c.id)); got != c.want {
			t.Errorf("merge%s%s: got %s, want %s", c.args, c.id, got, c.want)
		}
	}
	for _, c := range []struct{ args, id string }{{`,"details":true`, ""}, {"", `,"id":"x"`}} {
		got := s.request(fmt.Sprintf(request, unaffordableAmount, c.args, c.id))
		if !strings.HasPrefix(got, plain+`,"response":{"records":[{"id":"`) || !strings.HasSuffix(got, `","state":"pooled","reason":"the sender cannot pay"}]}`+c.id+"}") {
			t.Errorf("merge%s%s: got %s", c.args, c.id, got)
		}
	}
}

// Responses to merges with many records and details are in the order of the requests.
func TestDetailsOfManyRecords(t *testing.T) {
	s := connect(t, serve(t, newFakeBackend(), rpc.Options{}))
	counts := []int{1, 500, 2, 3, 500, 1}
	for id, n := range counts {
		records := make([]string, n)
		for i := range records {
			records[i] = fmt.Sprintf(`{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":%d}`, i+1)
		}
		s.send(fmt.Sprintf(`{"op":"merge","args":{"pool":[%s]},"id":%d}`, strings.Join(records, ","), id))
	}
	for id, n := range counts {
		var got struct {
			Status, ID int
			Response   message.Merge
		}
		if err := json.Unmarshal([]byte(s.receive()), &got); err != nil || got.Status != message.StatusAccepted || got.ID != id || len(got.Response.Records) != n {
			t.Errorf("merge %d: status %d, id %d, %d records (%v), want %d", id, got.Status, got.ID, len(got.Response.Records), err, n)
		}
	}
}

// Rejected requests do not prevent that a connection has many merges in progress.
func TestMergesAfterRejections(t *testing.T) {
	f := newFakeBackend()
	const merges = 50
	started, finish := make(chan struct{}, merges), make(chan struct{})
	f.onMerge = func([]*types.Record) error {
		started <- struct{}{}
		<-finish
		return nil
	}
	s := connect(t, serve(t, f, rpc.Options{}))
	for range merges {
		s.send(fmt.Sprintf(mintRequest, 1, 1))
		s.send(fmt.Sprintf(mintRequest, 0, 1))
	}
	for i := range merges {
		select {
		case <-started:
		case <-time.After(testTimeout):
			t.Fatalf("only %d merges are in progress", i)
		}
	}
	close(finish)
	for range merges {
		if accepted, rejected := s.receive(), s.receive(); !strings.HasPrefix(accepted, `{"status":202`) || !strings.HasPrefix(rejected, `{"status":400`) {
			t.Fatalf("got %s and %s", accepted, rejected)
		}
	}
}

func TestEachWebsocketHasItsOwnSubmitter(t *testing.T) {
	server := serve(t, newFakeBackend(), rpc.Options{NewSubmitter: func() func([]*types.Record) (<-chan error, error) {
		calls := 0
		return func([]*types.Record) (<-chan error, error) {
			calls++
			return nil, message.Errorf(message.StatusBadRequest, "Call %d", calls)
		}
	}})
	const request = `{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000",` +
		`"receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1}]}}`

	for range 2 {
		s := connect(t, server)
		for _, want := range []string{"Call 1", "Call 2"} {
			if got := s.request(request); !strings.Contains(got, want) {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	}
}
