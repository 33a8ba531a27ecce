package p2p

import (
	"encoding/binary"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/types"
)

func distances(byPeer map[string]time.Duration) func(string) time.Duration {
	return func(peer string) time.Duration { return byPeer[peer] }
}

// expectArrival checks that a node receives some messages after exactly a time, and none before.
func (n *testNode) expectArrival(t *testing.T, messages int, after time.Duration) {
	t.Helper()
	before := n.count()

	time.Sleep(after - 1)
	synctest.Wait()
	if early := n.count() - before; early > 0 {
		t.Fatalf("%s has received %d messages in less than %v", n.config.Name, early, after)
	}

	time.Sleep(time.Nanosecond)
	synctest.Wait()
	if got := n.count() - before; got != messages {
		t.Fatalf("%s has received %d of %d messages after %v", n.config.Name, got, messages, after)
	}
}

func TestEachPeerHasItsDistance(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 3, nil)
		waitAllUp(t, nodes)
		a, near, far := nodes[0], nodes[1], nodes[2]
		a.SetDistances(distances(map[string]time.Duration{"node-1": 40 * time.Millisecond, "node-2": 150 * time.Millisecond}))

		a.Broadcast(KindVote, []byte("on the link for votes"))
		a.Broadcast(KindRecords, []byte("on the bulk link"))
		near.expectArrival(t, 2, 40*time.Millisecond)
		far.expectArrival(t, 2, 110*time.Millisecond)

		if faults := a.Faults(); len(faults) > 0 {
			t.Errorf("distances are reported as the faults %+v", faults)
		}
	})
}

// More messages than an undelayed queue holds are in flight at once, and none waits for another.
func TestDistanceKeepsOrderAndThroughput(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 2, nil)
		waitAllUp(t, nodes)
		a, b := nodes[0], nodes[1]
		const distance, gap = 160 * time.Millisecond, 10 * time.Millisecond
		a.SetDistances(distances(map[string]time.Duration{"node-1": distance}))

		burst := queueLimits[VoteLink].messages
		for i := range 2 * burst {
			if i == burst {
				time.Sleep(gap)
			}
			a.Send(b.key, KindVote, binary.BigEndian.AppendUint32(nil, uint32(i)))
		}
		b.expectArrival(t, burst, distance-gap)
		b.expectArrival(t, burst, gap)

		for i, m := range b.all() {
			if sent := binary.BigEndian.Uint32(m.payload); sent != uint32(i) {
				t.Fatalf("message %d came at position %d", sent, i)
			}
		}
	})
}

func TestFaultAddsToDistance(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 2, nil)
		waitAllUp(t, nodes)
		a, b := nodes[0], nodes[1]
		const distance, delay = 100 * time.Millisecond, 30 * time.Millisecond
		a.SetDistances(distances(map[string]time.Duration{"node-1": distance}))

		a.SetFaults(map[types.PublicKey]Fault{b.key: {Delay: delay}})
		a.Send(b.key, KindVote, []byte("with the fault"))
		b.expectArrival(t, 1, distance+delay)
		if got := a.faultOf(b).Delay; got != delay {
			t.Errorf("the fault is reported with a delay of %v, want %v", got, delay)
		}

		a.SetFaults(nil)
		a.Send(b.key, KindVote, []byte("after the fault"))
		b.expectArrival(t, 1, distance)
	})
}

func TestChangedDistanceAppliesToQueuedMessages(t *testing.T) {
	const queuedFor = 50 * time.Millisecond

	for _, next := range []time.Duration{80 * time.Millisecond, 400 * time.Millisecond} {
		virtualtest.Test(t, func(t *testing.T) {
			nodes := newNetwork(t, 2, nil)
			waitAllUp(t, nodes)
			a, b := nodes[0], nodes[1]

			a.SetDistances(distances(map[string]time.Duration{"node-1": 200 * time.Millisecond}))
			a.Send(b.key, KindVote, []byte("queued"))
			time.Sleep(queuedFor)

			a.SetDistances(distances(map[string]time.Duration{"node-1": next}))
			b.expectArrival(t, 1, next-queuedFor)
		})
	}
}

func TestNewPeerHasItsDistance(t *testing.T) {
	const distance = 70 * time.Millisecond

	for name, isListed := range map[string]bool{"listed": true, "only allowed": false} {
		t.Run(name, func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) {
				a := newNode(t, 0, func(c *Config) { c.Allowed = allow(1) })
				a.SetDistances(distances(map[string]time.Duration{"node-1": distance}))
				a.Start()

				b := newNode(t, 1, func(c *Config) { c.Peers = []Peer{peerOf(0, a.Addr())} })
				if isListed {
					if err := a.SetPeers([]Peer{peerOf(1, b.Addr())}); err != nil {
						t.Fatal(err)
					}
				}
				b.Start()
				waitAllUp(t, []*testNode{a, b})

				a.Send(b.key, KindVote, []byte("first"))
				b.expectArrival(t, 1, distance)
			})
		})
	}
}
