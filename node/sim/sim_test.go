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
	seeds      = flag.Int("seeds", 0, "number of seeds that TestSeeds runs; 0: by tier")
	engines    = flag.Int("engine-seeds", 0, "number of seeds that TestEngineSeeds runs; 0: by tier")
	firstSeed  = flag.Uint64("first", 0, "first seed; 0: that of the suite")
	heights    = flag.Uint64("heights", DefaultHeights, "heights that every honest node has to commit")
	adversary  = flag.Int("each", 4, "number of seeds that TestEachAdversary runs of each")
	falsePOL   = flag.Int("false-pol", 60, "number of seeds that TestFalsePOL runs")
	twinRounds = flag.Int("twin-rounds", 2, "number of rounds in the scenarios of TestTwins")
	longTwins  = flag.Int("long-twins", 0, "number of scenarios that TestLongTwins runs; 0: by tier")
	seed       = flag.Int64("seed", -1, "run only this seed; -v prints its trace")
)

// replayEvery is N: one of N seeds runs twice, to compare the traces.
const replayEvery = 10

func TestSeeds(t *testing.T) {
	count := cmp.Or(*seeds, suitetest.ByTier(t, 250, 1000))
	total := testSeeds(t, count, RandomScenario)
	if total.LateRounds == 0 || total.Reproposed == 0 || total.Resumed == 0 || total.Fetched == 0 || total.Evidence == 0 {
		t.Errorf("a required event did not occur in %d seeds", count)
	}

	// About one seed in 250 unlocks a node, so other seeds may have none by chance.
	if isFirstTier := *seeds == 0 && firstSeedOf(t) == 0; isFirstTier && total.Unlocked == 0 {
		t.Errorf("no node was unlocked in %d seeds", count)
	}
}

func firstSeedOf(t *testing.T) uint64 {
	return cmp.Or(*firstSeed, suitetest.FirstSeed(t))
}

// testSeeds runs the scenarios of seeds, or of the one seed that is set.
func testSeeds(t *testing.T, seeds int, scenario func(seed, heights uint64) *Scenario) Counts {
	if *seed >= 0 {
		runSeed(t, scenario(uint64(*seed), *heights))
		t.Skip("-seed selects one seed")
	}

	first := firstSeedOf(t)
	total := runSeeds(t, seeds, func(n uint64) Counts {
		n += first
		var traces [2]hash.Hash
		if n%replayEvery == 0 {
			traces = [2]hash.Hash{sha256.New(), sha256.New()}
			Run(scenario(n, *heights), traces[1])
		}
		r := Run(scenario(n, *heights), traces[0])
		if r.Err != nil {
			t.Errorf("seed %d: %v\nreplay with: go test ./node/sim -run %s -seed=%d -heights=%d -v", n, r.Err, t.Name(), n, *heights)
		}
		if traces[0] != nil && !bytes.Equal(traces[0].Sum(nil), traces[1].Sum(nil)) {
			t.Errorf("seed %d: two runs have different traces", n)
		}
		return r.Counts
	})
	t.Logf("%+v", total)
	return total
}

// runSeeds runs seeds on all cores until one fails.
func runSeeds(t *testing.T, seeds int, run func(seed uint64) Counts) (total Counts) {
	var mu sync.Mutex
	runParallel(seeds, func(n int) bool {
		counts := run(uint64(n))
		mu.Lock()
		defer mu.Unlock()
		total.Add(counts)
		return !t.Failed()
	})
	return total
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

func runSeed(t *testing.T, s *Scenario) {
	var out io.Writer
	if testing.Verbose() {
		out = os.Stdout
	}
	r := Run(s, out)
	t.Logf("%v, %+v", r.Duration, r.Counts)
	if r.Err != nil {
		t.Error(r.Err)
	}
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
