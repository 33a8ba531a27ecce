package python_test

import (
	"encoding/xml"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/runnertest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// testSituations plays the table of shared networks in pytest, with its plugins for timeouts, workers and random orders.
func (in installation) testSituations(t *testing.T) {
	suitetest.FullOnly(t, "installs plugins of pytest, and starts a network for each situation")
	t.Parallel()
	in.fetchLibraries(t, "newest")

	const ofJavaScript = "the helper tells code apart by its thread, not by the promises that it has awaited"

	runnertest.Runner{
		Run: in.play,
		Except: map[string]string{
			"late_turn":        "a process of pytest runs one test at a time, so none waits for its turn",
			"application":      ofJavaScript,
			"lazy_application": ofJavaScript,
		},
	}.Test(t)
}

func (in installation) play(t *testing.T, p runnertest.Play) runnertest.Result {
	dir := t.TempDir()
	report := filepath.Join(dir, "report.xml")
	env := append(in.environment(), "PYTHON_LIBRARIES=newest", "SAMPLE="+p.Sample)

	command := []string{
		"bash", filepath.Join(in.root, "hack/python.sh"), "python3", "-m", "pytest", "-v", "-p", "no:cacheprovider",
		"--junitxml", report, fmt.Sprintf("--randomly-seed=%d", p.Order%math.MaxUint32), // the limit of numpy's seeds
		filepath.Join(in.root, "test/python/testdata/situations", p.Name+".py"),
	}
	if p.IsOnOneCore {
		env = append(env, "ONE_CORE=1")
		command = append(command, "-n", "2")
	}

	runs := 1
	if p.IsAttached {
		runs = 2
	}
	if p.HasTwoProcesses {
		command = runnertest.InTwoProcesses(command...)
	}
	if p.IsAttached || p.HasTwoProcesses {
		env = append(env, "ATTACH=1")
		up := []string{in.program, "up", "--sample", p.Sample, "--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0", "--"}
		command = slices.Concat(up, command)
	}

	var result runnertest.Result
	for range runs {
		check(t, os.RemoveAll(report))

		// The exit code is no result, because some tests must fail.
		out, _ := programtest.Program{Path: command[0], Dir: dir, Env: env}.CombinedOutput(t.Context(), command[1:]...)
		result.Output += out
		addReport(t, &result, report)
	}
	return result
}

// addReport adds the tests of a report in the format of JUnit. pytest calls the failure of a fixture an error.
func addReport(t *testing.T, result *runnertest.Result, path string) {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v:\n%s", err, result.Output)
	}

	var report struct {
		Tests []struct {
			Name    string    `xml:"name,attr"`
			Failure *struct{} `xml:"failure"`
			Error   *struct{} `xml:"error"`
			Skipped *struct{} `xml:"skipped"`
		} `xml:"testsuite>testcase"`
	}
	check(t, xml.Unmarshal(text, &report))

	for _, test := range report.Tests {
		switch {
		case test.Failure != nil || test.Error != nil:
			result.Failed = append(result.Failed, test.Name)
		case test.Skipped == nil:
			result.Passed = append(result.Passed, test.Name)
		}
	}
}
