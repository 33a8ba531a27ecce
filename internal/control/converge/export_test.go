package converge

// NewChanges orders all stake changes that a network needs.
func NewChanges(s Stakes) Changes { return s.order(s.chain().Changes(s.Desired)) }

// NewForecast returns the forecast of one set, whose ranges are to last.
func NewForecast(set []StakeRange) Forecast {
	f := Forecast{sets: [][]StakeRange{set}, settled: set}
	for i := range set {
		f.critical = append(f.critical, isCritical(set, i))
	}

	return f
}

// Budget returns the budget that keeps the quorum with all stakes of the forecast.
func (f Forecast) Budget() Budget {
	return f.budget(func(i int) bool { return !f.hasStake(i) }, len(f.critical))
}
