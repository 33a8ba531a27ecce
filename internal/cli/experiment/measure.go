package experiment

import (
	"strconv"

	"github.com/posnet/posnet/internal/nettest"
)

// sample is the value of a measure in one row.
type sample struct {
	value        float64
	isLowerBound bool
	total        float64 // of which a share is a percentage
	resolution   float64 // by which the value of an equal run can differ, because of how it is measured
}

// measure is a number that tables and charts compare.
type measure struct {
	header, title string
	decimals      int
	isShare       bool
	isCount       bool // it grows with the length of a step
	isOwn         bool // it is an entry of spec.measures
	isOptional    bool // a table counts the runs that have a value, unless all have one
	of            func(*Combination, Row) (sample, bool)
}

func (m measure) format(value float64) string {
	if m.isOwn {
		return formatSignificant(value)
	}
	return strconv.FormatFloat(value, 'f', m.decimals, 64)
}

// hasRange reports whether the runs differ in the digits that are shown.
func (m measure) hasRange(s spread) bool { return m.format(s.low) != m.format(s.high) }

// A step can end just before a block or just after it, so its counts resolve nothing finer than one block.
var (
	blocks = measure{header: "BLOCKS", title: "Blocks", isCount: true, of: func(_ *Combination, r Row) (sample, bool) {
		return sample{value: float64(r.Blocks), resolution: 1}, r.isMeasured
	}}

	failedRounds = measure{header: "FAILED ROUNDS", title: "Failed rounds", isCount: true, of: func(_ *Combination, r Row) (sample, bool) {
		return sample{value: float64(r.FailedRounds)}, r.isMeasured
	}}

	seconds = measure{header: "SECONDS", title: "Length of the step, in s", decimals: 1, of: func(_ *Combination, r Row) (sample, bool) {
		return sample{value: r.Seconds}, r.isMeasured
	}}

	perSecond = measure{header: "PER SECOND", title: "Committed transfers per second", decimals: 1, of: ofLoad(func(r Row) (sample, bool) {
		if !r.hasRate() {
			return sample{}, false
		}
		return sample{value: *r.Load.PerSecond, resolution: r.transfersPerBlock() / r.Seconds}, true
	})}

	waiting = measure{header: "WAITING", title: "Waiting transfers", isCount: true, of: ofLoad(func(r Row) (sample, bool) {
		return sample{value: float64(r.Load.Waiting), resolution: r.transfersPerBlock()}, true
	})}

	p50 = measure{header: "P50 MS", title: "Median latency, in ms", of: ofLoad(func(r Row) (sample, bool) {
		return latency(r.Load.P50Seconds, r.Load.P50IsLowerBound)
	})}

	p99 = measure{header: "P99 MS", title: "99th percentile of the latency, in ms", of: ofLoad(func(r Row) (sample, bool) {
		return latency(r.Load.P99Seconds, r.Load.P99IsLowerBound)
	})}
)

func latency(seconds float64, isLowerBound bool) (_ sample, isMeasured bool) {
	milliseconds := 1000 * seconds

	return sample{value: milliseconds, isLowerBound: isLowerBound, resolution: milliseconds * nettest.LatencyResolution}, seconds > 0
}

// ofLoad has no sample for a row without a load, or with one whose numbers describe its generator.
func ofLoad(of func(Row) (sample, bool)) func(*Combination, Row) (sample, bool) {
	return func(_ *Combination, r Row) (sample, bool) {
		if r.Load == nil || r.generatorFellBehind() {
			return sample{}, false
		}
		return of(r)
	}
}

// measures has the length of the steps if that varies, because counts then cover different times. It has the measures of
// the load if there is one.
func (e *Experiment) measures() []measure {
	var rows []Row
	var hasLoad, lengthVaries bool
	firstOfStep := map[int]Row{}

	for _, c := range e.Combinations {
		for _, run := range c.Runs {
			for step, row := range run.Rows {
				hasLoad = hasLoad || row.Load != nil
				if row.isFinal {
					continue
				}

				rows = append(rows, row)
				if first, isKnown := firstOfStep[step]; row.isMeasured && isKnown {
					lengthVaries = lengthVaries || first.Seconds != row.Seconds
				} else if row.isMeasured {
					firstOfStep[step] = row
				}
			}
		}
	}

	var all []measure
	if lengthVaries {
		all = append(all, seconds)
	}
	all = append(all, blocks, failedRounds)
	if hasLoad {
		all = append(all, perSecond, waiting, p50, p99)
	}
	for _, name := range measureNames(rows) {
		all = append(all, ownMeasure(name, rows))
	}
	return append(all, blockMeasures(rows)...)
}
