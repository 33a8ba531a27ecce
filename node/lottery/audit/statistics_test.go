package audit

import (
	"fmt"
	"math"
	"testing"

	"gonum.org/v1/gonum/mathext"
	"gonum.org/v1/gonum/stat/combin"
	"pgregory.net/rapid"
)

func TestPositionsMatchSortedValues(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		values := rapid.SliceOfN(rapid.Float64Range(0, math.Nextafter(1, 0)), 1, 300).Draw(t, "values")
		p := newPositions()
		for _, x := range values {
			p.add(x)
		}
		exact, binned := kolmogorovDistance(values), p.uniformity().Statistic
		if binned > exact+1e-12 || binned < exact-1.0/positionBins-1e-12 {
			t.Fatalf("distance %v, want %v", binned, exact)
		}

		product := 0.0
		for i := 1; i < len(values); i++ {
			product += (values[i] - 0.5) * (values[i-1] - 0.5)
		}
		if len(values) > 1 {
			want := 12 * product / float64(len(values)-1)
			if got := p.serialCorrelation().Statistic; math.Abs(got-want) > 1e-9 {
				t.Fatalf("correlation %v, want %v", got, want)
			}
		}
	})
}

func TestPositionsWithoutData(t *testing.T) {
	p := newPositions()
	if p.uniformity() != (TestResult{PValue: 1}) || p.serialCorrelation() != (TestResult{PValue: 1}) {
		t.Error("a test without positions has a result")
	}
	p.add(0.5)
	if p.serialCorrelation() != (TestResult{PValue: 1}) {
		t.Error("one position has a correlation")
	}
}

func TestClopperPearson(t *testing.T) {
	for _, c := range []struct {
		observed, trials uint64
		low, high        float64 // interval of the share at 95 %, from tables
	}{
		{0, 10, 0, 0.3085},
		{3, 10, 0.0667, 0.6525},
		{10, 10, 0.6915, 1},
		{1, 100, 0.0003, 0.0545},
		{50, 100, 0.3983, 0.6017},
		{0, 0, 0, 0},
	} {
		low, high := clopperPearson(c.observed, c.trials, 0.95)
		n := float64(c.trials)
		checkWithin(t, fmt.Sprintf("low of %d in %d", c.observed, c.trials), low, c.low*n, 6e-5*n)
		checkWithin(t, fmt.Sprintf("high of %d in %d", c.observed, c.trials), high, c.high*n, 6e-5*n)
	}
}

// TestClopperPearsonBounds checks the definition of the interval: at each bound, the tail
// probability is half of 1 - Confidence.
func TestClopperPearsonBounds(t *testing.T) {
	tail := (1 - Confidence) / 2
	for _, trials := range []uint64{1, 7, 100, 10_000, 1_000_000, 100_000_000} {
		for _, share := range []float64{0, 1e-7, 0.001, 0.01, 0.25, 0.5, 0.99, 1} {
			n, observed := float64(trials), uint64(math.Round(share*float64(trials)))
			k := float64(observed)
			low, high := clopperPearson(observed, trials, Confidence)
			if low > k || high < k {
				t.Errorf("%d of %d: interval %v to %v", observed, trials, low, high)
			}
			if observed > 0 {
				checkWithin(t, fmt.Sprintf("upper tail of %d in %d", observed, trials), mathext.RegIncBeta(k, n-k+1, low/n), tail, 1e-6)
			}
			if observed < trials {
				checkWithin(t, fmt.Sprintf("lower tail of %d in %d", observed, trials), 1-mathext.RegIncBeta(k+1, n-k, high/n), tail, 1e-6)
			}
		}
	}
}

// TestClopperPearsonCovers computes the coverage probability over all outcomes, for constant and
// for changing shares. It must be at least Confidence.
func TestClopperPearsonCovers(t *testing.T) {
	const trials = 30
	for share := 0.02; share < 1; share += 0.01 {
		differing := poissonBinomial(trials, share)
		var covered, coveredDiffering float64
		for k := range trials + 1 {
			low, high := clopperPearson(uint64(k), trials, Confidence)
			if low <= trials*share && trials*share <= high {
				covered += float64(combin.Binomial(trials, k)) * math.Pow(share, float64(k)) * math.Pow(1-share, float64(trials-k))
				coveredDiffering += differing[k]
			}
		}
		if covered < Confidence-1e-9 || coveredDiffering < Confidence-1e-9 {
			t.Errorf("share %.2f: coverage %v, with changing shares %v", share, covered, coveredDiffering)
		}
	}
}

// poissonBinomial returns the distribution of a sum of trials whose probabilities alternate between
// both extremes around share.
func poissonBinomial(trials int, share float64) []float64 {
	dist := make([]float64, trials+1)
	dist[0] = 1
	for i := range trials {
		p := share + min(share, 1-share)*float64(1-2*(i%2))
		for k := i + 1; k > 0; k-- {
			dist[k] = dist[k]*(1-p) + dist[k-1]*p
		}
		dist[0] *= 1 - p
	}
	return dist
}
