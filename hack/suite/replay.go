package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gotest.tools/gotestsum/testjson"
)

// replayPrefix begins a line with a command that repeats a failure. Tests with many seeds print such lines, too.
const replayPrefix = "replay: "

// replayedVariables select the tier, the seeds and the race detector.
var replayedVariables = []string{"CGO_ENABLED", fullVariable, searchVariable, seedVariable, rapidSeedVariable}

// printReplays prints a command for each top-level test that has failed, or for its package if no test has started.
func printReplays(out io.Writer, execution *testjson.Execution, s suite) {
	var commands []string
	for _, failed := range execution.Failed() {
		if j, path, ok := s.findJob(failed.Package); ok && !j.isDisturbed() {
			test, _ := failed.Test.Split()
			commands = append(commands, j.replayCommand(path, test))
		}
	}
	if len(commands) == 0 {
		return
	}

	slices.Sort(commands)
	fmt.Fprintln(out)
	for _, command := range slices.Compact(commands) {
		fmt.Fprintln(out, replayPrefix+command)
	}
}

// isDisturbed reports whether the tests run with random pauses or through hack/busy.sh. A plain "go test" has neither,
// so it would pass.
func (j job) isDisturbed() bool {
	return slices.ContainsFunc(slices.Concat(j.flags, j.env), func(setting string) bool {
		return strings.HasPrefix(setting, "-exec=") || strings.Contains(setting, " -overlay=")
	})
}

// findJob takes the name of a package in the output, such as "[-race] node/p2p". It returns a job with the module and
// the settings of that package, and the package's path within the module.
func (s suite) findJob(name string) (found job, path string, ok bool) {
	for _, j := range slices.Concat(s.stages...) {
		inRepository, hasLabel := strings.CutPrefix(name, j.label())
		if !hasLabel || strings.HasPrefix(inRepository, "[") {
			continue
		}

		if rest, isNested := strings.CutPrefix(inRepository+"/", j.dir+"/"); isNested {
			return j, "./" + strings.TrimSuffix(rest, "/"), true
		}
		if j.dir == "." && slices.Contains(j.packages, "./"+inRepository) {
			return j, "./" + inRepository, true
		}
		if j.dir == "." && !ok {
			found, path, ok = j, "./"+inRepository, true // unless a later job is more specific
		}
	}
	return found, path, ok
}

func (j job) replayCommand(path, test string) string {
	values := map[string]string{}
	for _, entry := range j.env {
		name, value, _ := strings.Cut(entry, "=")
		values[name] = value // the last one counts, as for a command
	}

	var words []string
	for _, name := range replayedVariables {
		if values[name] != "" {
			words = append(words, name+"="+values[name])
		}
	}

	words = append(words, "go", "test")
	if j.dir != "." {
		words = append(words, "-C", j.dir)
	}
	words = append(words, j.buildFlags...)
	words = append(words, "-count=1", path)
	if test != "" {
		words = append(words, "-run", "'^"+test+"$'")
	}
	return strings.Join(append(words, j.binaryArgs...), " ")
}
