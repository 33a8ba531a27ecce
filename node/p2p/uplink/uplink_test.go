package uplink

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	tick   = time.Microsecond
	origin = types.Time(time.Hour)
)

// model is a second, simple line. It stores each byte as the number of its message, and lets time pass tick by tick.
type model struct {
	now          time.Duration
	ticksPerByte int

	flows [4][]int
	turns []int

	packet                []int
	packetFlow, ticksLeft int
	packetBytes           int

	queuedAt, sentAt, endedAt map[int]time.Duration // by message; endedAt includes the dropped ones
	unsent                    map[int]int
	sentBytes                 uint64
	busy                      time.Duration
}

func (m *model) send(flow, number, size int) {
	if len(m.flows[flow]) == 0 {
		m.turns = append(m.turns, flow)
	}
	m.flows[flow] = append(m.flows[flow], slices.Repeat([]int{number}, size+33)...)
	m.queuedAt[number], m.unsent[number] = m.now, size+33

	m.beginPacket()
}

func (m *model) beginPacket() {
	if m.ticksLeft > 0 || len(m.turns) == 0 {
		return
	}

	flow := m.turns[0]
	size := min(len(m.flows[flow]), 1448)
	m.packet, m.flows[flow], m.turns = m.flows[flow][:size], m.flows[flow][size:], m.turns[1:]
	m.packetFlow, m.packetBytes, m.ticksLeft = flow, size+66, (size+66)*m.ticksPerByte

	if len(m.flows[flow]) > 0 {
		m.turns = append(m.turns, flow)
	}
}

func (m *model) tick() {
	m.now += tick
	if m.ticksLeft == 0 {
		return
	}

	m.busy += tick
	if m.ticksLeft--; m.ticksLeft > 0 {
		return
	}

	m.sentBytes += uint64(m.packetBytes)
	for _, number := range m.packet {
		if m.unsent[number]--; m.unsent[number] == 0 {
			m.sentAt[number], m.endedAt[number] = m.now, m.now
		}
	}
	m.packet = nil
	m.beginPacket()
}

func (m *model) drop(flow int) (dropped []int) {
	if m.packetFlow == flow {
		dropped, m.packet = slices.Clone(m.packet), nil
	}
	dropped = slices.Compact(append(dropped, m.flows[flow]...))

	m.flows[flow] = nil
	m.turns = slices.DeleteFunc(m.turns, func(other int) bool { return other == flow })
	for _, number := range dropped {
		m.endedAt[number] = m.now
	}
	return dropped
}

func (m *model) longestWaitSince(since time.Duration) (longest time.Duration) {
	for number, start := range m.queuedAt {
		end, hasEnded := m.endedAt[number]
		if !hasEnded {
			end = m.now
		}
		if end > since {
			longest = max(longest, end-start)
		}
	}
	return longest
}

// longestWaitSince reads the list as a client does.
func longestWaitSince(status *message.Uplink, since time.Duration) float64 {
	for _, w := range status.LongestWaits {
		if types.Time(w.End) > origin.Add(since) {
			return w.Seconds
		}
	}
	return 0
}

func TestUplinkAgreesWithASimpleModel(t *testing.T) {
	for _, seed := range suitetest.Seeds(t, 20, 500) {
		suitetest.RunSeed(t, seed, func(t *testing.T) { compareWithModel(t, rand.New(rand.NewPCG(seed, 0))) })
	}
}

func compareWithModel(t *testing.T, rng *rand.Rand) {
	const start = time.Second
	m := &model{
		now: start, ticksPerByte: 1, unsent: map[int]int{},
		queuedAt: map[int]time.Duration{}, sentAt: map[int]time.Duration{}, endedAt: map[int]time.Duration{},
	}

	var flows [len(m.flows)]Flow[int]
	sentAt := map[int]time.Duration{}
	u := New(start, 8e6, func(number int, at time.Duration) { sentAt[number] = at })

	longestPause := 1 + rng.IntN(8000) // from overload to a line that is mostly idle
	for number := range 60 {
		for range rng.IntN(2) * rng.IntN(longestPause) {
			m.tick()
		}

		switch flow := rng.IntN(len(flows)); rng.IntN(12) {
		case 0:
			m.ticksPerByte = 1 << rng.IntN(3)
			u.SetBandwidth(m.now, uint64(8e6/m.ticksPerByte))
		case 1:
			if got, want := u.Drop(m.now, &flows[flow]), m.drop(flow); !slices.Equal(got, want) {
				t.Fatalf("at %v, the messages %v are dropped, want %v", m.now, got, want)
			}
		case 2, 3:
			checkStatus(t, u.Status(m.now, origin), m, start)
		default:
			size := []int{0, 141, 1448 - 33, 1448 - 32, rng.IntN(6000)}[rng.IntN(5)]
			m.send(flow, number, size)
			u.Send(m.now, &flows[flow], number, size)

			if _, bytes := flows[flow].Backlog(); bytes != len(m.flows[flow]) {
				t.Fatalf("at %v, the backlog has %d bytes, want %d", m.now, bytes, len(m.flows[flow]))
			}
		}
	}

	u.Close(m.now)
	for flow := range flows {
		for _, number := range m.drop(flow) {
			m.sentAt[number] = m.now
		}
	}
	if !maps.Equal(sentAt, m.sentAt) {
		t.Errorf("the messages have left at\n%v, want\n%v", sentAt, m.sentAt)
	}
}

func checkStatus(t *testing.T, got *message.Uplink, m *model, start time.Duration) {
	t.Helper()

	if types.Time(got.Since) != origin.Add(start) || types.Time(got.Time) != origin.Add(m.now) {
		t.Fatalf("at %v, the counters are from %v to %v", m.now, got.Since, got.Time)
	}
	if got.SentBytes != m.sentBytes || got.BusySeconds != m.busy.Seconds() || got.BitsPerSecond != uint64(8e6/m.ticksPerByte) {
		t.Fatalf("at %v, the status is %+v, want %d bytes in %v", m.now, got, m.sentBytes, m.busy)
	}

	for _, since := range slices.AppendSeq([]time.Duration{start}, maps.Values(m.endedAt)) {
		if longest, want := longestWaitSince(got, since), m.longestWaitSince(since); longest != want.Seconds() {
			t.Fatalf("at %v, the longest wait since %v is %v s, want %v", m.now, since, longest, want)
		}
	}
}

func TestAdvanceReturnsTheEndOfThePacket(t *testing.T) {
	var flow Flow[int]
	u := New(0, 100e9, func(int, time.Duration) {})
	u.Send(time.Second, &flow, 0, 141)

	const want = time.Second + 20 // 240 bytes take 19.2 ns
	if next, isBusy := u.Advance(time.Second); next != want || !isBusy {
		t.Errorf("the packet ends at %v, want %v", next, want)
	}
	if _, isBusy := u.Advance(want); isBusy {
		t.Error("the line is busy after its last packet")
	}
}

// Each message of a shrinking backlog waits less than the one before it.
func TestLongestWaitsAreBounded(t *testing.T) {
	const first, count = 10 * time.Second, 2000
	lengthOf := func(i int) time.Duration { return first - time.Duration(i)*first/count }

	var list longestWaits
	for i := range count {
		end := first + time.Duration(i)
		list = list.add(end-lengthOf(i), end)
	}
	if len(list) != maxWaits {
		t.Fatalf("the list has %d entries", len(list))
	}

	for i := range count {
		entry := list[slices.IndexFunc(list, func(w wait) bool { return w.end >= first+time.Duration(i) })]
		if want := lengthOf(i); entry.length < want || entry.length > want*5/4 {
			t.Fatalf("the longest wait since message %d is %v, want %v or a little more", i, entry.length, want)
		}
	}
}
