package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"gotest.tools/gotestsum/testjson"
)

// logLine matches what a test logs, after the file and line.
var logLine = regexp.MustCompile(`^\s+[\w.-]+\.go:\d+: (.+)`)

// skippedPackagePrefix is what package secondtier prints. A check that meets it has lost the tests of a whole package.
const skippedPackagePrefix = "skipped as slow, "

var errPackageSkipped = errors.New("a slow package has skipped itself: set " + fullVariable + ", or select its tests with -run")

// printSkipped prints one line for all that is left to the second tier. Each other reason, such as a missing program,
// gets a line with its packages. The summary of gotestsum has three lines for each test.
func printSkipped(out io.Writer, execution *testjson.Execution, omittedPackages int) {
	deferred := 0
	counts := map[string]map[string]int{} // by reason and package
	for _, test := range execution.Skipped() {
		reason := skipReason(execution.OutputLines(test))
		if strings.HasPrefix(reason, fullPrefix) {
			deferred++
			continue
		}

		if counts[reason] == nil {
			counts[reason] = map[string]int{}
		}
		counts[reason][test.Package]++
	}

	if len(counts) > 0 {
		fmt.Fprintln(out, "\n=== Skipped")
	}
	for _, reason := range slices.Sorted(maps.Keys(counts)) {
		var places []string
		for _, name := range slices.Sorted(maps.Keys(counts[reason])) {
			places = append(places, fmt.Sprintf("%d in %s", counts[reason][name], name))
		}
		fmt.Fprintf(out, "%s (%s)\n", reason, strings.Join(places, ", "))
	}

	if omittedPackages > 0 {
		fmt.Fprintf(out, "\nmake test-full runs the rest: %d skipped tests and %d slow packages.\n", deferred, omittedPackages)
	}
}

// skipReason returns the message of t.Skip, which is the last one that a test logs.
func skipReason(output []string) string {
	for _, line := range slices.Backward(output) {
		if match := logLine.FindStringSubmatch(line); match != nil {
			return match[1]
		}
	}
	return "no reason given"
}
