package experiment

import (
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
	characterWidth = 6.5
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
		return scaledAxis(f.Name, f.Values, numbers)
	}
	if milliseconds, ok := parseAll(f.Values, parseMilliseconds); ok {
		return scaledAxis(f.Name+", in ms", f.Values, milliseconds)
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

func scaledAxis(label string, values []string, numbers []float64) axis {
	low, high := slices.Min(numbers), slices.Max(numbers)
	margin := (high - low) / 20

	a := axis{label: label, positions: map[string]float64{}, low: low - margin, high: high + margin}
	a.ticks = plot.RoundTicks(a.low, a.high)
	for i, value := range values {
		a.positions[value] = numbers[i]
	}
	return a
}

// categoryAxis numbers the values if one of them is too long for its place.
func categoryAxis(f Factor) axis {
	count := len(f.Values)
	isTooLong := func(value string) bool {
		return characterWidth*float64(utf8.RuneCountInString(value)) > plotWidth/float64(count)
	}
	isNumbered := slices.ContainsFunc(f.Values, isTooLong)

	a := axis{label: f.Name, positions: map[string]float64{}, low: -0.5, high: float64(count) - 0.5}
	for i, value := range f.Values {
		a.positions[value] = float64(i)

		label := value
		if isNumbered {
			label = fmt.Sprint("#", i+1)
			a.keys = append(a.keys, label+": "+value)
		}
		if i%(1+(count-1)/maxShortLabels) == 0 {
			a.ticks = append(a.ticks, plot.Tick{Value: float64(i), Label: label})
		}
	}
	return a
}
