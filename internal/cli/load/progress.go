package load

import "time"

// rateMeter measures the records per second between two reports. An average over the whole load would hide a halt.
type rateMeter struct {
	elapsed time.Duration
	records float64
}

// update takes the totals since the start of the load, and returns the rate since the last call.
func (m *rateMeter) update(elapsed time.Duration, records float64) float64 {
	last := *m
	*m = rateMeter{elapsed, records}

	if elapsed <= last.elapsed {
		return 0
	}
	return (records - last.records) / (elapsed - last.elapsed).Seconds()
}
