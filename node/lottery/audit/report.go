package audit

import (
	"bytes"
	"slices"

	"gonum.org/v1/gonum/mathext"
)

const (
	// Significance is the probability that a fair lottery is ever reported as unfair, over the
	// whole life of the chain and for any number of checks.
	Significance = 0.001
	// Confidence is the level of confidence intervals.
	Confidence = 0.99
)

// TestResult is the outcome of one statistical test.
type TestResult struct {
	Statistic        float64
	DegreesOfFreedom int // only of the chi-square test; 0 if there are too few draws for it
	// PValue is the probability of a statistic at least as extreme for a fair lottery, or 1 without
	// data. It is valid for a single check: among thousands, some are below 0.001 by chance.
	PValue float64
}

// ParticipantStats contains the draws of one participant.
type ParticipantStats struct {
	ID       [32]byte
	Heights  uint64  // heights in which it took part
	Expected float64 // expected draws: the sum of weight / total
	Observed uint64  // heights at which round 0 drew it
	// Low and High are the Clopper-Pearson interval for the expected draws, given Observed. It is
	// exact for a constant share and otherwise slightly too wide (W. Hoeffding, 1956). Expected is
	// outside of it for about one in a hundred participants of a fair lottery.
	Low, High float64
	Won       uint64 // committed blocks that it won
	Missed    uint64 // heights at which it was drawn but another participant's block was committed
}

// Report is the result of an audit.
type Report struct {
	Draws uint64 // number of heights
	// Fit compares the draws of all participants with their stakes.
	Fit TestResult
	// Uniformity is the Kolmogorov-Smirnov test of the draw positions, and Serial tests the
	// correlation of consecutive positions. Both are valid for changing stakes.
	Uniformity, Serial TestResult
	// Participants are the validators, sorted by ID.
	Participants []ParticipantStats
	// Others counts all guests, and validators after the first thousand, together. Its ID is zero.
	Others ParticipantStats
	// LifetimePValue bounds the probability that a fair lottery would ever have looked as unfair as
	// now. It includes the shares of participants, uniformity and serial dependence. It is valid
	// from the first draw and for any number of checks. For a fair lottery it is usually 1.
	LifetimePValue float64
	// Fair is LifetimePValue >= Significance.
	Fair bool
	// Guests are those since the draw last had no guests, at most 200, in the order of their entry.
	Guests []GuestStats
	// GuestsFrom is the first height that Guests counts. It is 0 until a guest has entered.
	GuestsFrom uint64
	// GuestsOmittedUntil is the last height with a guest that has since been deleted from Guests. It is 0 if none was.
	GuestsOmittedUntil uint64
}

// Report evaluates the draws so far. It takes about a millisecond for a hundred validators.
func (a *Audit) Report() Report {
	r := Report{
		Draws:          a.draws,
		Fit:            a.goodnessOfFit(),
		Uniformity:     a.positions.uniformity(),
		Serial:         a.positions.serialCorrelation(),
		Others:         a.rows[pooledRow].stats(),
		Guests:         slices.Clone(a.guests.rows),
		LifetimePValue: min(1, 1/a.martingale.capital(a.rows)),

		GuestsFrom:         a.guests.firstHeight,
		GuestsOmittedUntil: a.guests.omittedUntil,
	}
	for i := range a.rows[1:] {
		r.Participants = append(r.Participants, a.rows[i+1].stats())
	}
	slices.SortFunc(r.Participants, func(x, y ParticipantStats) int { return bytes.Compare(x.ID[:], y.ID[:]) })
	r.Fair = r.LifetimePValue >= Significance
	return r
}

// Counts returns Report.Participants by ID, without Low and High. Unlike Report, it computes no statistics.
func (a *Audit) Counts() map[[32]byte]ParticipantStats {
	counts := make(map[[32]byte]ParticipantStats, len(a.rows))
	for i := range a.rows[1:] {
		stats := a.rows[i+1].ParticipantStats
		counts[stats.ID] = stats
	}
	return counts
}

func (r *row) stats() ParticipantStats {
	t := r.ParticipantStats
	t.Low, t.High = clopperPearson(t.Observed, t.Heights, Confidence)
	return t
}

// clopperPearson returns the exact confidence interval for the expected number of successes, given
// the observed one.
func clopperPearson(observed, trials uint64, confidence float64) (low, high float64) {
	k, n, tail := float64(observed), float64(trials), (1-confidence)/2
	high = n
	if observed > 0 {
		low = n * mathext.InvRegIncBeta(k, n-k+1, tail)
	}
	if observed < trials {
		high = n * mathext.InvRegIncBeta(k+1, n-k, 1-tail)
	}
	return low, high
}
