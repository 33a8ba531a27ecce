package sim

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"flag"
	"hash"
	"io"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var (
	heights    = flag.Uint64("heights", DefaultHeights, "heights that every honest node has to commit")
	twinRounds = flag.Int("twin-rounds", 2, "number of rounds in the scenarios of TestTwins")
)

// replayEvery is N: one of N seeds runs twice, to compare the traces.
const replayEvery = 10

func TestSeeds(t *testing.T) {
	seeds := suitetest.Seeds(t, 250, 1000)
	total := testSeeds(t, seeds, RandomScenario)

	requireEvents(t, map[string]int{
		"late round": total.LateRounds, "repeated proposal": total.Reproposed, "restart in a height": total.Resumed,
		"fetched block": total.Fetched, "equivocation": total.Evidence,
	})

	// About one seed in 250 unlocks a node, so other seeds may have none by chance.
	if seeds[0] == 0 {
		requireEvents(t, map[string]int{"unlock": total.Unlocked})
	}
}

// requireEvents checks that the seeds of a tier have reached each event. Those of a search can be too few.
func requireEvents(t *testing.T, counts map[string]int) {
	t.Helper()

	for event, count := range counts {
		if count == 0 && !suitetest.IsSearch() {
			t.Errorf("no seed has the event %q", event)
		}
	}
}

// testSeeds runs the scenarios of seeds on all cores until one fails.
func testSeeds(t *testing.T, seeds []uint64, scenario func(seed, heights uint64) *Scenario) (total Counts) {
	var mu sync.Mutex
	runParallel(len(seeds), func(i int) bool {
		suitetest.RunSeed(t, seeds[i], func(t *testing.T) {
			counts := testSeed(t, seeds[i], scenario)

			mu.Lock()
			defer mu.Unlock()
			total.Add(counts)
		})
		return !t.Failed()
	})

	t.Logf("%+v", total)
	return total
}

func testSeed(t *testing.T, seed uint64, scenario func(seed, heights uint64) *Scenario) Counts {
	trace := traceOutput()

	var hashes [2]hash.Hash
	runsTwice := seed%replayEvery == 0
	if runsTwice {
		hashes = [2]hash.Hash{sha256.New(), sha256.New()}
		Run(scenario(seed, *heights), hashes[0])
		trace = io.MultiWriter(hashes[1], cmp.Or(trace, io.Discard))
	}

	r := Run(scenario(seed, *heights), trace)
	if r.Err != nil {
		t.Error(r.Err)
	}
	if runsTwice && !bytes.Equal(hashes[0].Sum(nil), hashes[1].Sum(nil)) {
		t.Error("two runs have different traces")
	}
	return r.Counts
}

// traceOutput returns the writer for the trace of a replayed seed. Otherwise it returns nil, which turns the trace off.
func traceOutput() io.Writer {
	if suitetest.IsReplay() && testing.Verbose() {
		return os.Stdout
	}
	return nil
}

// runParallel calls do for the numbers below n on all cores, until it returns false.
func runParallel(n int, do func(int) bool) {
	var next atomic.Int64
	var stopped atomic.Bool
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for k := int(next.Add(1) - 1); k < n && !stopped.Load(); k = int(next.Add(1) - 1) {
				if !do(k) {
					stopped.Store(true)
				}
			}
		})
	}
	workers.Wait()
}

// TestIdleNetwork checks that nodes sign nothing while no node has a candidate.
func TestIdleNetwork(t *testing.T) {
	for seed := range uint64(20) {
		s := RandomScenario(seed, 1)
		for i := range s.CandidateRules {
			s.CandidateRules[i].Chance, s.Adversaries[i] = 0, nil
		}
		s.MaxStall = 30 * time.Second
		if r := Run(s, nil); r.Signed > 0 || r.Err == nil {
			t.Errorf("seed %d: without a candidate %d messages are signed, %v", seed, r.Signed, r.Err)
		}
	}
}

// TestFalseAnnouncements checks an idle network that votes because of false announcements:
// its double-sign state does not grow, and a late record does not wait.
func TestFalseAnnouncements(t *testing.T) {
	for seed := range uint64(4) {
		if r := Run(idleScenario(seed), nil); r.Err != nil || r.Signed < 100 {
			t.Errorf("seed %d: %d messages are signed, %v", seed, r.Signed, r.Err)
		}
	}
}

// TestFaultFreeNetwork checks that without faults each height is decided at once, except for
// the first, at which nodes connect.
func TestFaultFreeNetwork(t *testing.T) {
	r := Run(faultFree(1, 20, 4, nil), nil)
	if r.Err != nil || r.LateRounds > 4 || r.Duration > time.Second {
		t.Errorf("%v; %v, %+v", r.Err, r.Duration, r.Counts)
	}
}
