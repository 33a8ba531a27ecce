package congestion

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

const proposeTimeout = 3 * time.Second

// behavior returns the traffic of a link, some time after the start.
type behavior func(elapsed time.Duration, link p2p.LinkKind) p2p.Traffic

// draining has a megabyte to send on one link.
func draining(kind p2p.LinkKind, bytesPerSecond float64) behavior {
	return func(elapsed time.Duration, link p2p.LinkKind) p2p.Traffic {
		if link != kind {
			return p2p.Traffic{}
		}
		return p2p.Traffic{Offered: 1e6, Backlog: max(0, 1e6-int64(bytesPerSecond*elapsed.Seconds()))}
	}
}

// dripping receives one message without end.
func dripping(elapsed time.Duration, _ p2p.LinkKind) p2p.Traffic {
	return p2p.Traffic{Arriving: 1 + elapsed.Milliseconds()}
}

// watch runs a test with the line of one of seven equal validators. The links to the first peers behave as given.
func watch(t *testing.T, peers []behavior, test func(t *testing.T, l *Line)) {
	synctest.Test(t, func(t *testing.T) {
		var list []types.Validator
		for i := range 7 {
			key := testchain.Key(fmt.Sprint(i)).Public()
			list = append(list, types.Validator{Name: fmt.Sprint("v", i), Key: key, VRFKey: key, Stake: 10, EligibleFrom: 1})
		}
		validators, err := types.NewValidatorSet(list)
		if err != nil {
			t.Fatal(err)
		}

		start := time.Now()
		l := New(func(peer types.PublicKey, link p2p.LinkKind) p2p.Traffic {
			if i, _ := validators.Find(peer); i < len(peers) {
				return peers[i](time.Since(start), link)
			}
			return p2p.Traffic{}
		}, clock.System{}, proposeTimeout)
		l.SetValidators(validators)

		l.pass(time.Second)
		test(t, l)
	})
}

// pass lets time pass while clients submit records.
func (l *Line) pass(d time.Duration) {
	for range d / sampleInterval {
		l.IsFull()
		time.Sleep(sampleInterval)
	}
}

func (l *Line) limitsAnything() bool {
	_, limitsBlocks := l.BlockRecords()
	_, limitsRegossip := l.RegossipBytes()
	waits := l.RecordsDelay() > 0 || l.BlockDelay() > 0

	return limitsBlocks || limitsRegossip || waits || l.IsFull() || l.IsOverrun(1e6) || len(l.Unsent()) > 0
}

func records(count int) (list []*types.Record) {
	for i := range count {
		list = append(list, (&types.Record{Type: types.Transfer, Amount: uint64(i), Data: make([]byte, 4000)}).Finalize())
	}
	return list
}

func TestFreeLineLimitsNothing(t *testing.T) {
	slow := draining(p2p.BulkLink, 100)
	broken := draining(p2p.BulkLink, 0)
	far := func(elapsed time.Duration, _ p2p.LinkKind) p2p.Traffic { // 400 ms are in flight
		return p2p.Traffic{Offered: 400 + elapsed.Milliseconds(), Backlog: 400}
	}

	sparse := func(elapsed time.Duration, _ p2p.LinkKind) p2p.Traffic { // one small message is never acknowledged
		return p2p.Traffic{Offered: 1000 + elapsed.Milliseconds()/4, Backlog: 235}
	}

	for name, peers := range map[string][]behavior{
		"less than a packet":             {sparse, sparse, sparse, sparse, sparse, sparse},
		"less than a third reads slowly": {slow, draining(p2p.VoteLink, 100)},
		"less than a third sends slowly": {dripping, dripping},
		"a partition":                    {slow, broken, broken, broken, broken, broken},
		"distance":                       {far, far, far, far, far, far},
	} {
		t.Run(name, func(t *testing.T) {
			watch(t, peers, func(t *testing.T, l *Line) {
				l.OnGossip(records(10))
				l.pass(5 * time.Second)

				if l.limitsAnything() {
					t.Errorf("the line has %+v", l.speed)
				}
			})
		})
	}
}

func TestFaultyPeersDoNotLowerTheSpeed(t *testing.T) {
	var peers []behavior
	for _, bytesPerSecond := range []float64{100, 200, 64_000, 96_000} {
		peers = append(peers, draining(p2p.BulkLink, bytesPerSecond))
	}

	watch(t, peers, func(t *testing.T, l *Line) {
		const ids = 64_000 * 1.5 / 32
		limit, _ := l.BlockRecords()
		regossip, _ := l.RegossipBytes()

		if limit != ids || regossip != 6_400 || l.IsOverrun(2*ids) || !l.IsOverrun(2*ids+1) {
			t.Errorf("%d records and %d bytes of regossip at %+v", limit, regossip, l.speed)
		}
	})
}

func TestLineDrains(t *testing.T) {
	slow := draining(p2p.BulkLink, 100_000)

	watch(t, []behavior{slow, slow, slow}, func(t *testing.T, l *Line) {
		gossip := records(100)
		l.OnGossip(gossip)

		l.pass(8 * time.Second)
		unsent := l.Unsent()
		if want := 1 + 100_000/len(gossip[0].Raw()); !l.IsFull() || len(unsent) != want || !unsent[gossip[99].ID()] {
			t.Errorf("one second before the end: full %v, and %d unsent records instead of %d", l.IsFull(), len(unsent), want)
		}

		l.pass(time.Second / 2)
		if l.IsFull() || l.RecordsDelay() != recordsDelay || l.BlockDelay() != blockDelay {
			t.Errorf("half a second before the end: full %v, at %+v", l.IsFull(), l.speed)
		}

		l.pass(busyMemory + time.Second)
		if _, isLimited := l.BlockRecords(); !isLimited || l.RecordsDelay() > 0 || len(l.gossip) > 0 {
			t.Errorf("an idle line has %+v, and keeps %d records", l.speed, len(l.gossip))
		}

		l.pass(paceMemory)
		if l.limitsAnything() {
			t.Errorf("the line still has %+v", l.speed)
		}
	})
}

func TestPaceFollowsTheLinks(t *testing.T) {
	now := time.Now()
	slow := pace{bytesPerSecond: 1000, laggedAt: now.Add(-time.Minute)}
	before := reading{bulk: p2p.Traffic{Offered: 9000, Backlog: 2700}}

	for name, c := range map[string]struct {
		after p2p.Traffic
		want  pace
	}{
		"a lag measures it":      {p2p.Traffic{Offered: 9000, Backlog: 2300}, pace{400, now}},
		"more traffic raises it": {p2p.Traffic{Offered: 14_000}, pace{7700, slow.laggedAt}},
		"less traffic keeps it":  {p2p.Traffic{Offered: 9000, Backlog: 2700}, slow},
		"a new link ends it":     {p2p.Traffic{Offered: 50}, pace{}},
	} {
		if got := slow.next(before, reading{bulk: c.after}, time.Second, now); got != c.want {
			t.Errorf("%s: the pace is %+v, want %+v", name, got, c.want)
		}
	}
}

func TestProbes(t *testing.T) {
	slow := draining(p2p.BulkLink, 100)
	busy := func(elapsed time.Duration, _ p2p.LinkKind) p2p.Traffic {
		return p2p.Traffic{Received: elapsed.Milliseconds(), Arriving: 1 + elapsed.Milliseconds()}
	}

	for name, c := range map[string]struct {
		peers []behavior
		want  int
	}{
		"one for each timeout":    {[]behavior{dripping}, 3},
		"none for many messages":  {[]behavior{busy}, 0},
		"none with a known speed": {[]behavior{dripping, slow, slow, slow}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			watch(t, c.peers, func(t *testing.T, l *Line) {
				bytes := 0
				for range 3 * proposeTimeout / time.Second {
					bytes += l.ProbeBytes(100)
					time.Sleep(time.Second)
				}

				if bytes != c.want*100*32 {
					t.Errorf("the probes have %d bytes, want %d of 3,200", bytes, c.want)
				}
			})
		})
	}
}
