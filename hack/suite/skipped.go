package main

import (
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

// printSkipped prints one line for each reason, with the packages that have skipped tests for it. The summary of
// gotestsum has three lines for each test.
func printSkipped(out io.Writer, execution *testjson.Execution, omitted []string) {
	counts := map[string]map[string]int{} // by reason and package
	for _, test := range execution.Skipped() {
		reason := skipReason(execution.OutputLines(test))
		if counts[reason] == nil {
			counts[reason] = map[string]int{}
		}
		counts[reason][test.Package]++
	}
	if len(counts) == 0 && len(omitted) == 0 {
		return
	}

	fmt.Fprintln(out, "\n=== Skipped")
	for _, reason := range slices.Sorted(maps.Keys(counts)) {
		var places []string
		for _, name := range slices.Sorted(maps.Keys(counts[reason])) {
			places = append(places, fmt.Sprintf("%d in %s", counts[reason][name], name))
		}
		fmt.Fprintf(out, "%s (%s)\n", reason, strings.Join(places, ", "))
	}

	if len(omitted) > 0 {
		fmt.Fprintln(out, fullPrefix+strings.Join(omitted, ", "))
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
