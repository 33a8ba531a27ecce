package experiment

import (
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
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

// stakeShare is the percentage of the stake that an entry of spec.validators has, with its replicas.
func stakeShare(entry string) measure {
	return measure{decimals: 1, isShare: true, of: func(c *Combination, r Row) (sample, bool) { return c.share(entry, r.Stake) }}
}

// winShare is the percentage of the blocks that it has won.
func winShare(entry string) measure {
	return measure{
		title: fmt.Sprintf("Blocks won by %s, in %%", entry), decimals: 1, isShare: true,
		of: func(c *Combination, r Row) (sample, bool) { return c.share(entry, r.Won) },
	}
}

func (c *Combination) share(entry string, counts map[string]int64) (sample, bool) {
	i := slices.IndexFunc(c.Validators, func(v v1alpha1.Validator) bool { return v.Name == entry })
	if i < 0 {
		return sample{}, false
	}

	var own, total float64
	for _, name := range topology.ValidatorNames(&v1alpha1.PosNetworkSpec{Validators: c.Validators[i : i+1]}) {
		own += float64(counts[name])
	}
	for _, count := range counts {
		total += float64(count)
	}

	return sample{value: 100 * own / total, total: total}, total > 0
}

// rivals returns the entries of spec.validators if the stakes vary, whether by a setting, an edit or rewards. A single
// entry wins all blocks, so it has no rival.
func (e *Experiment) rivals() []string {
	var names []string
	var first map[string]int64
	varies := false

	for _, c := range e.Combinations {
		for _, v := range c.Validators {
			if !slices.Contains(names, v.Name) {
				names = append(names, v.Name)
			}
		}

		for _, row := range c.steps() {
			if first == nil {
				first = row.Stake
			}
			varies = varies || (!row.isFinal && !maps.Equal(row.Stake, first))
		}
	}

	if !varies || len(names) == 1 {
		return nil
	}
	return names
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
