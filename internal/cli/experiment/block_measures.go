package experiment

import "slices"

// A step without blocks has none of these measures, so a table counts the runs that have them.
var (
	blockTime = measure{header: "BLOCK TIME MS", title: "Mean block time, in ms", isOptional: true, of: blockTimeOf}

	finalityP50 = measure{
		header: "FINALITY P50 MS", title: "Median finality, in ms", isOptional: true,
		of: ofFinality(func(f *Finality) float64 { return f.P50Seconds }),
	}

	finalityP99 = measure{
		header: "FINALITY P99 MS", title: "99th percentile of the finality, in ms", isOptional: true,
		of: ofFinality(func(f *Finality) float64 { return f.P99Seconds }),
	}
)

// blockMeasures returns those that have a value in some row.
func blockMeasures(rows []Row) (all []measure) {
	if slices.ContainsFunc(rows, func(r Row) bool { return r.BlockTimeSeconds != nil }) {
		all = append(all, blockTime)
	}
	if slices.ContainsFunc(rows, func(r Row) bool { return r.Finality != nil }) {
		all = append(all, finalityP50, finalityP99)
	}

	return all
}

// blockTimeOf has the resolution of one block more or less, because the end of a step can cut a pause short.
func blockTimeOf(_ *Combination, r Row) (sample, bool) {
	if r.BlockTimeSeconds == nil {
		return sample{}, false
	}

	milliseconds := 1000 * *r.BlockTimeSeconds
	return sample{value: milliseconds, resolution: milliseconds / float64(r.Blocks)}, true
}

func ofFinality(seconds func(*Finality) float64) func(*Combination, Row) (sample, bool) {
	return func(_ *Combination, r Row) (sample, bool) {
		if r.Finality == nil {
			return sample{}, false
		}
		return latency(seconds(r.Finality), false)
	}
}
