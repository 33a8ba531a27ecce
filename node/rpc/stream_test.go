package rpc_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func (s testClient) subscribe(format string, args ...any) {
	s.t.Helper()
	got := s.request(`{"op":"subscribe","args":{` + fmt.Sprintf(format, args...) + `}}`)
	if !strings.HasPrefix(got, `{"status":200`) {
		s.t.Fatal(got)
	}
}

// observedBackend counts the reads of blocks, and can prune them.
type observedBackend struct {
	*fakeBackend
	reads  atomic.Int64
	pruned atomic.Uint64
}

func (o *observedBackend) EarliestHeight() uint64 { return o.pruned.Load() + 1 }

func (o *observedBackend) Block(ctx context.Context, height uint64) (*types.Block, *types.Certificate, error) {
	o.reads.Add(1)
	if height < o.EarliestHeight() {
		return nil, nil, errdefs.Pruned.Errorf("block %d is pruned", height)
	}

	return o.fakeBackend.Block(ctx, height)
}

func TestStreamsContinueFromOldToNewBlocks(t *testing.T) {
	const blocks = 1500 // more than a connection may queue

	f := newFakeBackend()
	for range blocks - 100 {
		f.commitRecords(1)
	}
	s := connect(t, serve(t, f, rpc.Options{}))
	s.subscribe(`"topics":["blocks","winners","records","records"],"from":3`)
	for range 100 {
		f.commitRecords(1)
	}

	received := map[message.Topic]uint64{}
	for range 3 * (blocks - 2) {
		e := s.event()
		want := 3 + received[e.Topic]
		received[e.Topic]++

		switch {
		case e.Block != nil && e.Block.Index == want && e.Block.Items[0].WithID && e.Block.Items[0].WithTime:
		case e.Winner != nil && e.Winner.Height == want:
		case e.Records != nil && e.Records.Height == want && e.Records.Records[0].ID == f.blocks[want-1].IDs()[0]:
		default:
			t.Fatalf("height %d: %+v", want, e)
		}
	}
}

func TestStreamReportsPositionWithoutMatches(t *testing.T) {
	f := newFakeBackend()
	for range 250 {
		f.commitRecords(1)
	}
	s := connect(t, serve(t, f, rpc.Options{}))
	s.subscribe(`"topics":["records"],"from":1,"account":%q`, seededKey(9).Public())

	for _, height := range []int{100, 200, 250} {
		want := fmt.Sprintf(`{"topic":"records","records":{"height":%d,"records":[],"hash":"%s"}}`, height, f.blocks[height-1].Header.Hash())
		if got := s.receive(); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
}

func TestStreamOnNodeThatIsBehind(t *testing.T) {
	f := &observedBackend{fakeBackend: newFakeBackend()}
	address := serve(t, f, rpc.Options{})
	early := connect(t, address)
	early.subscribe(`"topics":["records"],"from":2`)
	late := connect(t, address)
	late.subscribe(`"topics":["records"],"from":4`)

	f.pruned.Store(2) // it catches up by state sync
	for range 4 {
		f.commitRecords(1)
	}

	if e := late.event(); e.Records.Height != 4 {
		t.Errorf("the first event has height %d", e.Records.Height)
	}
	if code, reason := early.awaitClose(); code != websocket.ClosePolicyViolation || reason != "block 2 is pruned; start at a recent height" {
		t.Errorf("closed with %d %q", code, reason)
	}

	got := connect(t, address).request(`{"op":"subscribe","args":{"topics":["records"],"from":2}}`)
	if !strings.HasPrefix(got, `{"status":404,"error":"this node has pruned block 2: its oldest is block 3`) {
		t.Error(got)
	}
}

func TestResubscribeGetsNoEventOfPreviousStream(t *testing.T) {
	f := newFakeBackend()
	for range 500 {
		f.commitRecords(1)
	}
	s := connect(t, serve(t, f, rpc.Options{}))

	for range 50 {
		s.send(`{"op":"unsubscribe","args":{"topics":["records"]}}`)
		s.send(`{"op":"subscribe","args":{"topics":["records"],"from":1}}`)
		for !strings.Contains(s.receive(), `"networkId"`) {
		}

		for height := uint64(1); height <= 3; height++ {
			if e := s.event(); e.Records.Height != height {
				t.Fatalf("got height %d, want %d", e.Records.Height, height)
			}
		}
	}
}

func TestStreamStopsForSubscriberThatDoesNotRead(t *testing.T) {
	suitetest.Long(t)

	virtualtest.Test(t, func(t *testing.T) {
		const blocks = 1000 // of 0.9 MB in JSON: far more than the buffers of a socket

		f := &observedBackend{fakeBackend: newFakeBackend()}
		records := slices.Repeat([]*types.Record{transferWithData(4096)}, 100)
		for range blocks {
			f.pool = records
			f.commit()
		}

		metrics := prometheus.NewRegistry()
		address := serve(t, f, rpc.Options{Registerer: metrics, WriteTimeout: time.Second})
		for range 3 { // more than there are slots
			connect(t, address).subscribe(`"topics":["blocks"],"from":1`)
		}

		reader := connect(t, address)
		reader.subscribe(`"topics":["winners"],"from":%d`, blocks+1)
		eventually(t, "the silent subscribers are disconnected", func() bool {
			f.commitRecords(0)
			if e := reader.event(); e.Winner.Height != f.Head() {
				t.Fatalf("got height %d, want %d", e.Winner.Height, f.Head())
			}
			return gather(t, metrics, "posnet_api_slow_client_disconnects_total") == 3
		})

		if reads := f.reads.Load(); reads > blocks/4 {
			t.Errorf("the node read %d blocks for subscribers that received few", reads)
		}
	})
}
