package p2p

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

func TestBothEndsSeeALongMessage(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 2, nil)
		waitAllUp(t, nodes)
		a, b := nodes[0], nodes[1]
		a.SetBandwidth(bytePerMicrosecond)

		const size, bytesPerSecond = 5_000_000, 1e6 * 1448 / 1514
		a.Send(b.key, KindRecordsResponse, make([]byte, size))

		for _, seconds := range []int64{1, 2, 3, 4, 5} { // heartbeats are due meanwhile
			time.Sleep(time.Second)
			synctest.Wait()

			out, in := a.Traffic(b.key, BulkLink), b.Traffic(a.key, BulkLink)
			sent := int64(float64(seconds) * bytesPerSecond)
			isNear := func(got, tolerance int64) bool { return got > sent-tolerance && got < sent+tolerance }

			if !isNear(out.Offered-out.Backlog, 10_000) || !isNear(in.Arriving, 110_000) || in.Received != 0 {
				t.Fatalf("after %d bytes, the sender has %+v, and the receiver %+v", sent, out, in)
			}
		}

		time.Sleep(time.Minute)
		synctest.Wait()

		if out := a.Traffic(b.key, BulkLink); out.Backlog > 0 || out.Offered < size || out.Offered > size*101/100 {
			t.Errorf("at the end, the sender has %+v", out)
		}
		in, votes := b.Traffic(a.key, BulkLink), b.Traffic(a.key, VoteLink)
		if in.Received != 1 || in.Arriving > 0 || votes.Arriving+votes.Received > 0 {
			t.Errorf("at the end, the receiver has %+v, and %+v for votes", in, votes)
		}
	})
}

func TestDistanceIsNoBacklog(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		q := newQueue(BulkLink)
		q.put(message{payload: make([]byte, 95), isDelayed: true}, time.Now())
		time.Sleep(2 * time.Second)
		q.put(message{payload: make([]byte, 995), isDelayed: true}, time.Now())

		if late, all := q.dueBytes(time.Second), q.dueBytes(0); late != 100 || all != 1100 {
			t.Errorf("%d bytes are due with a delay, and %d without one", late, all)
		}
	})
}
