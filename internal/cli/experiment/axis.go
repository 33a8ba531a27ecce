package experiment

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/basics/plot"
	"github.com/posnet/posnet/internal/manifest"
)

const (
	// characterWidth is that of a tick's label, in pixels.
	characterWidth = 6.0
	// labelGap is the least space between two labels, in pixels.
	labelGap = 7.0
	// maxShortLabels is the number of short labels that fit below a chart.
	maxShortLabels = 12
)

// axis places the values of a factor from left to right.
type axis struct {
	label     string
	positions map[string]float64 // by value
	low, high float64
	ticks     []plot.Tick
	keys      []string // explain the labels that stand for long values
}

// newAxis draws numbers and durations to scale, and other values at equal distances.
func newAxis(f Factor) axis {
	if numbers, ok := parseAll(f.Values, parseNumber); ok {
		return scaledAxis(f, numbers, "")
	}
	if milliseconds, ok := parseAll(f.Values, parseMilliseconds); ok {
		return scaledAxis(f, milliseconds, ", in ms")
	}

	return categoryAxis(f)
}

func parseNumber(text string) (float64, bool) {
	n, isInteger := manifest.ParseInteger(text)
	return float64(n), isInteger
}

func parseMilliseconds(text string) (float64, bool) {
	d, err := time.ParseDuration(text)
	return 1000 * d.Seconds(), err == nil
}

// parseAll returns false unless the values are numbers that span a range.
func parseAll(values []string, parse func(string) (float64, bool)) (numbers []float64, ok bool) {
	for _, value := range values {
		number, isNumber := parse(value)
		if !isNumber {
			return nil, false
		}
		numbers = append(numbers, number)
	}

	// The ticks of a narrower range would have equal labels.
	const minRelativeRange = 1e-4
	low, high := slices.Min(numbers), slices.Max(numbers)
	return numbers, high-low > minRelativeRange*math.Abs(high)
}

// scaledAxis has round numbers, in a unit, if the values themselves do not fit.
func scaledAxis(f Factor, numbers []float64, unit string) axis {
	low, high := slices.Min(numbers), slices.Max(numbers)
	margin := (high - low) / 20

	a := axisOfValues(f, numbers, low-margin, high+margin)
	if !a.labelsFit() {
		a.label += unit
		a.ticks = plot.RoundTicks(a.low, a.high)
	}
	return a
}

// categoryAxis numbers the values if they do not fit.
func categoryAxis(f Factor) axis {
	count := len(f.Values)
	var places []float64
	for i := range count {
		places = append(places, float64(i))
	}

	a := axisOfValues(f, places, -0.5, float64(count)-0.5)
	if a.labelsFit() {
		return a
	}

	a.ticks = nil
	for i, value := range f.Values {
		label := fmt.Sprint("#", i+1)
		a.keys = append(a.keys, label+": "+value)
		if i%(1+(count-1)/maxShortLabels) == 0 {
			a.ticks = append(a.ticks, plot.Tick{Value: float64(i), Label: label})
		}
	}
	return a
}

// axisOfValues has a tick for each value, as the user wrote it.
func axisOfValues(f Factor, positions []float64, low, high float64) axis {
	a := axis{label: f.Name, positions: map[string]float64{}, low: low, high: high}
	for i, value := range f.Values {
		a.positions[value] = positions[i]
		a.ticks = append(a.ticks, plot.Tick{Value: positions[i], Label: value})
	}

	slices.SortFunc(a.ticks, func(a, b plot.Tick) int { return cmp.Compare(a.Value, b.Value) })
	return a
}

// labelsFit reports whether each label stays clear of its neighbors, and within the picture.
func (a axis) labelsFit() bool {
	var free float64 // the first pixel that a label may use
	for _, tick := range a.ticks {
		center := plotLeft + plotWidth*(tick.Value-a.low)/(a.high-a.low)
		halfWidth := characterWidth * float64(utf8.RuneCountInString(tick.Label)) / 2
		if center-halfWidth < free || center+halfWidth > pictureWidth {
			return false
		}
		free = center + halfWidth + labelGap
	}

	return true
}
