package javascript_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/runnertest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const reportFile = "report.json"

func TestSituations(t *testing.T) {
	suitetest.FullOnly(t, "three test runners with dozens of networks")

	const cannotTakeTurns = "without a test's context, concurrent tests cannot take turns"
	endsPayments := map[string]string{"application": "use ends each payment that overlaps the end of a test"}

	for name, r := range map[string]runnertest.Runner{
		"node": {
			Run: play(nodeTest.command("--test-reporter-destination=stdout",
				"--test-reporter=./reporter.mjs", "--test-reporter-destination="+reportFile, "node.test.cjs")),
			Except: endsPayments,
		},
		"vitest": {
			Run:    play(vitest.command("--reporter=default", "--reporter=json", "--outputFile="+reportFile, "vitest.test.js")),
			Except: endsPayments,
		},
		"jest": {
			Run: play(jest.command("--json", "--outputFile="+reportFile, "jest.test.cjs")),
			Except: map[string]string{
				"skip":        "a test of Jest cannot skip itself",
				"late_turn":   cannotTakeTurns,
				"concurrency": cannotTakeTurns,
			},
		},
	} {
		t.Run(name, r.Test)
	}
}

// play returns a function that runs a suite of testdata/situations with the command of a runner.
func play(command []string) func(*testing.T, runnertest.Play) runnertest.Result {
	return func(t *testing.T, p runnertest.Play) runnertest.Result {
		dir := filepath.Join(newRunnerDirectory(t), "situations")
		write(t, dir, "package.json", `{"type":"module"}`)
		env := []string{"SITUATION=" + p.Name, "SAMPLE=" + p.Sample, fmt.Sprint("ORDER=", p.Order), "POSNET_URLS="}

		args := command
		if p.IsOnOneCore {
			core := regexp.MustCompile(`Cpus_allowed_list:\s*(\d+)`).FindStringSubmatch(read(t, "/proc/self/status"))[1]
			args = slices.Concat([]string{"taskset", "--cpu-list", core}, args)
		}
		if p.IsAttached {
			args = underUp(p.Sample, args...)
			mustRun(t, dir, env, args...)
		}
		if p.HasTwoProcesses {
			args = underUp(p.Sample, runnertest.InTwoProcesses(args...)...)
		}

		output, err := run(dir, env, args...)
		if err != nil && p.Failures == 0 { // also for a hook that belongs to no test
			t.Fatal(err)
		}
		return readReport(t, dir, output)
	}
}

func readReport(t *testing.T, dir, output string) runnertest.Result {
	t.Helper()

	var report struct {
		TestResults []struct {
			AssertionResults []struct{ Title, Status string }
		}
	}
	if err := json.Unmarshal([]byte(read(t, dir, reportFile)), &report); err != nil {
		t.Fatalf("the runner has not finished its report: %v\n%s", err, output)
	}

	result := runnertest.Result{Output: output}
	for _, file := range report.TestResults {
		for _, test := range file.AssertionResults {
			switch test.Status {
			case "passed":
				result.Passed = append(result.Passed, test.Title)
			case "failed":
				result.Failed = append(result.Failed, test.Title)
			}
		}
	}
	return result
}
