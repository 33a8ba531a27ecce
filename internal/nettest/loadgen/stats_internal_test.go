package loadgen

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/nettest/transfers"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

// modelLoad is a load in virtual time, on a chain that commits its pool at each interval, except during a halt.
type modelLoad struct {
	rate               int
	duration, interval time.Duration
	haltFrom, haltTo   time.Duration
}

type modelBlock struct {
	time    time.Duration
	records int
}

// run returns the statistics of the load, and the blocks until its last record is committed.
func (m modelLoad) run(t *testing.T, seed uint64) (stats Stats, chain []modelBlock) {
	const tick = 10 * time.Millisecond
	begin := time.Unix(1000, 0)
	key := types.NewPrivateKey(types.Hash{1})

	s := schedule{stats: newStats(begin), done: func() {}, Pipeline: transfers.NewPipeline(transfers.PipelineOptions{
		Keys: []types.PrivateKey{key}, Senders: 1, Nodes: 1, Rate: m.rate, BatchSize: 1, InFlight: 3 * m.rate, Seed: seed,
		Receiver: func(int) types.Account { return types.KeyedAccount(key.Public()) }, CommitTimeout: time.Hour,
	})}
	s.Open(0, 0, 0, begin)
	s.Start(begin)

	var pool []*types.Record
	for at := time.Duration(0); at <= m.duration || len(pool) > 0; at += tick {
		now := begin.Add(at)
		s.stats.addHeartbeat(now)
		for r, _ := s.Next(0, now); r != nil; r, _ = s.Next(0, now) {
			pool = append(pool, new(types.Record))
			if err := json.Unmarshal(r.Encoded[0], pool[len(pool)-1]); err != nil {
				t.Fatal(err)
			}
			s.SignAhead(r, now)
		}

		if isHalted := m.haltFrom <= at && at < m.haltTo; at%m.interval == 0 && !isHalted {
			chain = append(chain, modelBlock{at, len(pool)})
			s.OnBlock(uint64(len(chain)), pool, now)
			pool = nil
		}
		if at == m.duration {
			s.Stop()
			s.stats.end = now
		}
	}

	stats, err := s.snapshot(begin.Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	return stats, chain
}

func TestStatsAgreeWithTheChain(t *testing.T) {
	first := suitetest.Seed(t)
	for i := range uint64(20) {
		seed := first + i
		rng := rand.New(rand.NewPCG(seed, 0))
		tenths := func(limit int) time.Duration { return time.Duration(rng.IntN(limit)) * 100 * time.Millisecond }

		m := modelLoad{rate: 1 + rng.IntN(20), duration: 2*time.Second + tenths(60), interval: 100*time.Millisecond + tenths(10)}
		if i%2 == 1 { // the halt can cover the beginning or the end
			m.haltFrom = tenths(60) - time.Second
			m.haltTo = m.haltFrom + tenths(100)
		}
		stats, chain := m.run(t, seed)

		var during, later int
		var previous, pause time.Duration
		for _, b := range chain {
			if b.time <= m.duration {
				during += b.records
			} else {
				later += b.records
			}
			pause, previous = max(pause, b.time-previous), b.time
		}
		pause = max(pause, m.duration-previous)
		rate := float64(during) / m.duration.Seconds()

		if stats.Throughput() != rate || stats.Late != later || stats.LongestPause != pause {
			t.Errorf("seed %d, %+v: got %v per second, %d later and a pause of %v; the chain has %v, %d and %v",
				seed, m, stats.Throughput(), stats.Late, stats.LongestPause, rate, later, pause)
		}

		missing := (float64(m.rate) - stats.Throughput()) * m.duration.Seconds()
		if oneBlock := float64(m.rate)*m.interval.Seconds() + 1; i%2 == 0 && math.Abs(missing) > oneBlock+1e-9 {
			t.Errorf("seed %d, %+v: a steady chain has %v per second", seed, m, stats.Throughput())
		}
	}
}

func TestLatencyOmitsAStall(t *testing.T) {
	begin := time.Unix(1000, 0)
	at := func(milliseconds int) time.Time { return begin.Add(time.Duration(milliseconds) * time.Millisecond) }

	// The generator stands still from 100 to 1,000 ms, and a block follows 40 ms later.
	for due, want := range map[int]int64{30: 110, 500: 40, 1010: 30} {
		s := newStats(begin)
		s.addHeartbeat(at(100))
		s.addHeartbeat(at(1000))
		s.addRecord(at(due), at(due), at(1040))

		if got := s.Latency.Max() / 1000; got != want {
			t.Errorf("a transfer that was due after %d ms has the latency %d ms, want %d", due, got, want)
		}
	}
}

func TestEachRegionHasAStream(t *testing.T) {
	for _, c := range []struct {
		regions map[int]string
		want    []int
	}{
		{map[int]string{0: "", 1: "", 2: "", 3: "", 4: ""}, []int{0, 1, 2, 3}},
		{map[int]string{0: "far", 1: "far", 2: "far", 3: "far", 4: "near"}, []int{0, 4, 1, 2}},
		{map[int]string{0: "a", 1: "b", 2: "c", 3: "d", 4: "e"}, []int{0, 1, 2, 3, 4}},
	} {
		if got := coverRegions(spreadStreams(4, 5), c.regions); !slices.Equal(got, c.want) {
			t.Errorf("%v: got the streams %v, want %v", c.regions, got, c.want)
		}
	}
}
