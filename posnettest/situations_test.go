package posnettest_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/runnertest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestSituations(t *testing.T) {
	suitetest.FullOnly(t, "a network for each situation and sample")
	suitetest.DependOnSources(t, "posnettest")
	t.Parallel()

	suites := filepath.Join(t.TempDir(), "situations.test")
	programtest.Program{Path: "go"}.MustRun(t, "test", "-c", "-vet=off", "-o", suites, "./testdata/situations")

	const ownClient = "each test has a client of its own, which an application does not share"

	runnertest.Runner{
		Run:    func(t *testing.T, p runnertest.Play) runnertest.Result { return play(t, suites, p) },
		Except: map[string]string{"application": ownClient, "lazy_application": ownClient},
	}.Test(t)
}

func play(t *testing.T, suites string, p runnertest.Play) runnertest.Result {
	slots := 2
	if p.Name == "late_turn" {
		slots = 1
	}

	program := programtest.Program{Path: suites, Dir: t.TempDir(), Env: []string{"SAMPLE=" + p.Sample, "SITUATION=" + p.Name}}
	args := []string{
		"-test.v", "-test.timeout=150s", "-test.run=^Test(Check|_" + p.Name + ")",
		fmt.Sprint("-test.shuffle=", int64(p.Order)), fmt.Sprint("-test.parallel=", slots),
	}
	if p.IsOnOneCore {
		args = append(args, "-test.cpu=1")
	}
	if p.IsAttached {
		program.Path = "posnet"
		twice := []string{"--", "sh", "-c", `"$@" && "$@"`, "sh", suites}
		args = slices.Concat([]string{"up", "--sample", p.Sample}, freePorts, twice, args)
	}
	if p.HasTwoProcesses {
		program.Path = "posnet"
		args = slices.Concat([]string{"up", "--sample", p.Sample}, freePorts, []string{"--"}, runnertest.InTwoProcesses(suites), args)
	}

	out, err := program.CombinedOutput(t.Context(), args...)
	if err != nil && (p.Failures == 0 || strings.Contains(out, "panic:")) {
		t.Errorf("the suite has failed: %v", err)
	}
	return parseResult(out)
}

var resultLine = regexp.MustCompile(`(?m)^( *)--- (PASS|FAIL): (\S+)`)

// parseResult reads the output of -test.v, in which the results of subtests follow that of their parent, further indented.
func parseResult(out string) runnertest.Result {
	r := runnertest.Result{Output: out}

	lines := resultLine.FindAllStringSubmatch(out, -1)
	for i, line := range lines {
		indent, verdict, name := line[1], line[2], line[3]

		switch hasSubtests := i+1 < len(lines) && len(lines[i+1][1]) > len(indent); {
		case hasSubtests:
		case verdict == "PASS":
			r.Passed = append(r.Passed, name)
		default:
			r.Failed = append(r.Failed, name)
		}
	}
	return r
}
