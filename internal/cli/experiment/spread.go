package experiment

import "slices"

// spread summarizes a measure over the runs. Its center is the median, and a lower bound if one sample is. A share
// is that of all runs together instead, so that the shares add up, and each block counts the same.
type spread struct {
	center, low, high float64
	isLowerBound      bool
	count             int // of the runs that have a value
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

	s.count = len(values)
	if s.count == 0 {
		return spread{}, false
	}

	slices.Sort(values)
	s.low = values[0]
	s.high = values[s.count-1]
	s.center = median(values)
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

// median requires sorted values, and at least one.
func median(sorted []float64) float64 { return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2 }
