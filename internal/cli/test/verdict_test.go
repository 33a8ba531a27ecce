package test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
)

const (
	passed  = v1alpha1.VerdictPassed
	failed  = v1alpha1.VerdictFailed
	aborted = v1alpha1.VerdictError
)

func runWith(verdict v1alpha1.Verdict) *testreport.Run {
	r := &testreport.Run{Test: &v1alpha1.PosTest{}}
	r.Test.Name = "check"
	r.Test.Status.Verdict = verdict
	return r
}

func TestExitCode(t *testing.T) {
	for name, tt := range map[string]struct {
		verdicts []v1alpha1.Verdict
		err      error
		want     int
	}{
		"all have passed":            {[]v1alpha1.Verdict{passed, passed}, nil, 0},
		"one has failed":             {[]v1alpha1.Verdict{passed, failed}, nil, usage.ExitFailed},
		"one could not run":          {[]v1alpha1.Verdict{passed, aborted}, nil, usage.ExitUnknown},
		"one has no verdict":         {[]v1alpha1.Verdict{passed, ""}, nil, usage.ExitUnknown},
		"a failure and an error":     {[]v1alpha1.Verdict{aborted, failed}, nil, usage.ExitFailed},
		"an error after the verdict": {[]v1alpha1.Verdict{passed}, errors.New("disk full"), usage.ExitUnknown},
		"invalid flags":              {nil, usage.Errorf("invalid"), usage.ExitUsage},
	} {
		cmd := &cobra.Command{}
		cmd.SetContext(t.Context())

		err := new(Flags).Run(cmd, func(*cobra.Command) (runs []*testreport.Run, _ error) {
			for _, verdict := range tt.verdicts {
				runs = append(runs, runWith(verdict))
			}
			return runs, tt.err
		})

		if (err == nil) != (tt.want == 0) || (err != nil && usage.ExitCode(err) != tt.want) {
			t.Errorf("%s: got %v, want exit code %d", name, err, tt.want)
		}
	}
}

func TestLogsAreKept(t *testing.T) {
	for name, tt := range map[string]struct {
		hasDir  bool
		verdict v1alpha1.Verdict
		err     error
		isKept  bool
	}{
		"passed":                 {false, passed, nil, false},
		"passed, with --dir":     {true, passed, nil, true},
		"failed":                 {false, failed, nil, true},
		"could not run":          {false, aborted, nil, true},
		"an error after passing": {false, passed, errors.New("disk full"), true},
	} {
		t.Setenv("TMPDIR", t.TempDir())
		dirs := newTestDirs("")
		if tt.hasDir {
			dirs = newTestDirs(t.TempDir())
		}

		var log string
		err := dirs.runIn(runWith(tt.verdict), func(dir string) error {
			log = filepath.Join(dir, "log")
			return errors.Join(tt.err, os.WriteFile(log, nil, 0o600))
		})

		if _, statErr := os.Stat(log); !errors.Is(err, tt.err) || (statErr == nil) != tt.isKept {
			t.Errorf("%s: got %v, and for the log %v", name, err, statErr)
		}
	}
}

// A test resets its network, so a shared directory would lose the chain of the earlier one.
func TestTestsOfOneNameHaveOwnDirs(t *testing.T) {
	parent := newTestDirs(t.TempDir())

	dirs := map[string]bool{}
	for range 3 {
		parent.runIn(runWith(failed), func(dir string) error { dirs[dir] = true; return nil })
	}
	if len(dirs) != 3 {
		t.Errorf("got %v", dirs)
	}
}

func TestWorstRunDoesNotDependOnTheOrder(t *testing.T) {
	bestFirst := []v1alpha1.Verdict{v1alpha1.VerdictPassed, v1alpha1.VerdictError, v1alpha1.VerdictFailed}

	for i, a := range bestFirst {
		for k, b := range bestFirst {
			if isWorse(a, 1, b, 2) != (i >= k) || isWorse(a, 2, b, 1) != (i > k) {
				t.Errorf("%s and %s have the wrong order", a, b)
			}
		}
	}
}

func TestReportsListTheTestsIfTheCSVCannotBeWritten(t *testing.T) {
	writeStudy(t, "", oneStep)

	cmd := New()
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	cmd.SetArgs(strings.Fields("-f study.yaml --simulate --seeds 2 --csv study.yaml/rows.csv --junit junit.xml"))
	err := cmd.ExecuteContext(t.Context())

	report, _ := os.ReadFile("junit.xml")
	if usage.ExitCode(err) != usage.ExitUnknown || strings.Count(err.Error(), "\n") > 0 || !strings.Contains(string(report), `name="a"`) {
		t.Errorf("got %v, and the report\n%s", err, report)
	}
}
