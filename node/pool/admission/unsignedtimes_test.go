package admission

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// timeLog is the clock of some nodes, which moves only in advance. It checks each time that they hand out.
type timeLog struct {
	clock.System
	t    *testing.T
	now  time.Time
	head types.Time
	used map[types.Time]bool
}

func newTimeLog(t *testing.T) *timeLog {
	now := time.Unix(1_800_000_000, 123_456_789)
	return &timeLog{t: t, now: now, head: types.TimeOf(now.Add(-time.Minute)), used: map[types.Time]bool{}}
}

func (l *timeLog) Now() time.Time { return l.now }

func (l *timeLog) advance(d time.Duration) { l.now = l.now.Add(d) }

// start starts the nodes of a network, which takes a millisecond.
func (l *timeLog) start(count int) (nodes []*UnsignedTimes) {
	var keys []types.PublicKey
	for i := range count {
		keys = append(keys, testchain.Key(fmt.Sprint(i)).Public())
	}

	for i, key := range keys {
		node := newUnsignedTimes(l, nil, key, l.head)
		node.SetPeers(slices.Concat(keys[i+1:], keys[:i]))
		nodes = append(nodes, node)
	}

	l.advance(time.Millisecond)
	return nodes
}

func (l *timeLog) add(at types.Time) {
	l.t.Helper()

	lead := at.Sub(max(l.head, types.TimeOf(l.now)))
	switch {
	case l.used[at]:
		l.t.Fatalf("%s is handed out twice", at)
	case at != at.RoundUp():
		l.t.Fatalf("%s is no whole microsecond", at)
	case lead < 0 || lead > ledger.UnsignedMaxLead/2:
		l.t.Fatalf("%s is %v ahead of the chain", at, lead)
	}
	l.used[at] = true
}

// exhaust takes all times that a node offers now. There must be some.
func (l *timeLog) exhaust(node *UnsignedTimes) {
	l.t.Helper()

	before := len(l.used)
	for at, ok := node.Offer(); ok; at, ok = node.Offer() {
		l.add(at)
	}
	if len(l.used) == before {
		l.t.Fatal("the node offers no time")
	}
}

func (l *timeLog) stamp(node *UnsignedTimes, count int) error {
	l.t.Helper()

	records := make([]*types.Record, count)
	for i := range records {
		records[i] = mint(1)
	}
	if err := node.stamp(records); err != nil {
		return err
	}

	for _, r := range records {
		l.add(r.Time)
	}
	return nil
}

func (l *timeLog) use(node *UnsignedTimes) {
	l.t.Helper()

	at, ok := node.Offer()
	if !ok {
		l.t.Fatal("the node offers no time")
	}
	l.add(at)

	if err := l.stamp(node, 3); err != nil {
		l.t.Fatal(err)
	}
}

func TestNodesWithOneClockShareNoTime(t *testing.T) {
	for _, count := range []int{1, 2, 7, types.MaxValidators} {
		l := newTimeLog(t)
		nodes := l.start(count)

		for _, pause := range []time.Duration{0, 0, time.Hour, 0, time.Nanosecond, -time.Millisecond} {
			l.advance(pause)
			for _, node := range nodes {
				l.use(node)
			}
		}
	}
}

func TestRestartRepeatsNoTime(t *testing.T) {
	l := newTimeLog(t)

	for _, uptime := range []time.Duration{0, 0, time.Minute, 0} {
		node := l.start(types.MaxValidators)[0]
		l.advance(uptime)
		l.exhaust(node)
	}
}

func TestClockBehindTheChain(t *testing.T) {
	l := newTimeLog(t)
	node := l.start(3)[0]
	l.use(node)

	// The node does not wait until its clock is back at its last time.
	l.advance(-time.Hour)
	l.use(node)

	// The chain's time now stands still.
	for range 3 {
		l.advance(time.Millisecond)
		l.use(l.start(3)[0])
	}

	l.head = l.head.Add(time.Hour)
	node.setHead(l.head)
	l.use(node)
}

func TestRequestsCannotPushTimesOutOfRange(t *testing.T) {
	l := newTimeLog(t)
	node := l.start(types.MaxValidators)[0]
	l.advance(time.Minute)

	l.exhaust(node)
	err := l.stamp(node, message.MaxMergeRecords)
	if err != nil {
		t.Fatalf("after requests for the status: %v", err)
	}

	for err == nil {
		err = l.stamp(node, message.MaxMergeRecords)
	}
	if errdefs.KindOf(err) != errdefs.ResourceExhausted {
		t.Errorf("the refusal is not temporary: %v", err)
	}

	l.advance(maxStampLead)
	l.use(node)
}

func TestMintsWithoutTimeContinueTheOffers(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		time.Sleep(time.Minute)
		f.SetMinTimestamp(f.now().Add(time.Second))

		before, _ := f.UnsignedTimes.Offer()
		r := mint(1)
		err := f.submit(r)
		after, _ := f.UnsignedTimes.Offer()

		if times := []types.Time{f.now().Add(time.Second), before, r.Time, after}; err != nil || !slices.IsSorted(times) ||
			before == r.Time || r.Time == after {
			t.Errorf("block, offer, mint and offer have the times %v: %v", times, err)
		}
	})
}
