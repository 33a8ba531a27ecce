package helpers

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// BenchmarkHelpersOnAwaits measures how much the JavaScript helper slows the promises of an application, which it follows.
// It reports the median ratio of processor time with and without an open network. The goal is at most 4.
//
//	values-ratio    a loop that awaits numbers
//	rows-ratio      a loop over an async generator
func BenchmarkHelpersOnAwaits(b *testing.B) {
	posnet, err := filepath.Abs(*posnetProgram)
	check(b, err)
	tools, err := filepath.Abs("../../hack/page/node_modules/.bin")
	check(b, err)
	dir := filepath.Join(filepath.Dir(installJavaScript(b)), "awaits")

	for _, runner := range []struct {
		name    string
		command []string
	}{
		{"node", []string{"node", "--test", "node.test.cjs"}},
		{"vitest", []string{filepath.Join(tools, "vitest"), "run", "--globals", "--testTimeout=600000", "vitest.test.mjs"}},
		{"jest", []string{filepath.Join(tools, "jest"), "--runInBand", "--no-cache", "--testTimeout=600000", "jest.test.cjs"}},
	} {
		b.Run(runner.name, func(b *testing.B) {
			ratios := samples{}
			for range *rounds {
				times := timeAwaits(b, dir, posnet, runner.command)
				for loop, without := range times.Without {
					ratios.add(loop+"-ratio", times.With[loop]/without)
				}
			}

			b.ReportMetric(0, "ns/op")
			for unit := range ratios {
				b.ReportMetric(ratios.median(unit), unit)
			}
		})
	}
}

// awaitTimes has the processor time of each loop in one process.
type awaitTimes struct {
	Without, With map[string]float64
}

func timeAwaits(t testing.TB, dir, posnet string, command []string) (times awaitTimes) {
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "PROGRAM="+posnet)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", cmd, err, out)
	}

	text, err := os.ReadFile(filepath.Join(dir, "times.json"))
	check(t, err)
	check(t, json.Unmarshal(text, &times))

	return times
}
