package testreport

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/posnet/posnet/api/v1alpha1"
)

// stepTable has a row for each of some steps.
type stepTable struct {
	Title  string
	Header []any
	Rows   [][]any // each begins with the name of the step
}

// newMeasureTable has a column for each entry of spec.measures, and a row for each of the user's steps that has begun.
// It has no rows if the test has no measures.
func newMeasureTable(t *v1alpha1.PosTest) stepTable {
	names := slices.Sorted(maps.Keys(t.Spec.Measures))
	if len(names) == 0 {
		return stepTable{}
	}

	m := stepTable{Title: "Measures"}
	for _, name := range names {
		m.Header = append(m.Header, name)
	}

	for _, s := range ownSteps(t) {
		row := []any{s.Name}
		for _, name := range names {
			row = append(row, formatMeasure(s.Measures[name]))
		}
		m.Rows = append(m.Rows, row)
	}
	return m
}

// ownSteps returns the steps that have begun, without the final check.
func ownSteps(t *v1alpha1.PosTest) []v1alpha1.TestStepStatus {
	count := max(1, len(t.Spec.Steps)) // a test without steps gets one

	return t.Status.Steps[:min(count, len(t.Status.Steps))]
}

func (m stepTable) lines() []string { return table(append([]any{"STEP"}, m.Header...), m.Rows) }

// formatMeasure keeps all digits of an integer, and rounds any other number to six.
func formatMeasure(text string) string {
	if _, err := strconv.ParseInt(text, 10, 64); err == nil {
		return text
	}
	if number, err := strconv.ParseFloat(text, 64); err == nil {
		return fmt.Sprintf("%.6g", number)
	}
	return "-"
}
