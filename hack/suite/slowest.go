package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"gotest.tools/gotestsum/testjson"
)

// printSlowest lists the top-level tests that took the longest.
func printSlowest(out io.Writer, execution *testjson.Execution, count int) {
	var tests []timedTest
	for _, name := range execution.Packages() {
		tests = append(tests, timeTests(execution.Package(name))...)
	}
	slices.SortFunc(tests, func(a, b timedTest) int { return cmp.Compare(b.elapsed, a.elapsed) })

	fmt.Fprintln(out, "\n=== Slowest")
	for _, test := range tests[:min(count, len(tests))] {
		fmt.Fprintf(out, "%4.0fs %s\n", test.elapsed.Seconds(), test.name)
	}
}

type timedTest struct {
	name    string
	elapsed time.Duration
}

// timeTests returns the top-level tests of a package. The time that Go reports for a test excludes its parallel
// subtests, so the sum of the subtests counts if it is larger.
func timeTests(p *testjson.Package) []timedTest {
	cases := p.TestCases()

	subtests := map[string]time.Duration{} // by parent
	for _, c := range cases {
		subtests[c.Test.Parent()] += c.Elapsed
	}

	var tests []timedTest
	for _, c := range cases {
		if name := c.Test.Name(); !c.Test.IsSubTest() {
			tests = append(tests, timedTest{c.Package + " " + name, max(c.Elapsed, subtests[name])})
		}
	}
	return tests
}
