package faults_test

import (
	"flag"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var (
	rounds      = flag.Int("rounds", 0, "number of faults that TestCrashes injects; 0: each once")
	faultFilter = flag.String("fault", "", "TestCrashes injects only faults whose name contains this text")
)

// TestCrashes injects faults into a network under load. It injects each fault once before it
// repeats any. The seed determines the faults and nodes, but not the timing.
func TestCrashes(t *testing.T) {
	random := rand.New(rand.NewPCG(suitetest.Seed(t), 0))
	faults, count := allFaults(), *rounds
	faults = slices.DeleteFunc(faults, func(b fault) bool { return !strings.Contains(b.name, *faultFilter) })
	if len(faults) == 0 {
		t.Fatalf("no fault has a name with %q", *faultFilter)
	}
	if count == 0 {
		count = len(faults)
	}

	a := startTestbed(t, random)
	start := time.Now()
	for i := range count {
		if i%len(faults) == 0 {
			random.Shuffle(len(faults), func(i, k int) { faults[i], faults[k] = faults[k], faults[i] })
		}
		b := faults[i%len(faults)]
		t.Logf("%6.1f s, %d of %d: %s", time.Since(start).Seconds(), i+1, count, b.name)
		b.inject(a)
		a.awaitHealthy()
		a.awaitBlocks(a.network.Nodes...)
		if t.Failed() {
			t.FailNow()
		}
	}
	a.verify()
	t.Logf("%d faults and %d exits in %.0f s; observed %d votes and proposals", count, a.exits, time.Since(start).Seconds(), a.observer.count())
}
