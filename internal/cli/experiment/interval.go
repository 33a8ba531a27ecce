package experiment

// An interval for a median needs no assumption about the distribution. Each of n independent values lies below the true median
// with a probability of one half, so their count is binomial. The interval from the k-th smallest to the k-th largest value
// misses the median only if fewer than k values lie on one side of it.
//
// For example, all of six values lie on the same side with a probability of 2/64. So their range is an interval of 96.9 %, and
// five values have no interval of 95 %.

import "math"

// maxErrorRate is the probability with which an interval may miss the true median.
const maxErrorRate = 0.05

// interval contains the true median, except with the probability errorRate.
type interval struct {
	span
	errorRate float64
}

// medianInterval returns the narrowest interval within maxErrorRate, and whether the values are enough for one.
// It takes their sorted ends, so the interval contains the one that the true values would give.
func medianInterval(lows, highs []float64) (found interval, ok bool) {
	n := len(lows)

	var errorRate float64
	for skipped := range n / 2 { // at each end
		errorRate += 2 * halfBinomial(n, skipped)
		if errorRate > maxErrorRate {
			break
		}
		found, ok = interval{span{lows[skipped], highs[n-1-skipped]}, errorRate}, true
	}

	return found, ok
}

// halfBinomial returns the probability of k heads in n tosses of a coin. It uses logarithms, because 2^n can overflow.
func halfBinomial(n, k int) float64 {
	logFactorial := func(n int) float64 {
		value, _ := math.Lgamma(float64(n + 1))
		return value
	}

	return math.Exp(logFactorial(n) - logFactorial(k) - logFactorial(n-k) - float64(n)*math.Ln2)
}
