package experiment

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// forSeeds tries a property some times with each seed.
func forSeeds(t *testing.T, tries int, property func(*testing.T, *rand.Rand)) {
	for _, seed := range suitetest.Seeds(t, 3, 30) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			for range tries {
				property(t, random)
			}
		})
	}
}

// reading is the median latency of a made-up run. A run without one has 0 seconds.
type reading struct {
	seconds              float64
	isLowerBound, isLate bool
}

// randomReadings makes up to a third of the runs inexact.
func randomReadings(random *rand.Rand, count int) (all []reading) {
	inexact, shift := random.Float64()/3, random.IntN(8)
	for range count {
		r := reading{seconds: float64(1 + shift + random.IntN(8))}
		if random.Float64() < inexact {
			r = blur(random, r)
		}
		all = append(all, r)
	}
	return all
}

// blur returns a reading that reveals less about the same run.
func blur(random *rand.Rand, r reading) reading {
	switch random.IntN(6) {
	case 0:
		r.seconds = 0
	case 1:
		r.isLate = true
	default:
		r.seconds, r.isLowerBound = r.seconds/float64(1+random.IntN(2)), true
	}
	return r
}

func pairedReadings(baseline, other []reading) *Experiment {
	rowsOf := func(readings []reading) (rows []Row) {
		for _, r := range readings {
			rows = append(rows, measured("a", 0, &Load{P50Seconds: r.seconds, P50IsLowerBound: r.isLowerBound, GeneratorFellBehind: r.isLate}))
		}
		return rows
	}
	return paired(rowsOf(baseline), rowsOf(other))
}

func medianDifference(baseline, other []reading) Difference {
	all := pairedReadings(baseline, other).Differences()
	return all[slices.IndexFunc(all, func(d Difference) bool { return d.Measure == p50.header })]
}

// claim is what a program reads in a Difference. An end that it does not find is infinite.
type claim struct {
	low, high float64
	isMarked  bool
}

func claimOf(t *testing.T, baseline, other []reading) claim {
	t.Helper()

	var read struct {
		Interval [2]*float64
		Marked   bool
	}
	text, err := json.Marshal(medianDifference(baseline, other))
	if err == nil {
		err = json.Unmarshal(text, &read)
	}
	if err != nil {
		t.Fatal(err)
	}

	c := claim{math.Inf(-1), math.Inf(1), read.Marked}
	if low := read.Interval[0]; low != nil {
		c.low = *low
	}
	if high := read.Interval[1]; high != nil {
		c.high = *high
	}
	return c
}

func TestAWorseRunNeverLooksBetter(t *testing.T) {
	forSeeds(t, 60, func(t *testing.T, random *rand.Rand) {
		count := 6 + random.IntN(20)
		baseline, other := randomReadings(random, count), randomReadings(random, count)
		before := claimOf(t, baseline, other)
		i := random.IntN(count)

		// A transfer that takes longer can still wait at the end of the step.
		raised := slices.Clone(other)
		raised[i].seconds *= float64(2 + random.IntN(4))
		raised[i].isLowerBound = raised[i].isLowerBound || random.IntN(2) == 0
		if got := claimOf(t, baseline, raised); got.low < before.low || got.high < before.high {
			t.Fatalf("raising run %d lowers %v to %v:\n%v\n%v", i, before, got, baseline, raised)
		}

		for side := range 2 {
			blurred := [][]reading{slices.Clone(baseline), slices.Clone(other)}
			blurred[side][i] = blur(random, blurred[side][i])
			if got := claimOf(t, blurred[0], blurred[1]); got.low > before.low || got.high < before.high {
				t.Fatalf("blurring run %d of side %d narrows %v to %v:\n%v", i, side, before, got, blurred)
			}
		}

		if got := claimOf(t, other, baseline); got != (claim{-before.high, -before.low, before.isMarked}) {
			t.Fatalf("swapping the sides turns %v into %v:\n%v\n%v", before, got, baseline, other)
		}
	})
}

// Without an effect, all patterns of signs are equally likely. So counting them gives the exact probability of a mark.
// The slow runs of one side can be lower bounds or missing, which must not favor it.
func TestMarksWithoutAnEffectAreAsRareAsTheLegendSays(t *testing.T) {
	forSeeds(t, 1, func(t *testing.T, random *rand.Rand) {
		count := 7 + random.IntN(suitetest.ByTier(t, 2, 6))
		baseline := slices.Repeat([]reading{{seconds: 4}}, count)

		var slow []reading
		for range count {
			slow = append(slow, reading{seconds: 6})
		}
		for i := range 1 + random.IntN(count) {
			slow[i] = blur(random, slow[i])
		}

		var marks, promised float64
		for signs := range 1 << count {
			other := slices.Clone(slow)
			for i := range other {
				if signs>>i&1 == 0 {
					other[i] = reading{seconds: 2}
				}
			}

			d := medianDifference(baseline, other)
			promised += d.errorRate
			if d.IsMarked {
				marks++
			}
		}

		if marks == 0 || marks > promised*(1+1e-9) || promised > maxErrorRate*float64(int(1)<<count) {
			t.Errorf("%v of the patterns of %d pairs are marked, and the legend promises %.2f: %v", marks, count, promised, slow)
		}
	})
}

func TestAMarkedLineShowsNoZero(t *testing.T) {
	forSeeds(t, 20, func(t *testing.T, random *rand.Rand) {
		seconds := math.Pow10(-random.IntN(5))
		baseline, other := slices.Repeat([]reading{{seconds: seconds}}, 6), make([]reading, 6)
		for i := range other {
			other[i].seconds = seconds * (1.03 + random.Float64())
		}
		other[0].seconds = seconds * (1 + math.Pow10(-random.IntN(5)))
		if random.IntN(2) == 0 {
			baseline, other = other, baseline
		}

		d := medianDifference(baseline, other)
		for _, word := range strings.Fields(strings.Join(d.cells()[1:3], " ")) {
			if number, err := strconv.ParseFloat(word, 64); !d.IsMarked || (err == nil && number == 0) {
				t.Fatalf("got %q, want a mark and no 0", d.cells())
			}
		}
	})
}

// queue is a chain with a known capacity. Its times are in seconds since the start of the load.
type queue struct {
	interval, firstBlock float64
	capacity             float64 // per second
	stepStart, stepEnd   float64
}

func (q queue) run(rate int) Run {
	row := measured("a", 0, &Load{})
	row.Seconds = q.stepEnd - q.stepStart

	var total, inStep float64
	for at := q.firstBlock; at <= q.stepEnd; at += q.interval {
		transfers := min(float64(rate)*at-total, q.capacity*q.interval)
		total += transfers
		if at > q.stepStart {
			row.Blocks++
			inStep += transfers
		}
	}

	row.Load.PerSecond = new(inStep / row.Seconds)
	row.Load.Waiting = int64(float64(rate)*q.stepEnd - total)
	return passedRun(row)
}

func TestSustainedRatesAgreeWithAKnownCapacity(t *testing.T) {
	forSeeds(t, 300, func(t *testing.T, random *rand.Rand) {
		q := queue{interval: 0.2 + 5*random.Float64(), capacity: float64(100 + random.IntN(900))}
		q.firstBlock = q.interval * random.Float64()
		q.stepStart = q.interval * float64(20*random.IntN(2)) // a step before it can leave a backlog
		intervals := 0.5 * math.Pow(80, random.Float64())
		q.stepEnd = q.stepStart + intervals*q.interval
		rate := int(q.capacity * (0.5 + 1.2*random.Float64()))

		e := grid(Factor{Name: RateFactor, Values: []string{fmt.Sprint(rate)}})
		e.HasRealNodes = true
		e.Combinations[0].Runs = []Run{q.run(rate)}

		tolerance := 1.12 // 5 % may be missing, and so may one of 20 blocks
		if q.stepStart > 0 {
			tolerance = 1.17 // a backlog can fill one more at the start
		}

		got := e.SustainedRates().Lines[0].Cells[1]
		isClaimed, isDenied := strings.HasPrefix(got, "at least"), strings.HasPrefix(got, "below")
		switch load := float64(rate) / q.capacity; {
		case isClaimed && load > tolerance, isDenied && load <= 1:
			t.Fatalf("%+v at %d per second: got %q", q, rate, got)
		case !isClaimed && !isDenied && intervals >= 20:
			t.Fatalf("%+v at %d per second: got %q, although the step is long enough", q, rate, got)
		}
	})
}
