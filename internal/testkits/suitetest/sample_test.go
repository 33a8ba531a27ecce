package suitetest_test

import (
	"flag"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestSampleHasAllCasesWhereLongTestsRun(t *testing.T) {
	selection := flag.Lookup("test.run").Value
	defer selection.Set(selection.String())

	cases := []int{0, 1, 2, 3, 4, 5}
	for name, tt := range map[string]struct {
		run, full    string
		stride, want int
	}{
		"the first tier":            {stride: 3, want: 2},
		"fewer cases than a stride": {stride: 100, want: 1},
		"the merge check":           {run: ".", stride: 3, want: len(cases)},
		"the second tier":           {full: "1", stride: 3, want: len(cases)},
	} {
		t.Setenv(suitetest.FullVariable, tt.full)
		if err := selection.Set(tt.run); err != nil {
			t.Fatal(err)
		}

		if got := suitetest.Sample(t, cases, tt.stride); len(slices.Compact(slices.Clone(got))) != tt.want {
			t.Errorf("%s: got %v, want %d different cases", name, got, tt.want)
		}
	}
}
