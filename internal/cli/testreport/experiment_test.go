package testreport

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestSplitTablesFitAndKeepEachCell(t *testing.T) {
	for _, seed := range suitetest.Seeds(t, 20, 200) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			whole := experiment.Table{Header: []string{"x", "STEP", "MEASURE"}, Notes: []string{"note"}, Legend: []string{"legend"}}
			line := experiment.Line{Cells: []string{"value", "step", "measure"}, Failure: &experiment.Failure{Text: "failure"}}
			for i := range 1 + random.IntN(15) {
				whole.Header = append(whole.Header, fmt.Sprintf("<%d>", i))
				line.Cells = append(line.Cells, fmt.Sprintf("[%d]", i)+strings.Repeat("é", random.IntN(25)))
			}
			whole.Lines = []experiment.Line{line}

			isTooWide := func(line string) bool { return len([]rune(line)) > maxTableWidth }
			parts := whole.Split(maxTableWidth)
			var lines []string
			for _, part := range parts {
				lines = append(lines, experimentLines(part)...)
			}

			text := strings.Join(lines, "\n")
			if slices.ContainsFunc(lines, isTooWide) || (len(parts) > 1) != slices.ContainsFunc(experimentLines(whole), isTooWide) {
				t.Errorf("got %d parts:\n%s", len(parts), text)
			}
			if strings.Count(text, "value  step  measure") != len(parts) {
				t.Errorf("a part does not name its line:\n%s", text)
			}
			for _, once := range slices.Concat(whole.Header[3:], line.Cells[3:], []string{"failure", "note", "legend"}) {
				if strings.Count(text, once) != 1 {
					t.Errorf("%s is not there once:\n%s", once, text)
				}
			}
		})
	}
}

func TestChartsWithoutADifferenceAreFolded(t *testing.T) {
	same, different := experiment.Chart{Title: "same"}, experiment.Chart{Title: "different", ShowsDifference: true}

	var v experimentView
	v.add(experiment.Panel{Title: "a", Constants: []string{"constant"}})
	v.add(experiment.Panel{Title: "b", Charts: []experiment.Chart{same, different}, Constants: []string{"constant"}})
	v.add(experiment.Panel{Title: "c", Charts: []experiment.Chart{different}})

	contents := func(panels []experiment.Panel) (texts []string) {
		for _, p := range panels {
			texts = append(append(texts, p.Title), p.Constants...)
			for _, c := range p.Charts {
				texts = append(texts, c.Title)
			}
		}
		return texts
	}
	if got, want := contents(v.Panels), []string{"b", "different", "c", "different"}; !slices.Equal(got, want) {
		t.Errorf("the page begins with %q, want %q", got, want)
	}
	if got, want := contents(v.FoldedPanels), []string{"a", "constant", "b", "constant", "same"}; !slices.Equal(got, want) {
		t.Errorf("the page folds %q, want %q", got, want)
	}
}
