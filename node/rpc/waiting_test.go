package rpc_test

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// copyingBackend allocates its large results for each call, as a node does. Op events blocks its list slot until
// unblock is closed.
type copyingBackend struct {
	*fakeBackend
	unblock       chan struct{}
	fairnessBytes int
}

func (c copyingBackend) Block(ctx context.Context, height uint64) (*types.Block, *types.Certificate, error) {
	b, certificate, err := c.fakeBackend.Block(ctx, height)
	if err == nil {
		b, err = types.DecodeBlock(b.Encode())
	}
	return b, certificate, err
}

func (c copyingBackend) Fairness(context.Context) (message.Fairness, error) {
	return message.Fairness{Participants: []message.ParticipantStats{{Name: strings.Repeat("n", c.fairnessBytes)}}}, nil
}

func (c copyingBackend) Rounds(uint64) message.Rounds {
	rounds := make([]message.Round, 1)
	rounds[0].Prevotes.Votes = slices.Grow(rounds[0].Prevotes.Votes, 10_000)[:100]
	return message.Rounds{Rounds: rounds}
}

func (c copyingBackend) Events(context.Context, message.EventQuery) (message.EventPage, error) {
	<-c.unblock
	return message.EventPage{}, nil
}

func liveHeap() int {
	runtime.GC()
	runtime.GC() // also empties each sync.Pool

	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

// The requests that wait for a list slot share a little memory, and each gets its whole response in the end.
func TestWaitingRequestsHoldLittleMemory(t *testing.T) {
	suitetest.Long(t)

	f := newFakeBackend()
	record := transferWithData(4096)
	for _, count := range []int{20, 100} { // a short list with a large response, and a long one
		f.pool = slices.Repeat([]*types.Record{record}, count)
		f.commit()
	}
	f.pool = slices.Repeat([]*types.Record{transferWithData(0)}, 5000)

	for _, request := range []string{
		`{"op":"blocks"}`,
		`{"op":"block","args":{"height":1}}`,
		`{"op":"block","args":{"height":2}}`,
		`{"op":"block","args":{"height":2,"limit":1}}`,
		fmt.Sprintf(`{"op":"proof","args":{"id":"%s"}}`, record.ID()),
		`{"op":"pool","args":{"limit":5000}}`,
		`{"op":"rounds"}`,
		`{"op":"fairness"}`,
	} {
		t.Run(fmt.Sprintf("%.50s", request), func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) { checkWaitingRequests(t, f, request) })
		})
	}
}

func checkWaitingRequests(t *testing.T, f *fakeBackend, request string) {
	const (
		clients   = 50
		maxGrowth = 6 << 20 // a copy of the result for each client takes more than 8 MiB
	)

	backend := copyingBackend{fakeBackend: f, unblock: make(chan struct{}), fairnessBytes: 400 << 10}
	f.changed = make(chan struct{}) // a channel belongs to one virtual test
	address := serve(t, backend, rpc.Options{QueueTimeout: 3 * time.Second})
	last := connect(t, address)
	want := last.request(request)

	var waiting []testClient
	for range clients {
		waiting = append(waiting, connect(t, address))
	}
	for range 2 {
		connect(t, address).send(`{"op":"events"}`)
	}
	synctest.Wait()

	before := liveHeap()
	for _, c := range waiting {
		c.send(request)
	}
	time.Sleep(2 * time.Second)
	if growth := liveHeap() - before; growth > maxGrowth {
		t.Errorf("%d waiting requests hold %d KiB", clients, growth>>10)
	}

	last.send(request)
	time.Sleep(2 * time.Second) // until the others have timed out
	close(backend.unblock)
	if got := last.receive(); got != want || !strings.HasPrefix(got, `{"status":200`) {
		t.Errorf("after the wait, the response is %.200s", got)
	}
}

// The response of an evicted reader does not count toward the quota, so it must not stay in memory for long.
func TestEvictedReadersHoldNoMemory(t *testing.T) {
	suitetest.Long(t)
	const quota, readers = message.MaxResponseBytes, 16

	virtualtest.Test(t, func(t *testing.T) {
		address := serve(t, copyingBackend{fakeBackend: newFakeBackend(), fairnessBytes: quota/readers - 1000}, rpc.Options{})
		before := liveHeap()

		for _, pause := range []time.Duration{2 * time.Second, 300 * time.Millisecond} { // the second group evicts the first
			for range readers {
				connect(t, address).send(`{"op":"fairness"}`)
			}
			time.Sleep(pause)
		}
		if growth := liveHeap() - before; growth > quota*5/4 {
			t.Errorf("the readers hold %d MiB", growth>>20)
		}
	})
}

// processMemory returns what the Go runtime has taken from the system and not returned.
func processMemory() int {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int(stats.Sys - stats.HeapReleased)
}

// The clients request the largest block, and do not read it. The growth includes their own buffers.
func TestFloodOfBlockReaders(t *testing.T) {
	suitetest.FullOnly(t, "takes several hundred MiB")
	const readers, maxGrowthMiB = 900, 700

	address := serveChain(t, testchain.TransferChain(1, types.MaxBlockRecords), "alice")
	normal := connect(t, address)
	defer debug.SetGCPercent(debug.SetGCPercent(100)) // the default, whatever GOGC is
	debug.FreeOSMemory()
	before := processMemory()

	var flood []testClient
	for range readers {
		flood = append(flood, connect(t, address))
	}
	for _, c := range flood {
		c.send(`{"op":"blocks"}`)
		c.send(`{"op":"block","args":{"height":1}}`) // after the first has timed out
	}

	growthMiB := 0
	for range 100 { // as long as both requests wait
		time.Sleep(100 * time.Millisecond)
		if growthMiB = max(growthMiB, (processMemory()-before)>>20); growthMiB > maxGrowthMiB {
			t.Fatalf("the process has grown by %d MiB", growthMiB)
		}
		if got := normal.request(`{"op":"block","args":{"height":1,"items":false}}`); !strings.HasPrefix(got, `{"status":200`) {
			t.Fatalf("a normal client gets %s", got)
		}
	}
	t.Logf("the process has grown by %d MiB", growthMiB)
}
