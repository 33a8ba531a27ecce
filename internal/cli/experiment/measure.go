package experiment

import (
	"slices"
	"strconv"
)

// sample is the value of a measure in one row.
type sample struct {
	value        float64
	isLowerBound bool
	total        float64 // of which a share is a percentage
}

// measure is a number that tables and charts compare.
type measure struct {
	header, title string
	decimals      int
	isShare       bool
	of            func(*Combination, Row) (sample, bool)
}

func (m measure) format(value float64) string { return strconv.FormatFloat(value, 'f', m.decimals, 64) }

// hasRange reports whether the runs differ in the digits that are shown.
func (m measure) hasRange(s spread) bool { return m.format(s.low) != m.format(s.high) }

var blocks = measure{header: "BLOCKS", title: "Blocks", of: func(_ *Combination, r Row) (sample, bool) {
	return sample{value: float64(r.Blocks)}, r.isMeasured
}}

var seconds = measure{header: "SECONDS", title: "Length of the step, in s", decimals: 1, of: func(_ *Combination, r Row) (sample, bool) {
	return sample{value: r.Seconds}, r.isMeasured
}}

var loadMeasures = []measure{
	loadMeasure("COMMITTED", "Committed transfers", func(l *Load) (sample, bool) {
		return sample{value: float64(l.Committed)}, true
	}),
	loadMeasure("WAITING", "Waiting transfers", func(l *Load) (sample, bool) {
		return sample{value: float64(l.Waiting)}, true
	}),
	loadMeasure("P50 MS", "Median latency, in ms", func(l *Load) (sample, bool) {
		return sample{value: 1000 * l.P50Seconds, isLowerBound: l.P50IsLowerBound}, l.P50Seconds > 0
	}),
	loadMeasure("P99 MS", "99th percentile of the latency, in ms", func(l *Load) (sample, bool) {
		return sample{value: 1000 * l.P99Seconds, isLowerBound: l.P99IsLowerBound}, l.P99Seconds > 0
	}),
}

func loadMeasure(header, title string, of func(*Load) (sample, bool)) measure {
	return measure{header: header, title: title, of: func(_ *Combination, r Row) (sample, bool) {
		if r.Load == nil {
			return sample{}, false
		}
		return of(r.Load)
	}}
}

// measures has the length of the steps if that varies, because counts then cover different times. It has the measures of
// the load if there is one.
func (e *Experiment) measures() []measure {
	var hasLoad, lengthVaries bool
	lengths := map[int]float64{} // by step

	for _, c := range e.Combinations {
		for _, run := range c.Runs {
			for step, row := range run.Rows {
				hasLoad = hasLoad || row.Load != nil
				if row.isMeasured && !row.isFinal {
					other, isKnown := lengths[step]
					lengthVaries = lengthVaries || (isKnown && other != row.Seconds)
					lengths[step] = row.Seconds
				}
			}
		}
	}

	all := []measure{blocks}
	if lengthVaries {
		all = []measure{seconds, blocks}
	}
	if hasLoad {
		all = append(all, loadMeasures...)
	}
	return all
}

// spread summarizes a measure over the seeds. Its center is the median, and a lower bound if one sample is. A share
// is that of all seeds together instead, so that the shares add up, and each block counts the same.
type spread struct {
	center, low, high float64
	isLowerBound      bool
}

// spreadOf returns false if no run has measured the step.
func (c *Combination) spreadOf(m measure, step int) (s spread, ok bool) {
	var values []float64
	var weightedSum, total float64
	for _, row := range c.rowsOf(step) {
		if one, ok := m.of(c, row); ok {
			values = append(values, one.value)
			weightedSum += one.value * one.total
			total += one.total
			s.isLowerBound = s.isLowerBound || one.isLowerBound
		}
	}

	count := len(values)
	if count == 0 {
		return spread{}, false
	}

	slices.Sort(values)
	s.low = values[0]
	s.high = values[count-1]
	s.center = (values[(count-1)/2] + values[count/2]) / 2
	if m.isShare {
		s.center = weightedSum / total
	}
	return s, true
}

// rowsOf returns the rows of the runs that have reached a step.
func (c *Combination) rowsOf(step int) (rows []Row) {
	for _, run := range c.Runs {
		if step < len(run.Rows) {
			rows = append(rows, run.Rows[step])
		}
	}

	return rows
}

// steps returns the rows of the run that has come furthest.
func (c *Combination) steps() (longest []Row) {
	for _, run := range c.Runs {
		if len(run.Rows) > len(longest) {
			longest = run.Rows
		}
	}

	return longest
}
