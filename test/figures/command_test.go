package figures

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/test"
	"github.com/posnet/posnet/internal/cli/usage"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // keeps the tests from the networks of this host
)

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// simulate runs posnet test with the seed of the study, but without its latency. It returns the standard output.
func (s study) simulate(t *testing.T, args ...string) (string, error) {
	t.Helper()

	path := filepath.Join(t.TempDir(), "study.yaml")
	must(t, os.WriteFile(path, []byte(s.manifest(t)), 0o600))

	var out, errs strings.Builder
	root := usage.NewGroup("posnet", "")
	root.AddCommand(test.New())
	root.SetOut(&out)
	root.SetErr(&errs)
	root.SetArgs(append([]string{"test", "-f", path, "--simulate", fmt.Sprint("--seed=", s.seed)}, args...))
	usage.Prepare(root)

	if err := root.ExecuteContext(t.Context()); err != nil {
		return out.String(), fmt.Errorf("posnet test %q: %w\n%s%s%s", args, err, s.manifest(t), &errs, &out)
	}
	return out.String(), nil
}

// text returns the tables of a run that has passed.
func (s study) text(t *testing.T, args ...string) string {
	t.Helper()

	text, err := s.simulate(t, append(args, fmt.Sprint("--latency=", s.latency))...)
	must(t, err)

	return text
}

// result is the step "measure" of one run, from JSON and from CSV.
type result struct {
	experiment.Row
	cells map[string]string // by column
}

// results returns those of each combination and seed.
func (s study) results(t *testing.T, args ...string) (results []result) {
	t.Helper()

	path := filepath.Join(t.TempDir(), "rows.csv")
	var report struct {
		Status struct{ Results []experiment.Row }
	}
	must(t, json.Unmarshal([]byte(s.text(t, append(args, "-o", "json", "--csv", path)...)), &report))

	content, err := os.ReadFile(path)
	must(t, err)
	lines, err := csv.NewReader(strings.NewReader(string(content))).ReadAll()
	must(t, err)
	if len(lines) != 1+len(report.Status.Results) {
		t.Fatalf("JSON has %d rows, and CSV has:\n%s", len(report.Status.Results), content)
	}

	for i, row := range report.Status.Results {
		r := result{row, map[string]string{}}
		for column, name := range lines[0] {
			r.cells[name] = lines[1+i][column]
		}
		if row.Step == "measure" {
			results = append(results, r)
		}
	}
	return results
}

// result returns that of a single run.
func (s study) result(t *testing.T) result {
	t.Helper()

	results := s.results(t, "--seeds=1") // --csv requires it
	if len(results) != 1 {
		t.Fatalf("got %d results for one run", len(results))
	}
	return results[0]
}

// check requires that a figure from JSON is from low to high, and that a column of the CSV has the same value.
func (r result) check(t *testing.T, column string, got, low, high float64) {
	t.Helper()

	if got < low || got > high {
		t.Errorf("%s is %v, want %.4g to %.4g", column, got, low, high)
	}
	if cell, err := strconv.ParseFloat(r.cells[column], 64); err != nil || cell != got {
		t.Errorf("%s is %v in JSON, and %q in CSV", column, got, r.cells[column])
	}
}
