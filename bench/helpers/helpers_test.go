// Package helpers compares the test helpers of Go, JavaScript and Python with anvil, as an application's test feels them.
//
//	make bench-helpers
package helpers

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"
)

var (
	posnetProgram = flag.String("posnet", "../../bin/posnet", "the posnet program to measure")
	anvilProgram  = flag.String("anvil", "", "the anvil program to compare with")
	rounds        = flag.Int("rounds", 5, "how often each subject has its turn")
)

const (
	// calls is the number of transfers, and of single blocks, in one round.
	calls   = 21
	reverts = 5
	// settleTime lets the timeouts of the last blocks expire.
	settleTime = 3 * time.Second
	// restTime is how long an idle network is measured. Linux counts processor time in hundredths of a second.
	restTime = 5 * time.Second
)

// samples has the values of all rounds, by unit.
type samples map[string][]float64

func (s samples) add(unit string, value float64) { s[unit] = append(s[unit], value) }

func (s samples) median(unit string) float64 {
	sorted := slices.Sorted(slices.Values(s[unit]))

	return sorted[len(sorted)/2]
}

// BenchmarkHelpers lets the subjects take turns, each with a new network of one or four validators, and reports medians.
//
//	start-ms                until the first read has returned
//	transfer-ms             until it is final
//	mine1-ms, mine200-ms    until the client can read the blocks
//	checkpoint-ms           to save the chain of these 242 blocks
//	revert-ms               back to it, until the client has read from it
//	MiB                     proportional set size of all processes that the helper has started
//	rest-millicores         their processor time without requests
//	UNIT/anvil              the ratio
func BenchmarkHelpers(b *testing.B) {
	if *anvilProgram == "" {
		b.Fatal("-anvil is required: make bench-helpers installs it")
	}

	subjects := newSubjects(b)
	results := map[string]samples{}
	for _, s := range subjects {
		results[s.name] = samples{}
	}

	for round := range *rounds {
		fmt.Fprintf(os.Stderr, "round %d of %d\n", round+1, *rounds)
		for _, s := range subjects {
			measure(b, s.open, results[s.name])
		}
	}

	for _, s := range subjects {
		b.Run(s.name, func(b *testing.B) { report(b, results[s.name], results["anvil"]) })
	}
}

func measure(b *testing.B, open func(testing.TB) driver, results samples) {
	t := &turn{TB: b}
	defer t.end()

	d := open(t)
	call := func(operation string, wantHeight uint64) {
		r := d.call(operation)
		if r.Height != wantHeight {
			b.Fatalf("the height after %s is %d, want %d", operation, r.Height, wantHeight)
		}
		results.add(operation+"-ms", r.Millis)
	}

	call("start", 0)
	for i := range uint64(calls) {
		call("transfer", i+1)
	}
	for i := range uint64(calls) {
		call("mine1", calls+i+1)
	}
	call("mine200", 2*calls+200)

	time.Sleep(settleTime)
	before := readUsage(b, d.pid)
	time.Sleep(restTime)
	after := readUsage(b, d.pid)
	results.add("rest-millicores", 1000*(after.processorSeconds-before.processorSeconds)/restTime.Seconds())
	results.add("MiB", float64(after.memoryBytes)/(1<<20))

	for range reverts {
		call("checkpoint", 2*calls+200) // anvil uses each only once
		d.call("transfer")
		call("revert", 2*calls+200)
	}
}

func report(b *testing.B, results, anvil samples) {
	b.ReportMetric(0, "ns/op")

	for unit := range results {
		b.ReportMetric(results.median(unit), unit)
		if base := anvil.median(unit); base > 0 {
			b.ReportMetric(results.median(unit)/base, unit+"/anvil")
		}
	}
}

// turn cleans up at its own end, so that only one network runs at a time.
type turn struct {
	testing.TB
	cleanups []func()
}

func (t *turn) Cleanup(f func()) { t.cleanups = append(t.cleanups, f) }

func (t *turn) end() {
	for _, f := range slices.Backward(t.cleanups) {
		f()
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
