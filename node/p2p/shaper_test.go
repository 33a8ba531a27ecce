package p2p

import (
	"encoding/binary"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/types"
)

// With this bandwidth, a byte takes a microsecond. A message of fullPacket bytes fills one packet, which takes packetTime.
const (
	bytePerMicrosecond = 8_000_000
	fullPacket         = 1448 - 33
	packetTime         = 1514 * time.Microsecond
)

func TestLinksShareTheBandwidth(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 3, nil)
		waitAllUp(t, nodes)
		a, b, c := nodes[0], nodes[1], nodes[2]
		a.SetBandwidth(bytePerMicrosecond)

		// The proposal waits for two packets: the one on the line, and the one whose turn is next.
		a.Send(b.key, KindRecords, make([]byte, fullPacket+9*1448))
		a.Send(c.key, KindProposal, make([]byte, fullPacket))
		c.expectArrival(t, 1, 3*packetTime)
		b.expectArrival(t, 1, 8*packetTime)

		if got := a.Uplink(); got.SentBytes != 11*1514 || got.BusySeconds != (11*packetTime).Seconds() {
			t.Errorf("after 11 packets, the uplink is %+v", got)
		}
		if got := b.Uplink(); got != nil {
			t.Errorf("a node without a limit has the uplink %+v", got)
		}
	})
}

func TestDistanceBeginsAfterTheLastByte(t *testing.T) {
	for size, sending := range map[int]time.Duration{141: 240 * time.Microsecond, fullPacket + 1448: 2 * packetTime} {
		virtualtest.Test(t, func(t *testing.T) {
			nodes := newNetwork(t, 2, nil)
			waitAllUp(t, nodes)
			a, b := nodes[0], nodes[1]

			const distance = 40 * time.Millisecond
			a.SetDistances(distances(map[string]time.Duration{"node-1": distance}))
			a.SetBandwidth(bytePerMicrosecond)

			a.Send(b.key, KindProposal, make([]byte, size))
			b.expectArrival(t, 1, sending+distance)
		})
	}
}

func TestVoteOnAFastLineWaitsForNoTimer(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 2, nil)
		waitAllUp(t, nodes)
		a, b := nodes[0], nodes[1]
		a.SetBandwidth(1e9)

		a.Send(b.key, KindVote, make([]byte, 141))
		synctest.Wait()
		if b.count() != 1 {
			t.Error("the vote has not arrived at once")
		}
	})
}

func TestEditsOfTheBandwidthLoseAndReorderNothing(t *testing.T) {
	for _, seed := range suitetest.Seeds(t, 3, 30) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) { sendDuringEdits(t, seed) })
		})
	}
}

func sendDuringEdits(t *testing.T, seed uint64) {
	const messages, edits = 600, 100

	nodes := newNetwork(t, 2, nil)
	waitAllUp(t, nodes)
	a, b := nodes[0], nodes[1]
	a.SetDistances(distances(map[string]time.Duration{"node-1": time.Duration(seed%2) * 7 * time.Millisecond}))

	// All pauses are whole milliseconds, so that the goroutines often run at the same time.
	var wg sync.WaitGroup
	for _, kind := range []Kind{KindProposal, KindRecords} {
		wg.Go(func() {
			rng := rand.New(rand.NewPCG(seed, uint64(kind)))
			for i := range uint32(messages) {
				a.Send(b.key, kind, append(binary.BigEndian.AppendUint32(nil, i), make([]byte, rng.IntN(2000))...))
				time.Sleep(time.Duration(rng.IntN(3)/2) * time.Millisecond)
			}
		})
	}

	rng := rand.New(rand.NewPCG(seed, 0))
	for range edits {
		if rng.IntN(3) == 0 {
			a.RemoveBandwidth()
		} else {
			a.SetBandwidth([]uint64{1e6, 20e6, 100e9}[rng.IntN(3)])
		}
		time.Sleep(time.Duration(rng.IntN(5)) * time.Millisecond)
	}
	wg.Wait()
	eventually(t, "all messages", func() bool { return b.count() == 2*messages })

	next := map[Kind]uint32{}
	for _, m := range b.all() {
		if sent := binary.BigEndian.Uint32(m.payload); sent != next[m.kind] {
			t.Fatalf("%v %d came at position %d", m.kind, sent, next[m.kind])
		}
		next[m.kind]++
	}
}

// The backlog is as long as a link allows, and one message is on the line.
func TestRemovedBandwidthReleasesAFullBacklog(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 2, nil)
		waitAllUp(t, nodes)
		a, b := nodes[0], nodes[1]

		a.SetBandwidth(1e6)
		messages := queueLimits[VoteLink].messages + 1
		for range messages {
			a.Send(b.key, KindVote, nil)
		}

		const distance = time.Millisecond // keeps the link's queue from draining meanwhile
		a.SetDistances(distances(map[string]time.Duration{"node-1": distance}))
		a.RemoveBandwidth()
		b.expectArrival(t, messages, distance)
	})
}

func TestEndedLinkFreesTheLine(t *testing.T) {
	for name, end := range map[string]func(t *testing.T, a, b *testNode){
		"closed": func(_ *testing.T, _, b *testNode) { b.Close() },
		"disconnected": func(_ *testing.T, a, b *testNode) {
			a.SetFaults(map[types.PublicKey]Fault{b.key: {Disconnected: true}})
		},
		"full": func(t *testing.T, a, b *testNode) {
			for range queueLimits[BulkLink].messages {
				a.Send(b.key, KindStatus, nil)
			}
			if overflows := a.metric(t, "posnet_p2p_send_queue_overflows_total", "bulk"); overflows != 1 {
				t.Errorf("the link has overflowed %v times", overflows)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) {
				nodes := newNetwork(t, 2, nil)
				waitAllUp(t, nodes)
				a, b := nodes[0], nodes[1]

				a.SetBandwidth(bytePerMicrosecond)
				a.Send(b.key, KindRecords, make([]byte, 1<<20))
				end(t, a, b)

				time.Sleep(time.Second)
				if got := a.Uplink(); got.SentBytes != 1514 {
					t.Errorf("the line has sent %d bytes, want only the packet that had begun", got.SentBytes)
				}
			})
		})
	}
}
