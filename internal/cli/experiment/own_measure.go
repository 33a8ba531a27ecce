package experiment

import (
	"maps"
	"math"
	"slices"
	"strconv"
)

// The scale of a user's measure is unknown, and can differ between steps and settings. So each number has its own decimals.

const (
	significantDigits = 3
	// maxDecimals is the most that a number has without an exponent, and that the ticks of a chart have.
	maxDecimals = 9
	// measurePrefix separates the names of spec.measures from posnet's own, in the output for programs.
	measurePrefix = "measures."
)

// ownMeasure returns an entry of spec.measures.
func ownMeasure(name string, rows []Row) measure {
	m := measure{header: name, title: name, isOwn: true, isOptional: true, of: func(_ *Combination, r Row) (sample, bool) {
		value, exists := r.Measures[name]
		return sample{value: value}, exists
	}}

	if slices.ContainsFunc(rows, func(r Row) bool { return !isInteger(r.Measures[name]) }) {
		m.decimals = maxDecimals
	}
	return m
}

func isInteger(value float64) bool { return value == math.Trunc(value) }

// formatSignificant keeps all digits before the decimal point, and adds those that are significant.
func formatSignificant(value float64) string {
	decimals := 0
	if !isInteger(value) {
		integerDigits := 1 + int(math.Floor(math.Log10(math.Abs(value))))
		decimals = max(0, significantDigits-integerDigits)
	}

	if decimals > maxDecimals || math.Abs(value) > math.MaxInt64 {
		return strconv.FormatFloat(value, 'g', significantDigits, 64)
	}
	return strconv.FormatFloat(value, 'f', decimals, 64)
}

// measureNames returns the names in spec.measures of all tests of some rows.
func measureNames(rows []Row) []string {
	names := map[string]bool{}
	for _, r := range rows {
		for _, name := range r.measureNames {
			names[name] = true
		}
	}

	return slices.Sorted(maps.Keys(names))
}
