// Package runnertest has the situations in which a shared network must hold, and plays them in a real test runner.
//
// Each runner has one suite for each situation. A suite shares a network of the sample in the variable SAMPLE, and prepares
// it by minting 500 tokens to label:till. Its tests with "check" in their names prove the isolation: each requires 500
// tokens, pays 50, waits for a moment, and requires 550. The other tests make the trouble that the situation describes.
package runnertest

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var orders = flag.Int("orders", 1, "number of random orders in which each suite of a test runner runs")

// minChecks is the number of checks in a suite, so that one follows the trouble in most orders.
const minChecks = 3

// Situation is something that a suite does to its shared network.
type Situation struct {
	Name     string // also that of its suites
	Failures int    // the number of tests that must fail; none of them is a check

	IsOnOneCore bool // the runner must not use more than one processor
	IsAttached  bool // the suite sets the option attach, and runs twice on one chain of "posnet up -- COMMAND"

	// HasTwoProcesses means that the suite sets the option attach, and runs as InTwoProcesses. It mints only if the variable ROLE
	// is not "second", and then runs the shell command in MEETING.
	HasTwoProcesses bool
}

// Situations is the table that all runners play.
var Situations = []Situation{
	// A test pays, changes the builder rule, stops a validator, and fails.
	{Name: "failure", Failures: 1},
	// A test pays, and then skips itself.
	{Name: "skip"},
	// A test pays in a loop that also sleeps and reads, until the runner gives it up.
	{Name: "test_timeout", Failures: 1},
	// A hook or a fixture of one test does the same.
	{Name: "hook_timeout", Failures: 1},
	// A concurrent test times out while it waits for its turn.
	{Name: "late_turn", Failures: 1},
	// A group prepares further tokens in another account. Only its own tests see them.
	{Name: "nesting"},
	// All checks are concurrent, and the name of one is that of another followed by a slash and more text.
	{Name: "concurrency", IsOnOneCore: true},
	// Under the rule manual and after a delegation, ten tests only read. All see the same height.
	{Name: "readers"},
	// The second run finds the chain as the first one has found it.
	{Name: "attached", IsAttached: true},
	// Two processes overlap. The first one fails, instead of reverting a payment of the second.
	{Name: "processes", HasTwoProcesses: true},
	// An application pays through the helper's client without a pause, while all tests pass. It gets no error.
	{Name: "application"},
	// A test starts an application that pays through the helper's client, and fails. The checks pay through that application.
	{Name: "lazy_application", Failures: 1},
}

// Play is one run of a suite.
type Play struct {
	Situation
	Sample string
	Order  uint64 // the seed for the order of the tests
}

// Result is what the runner itself has reported. The lists have the names of tests without subtests.
type Result struct {
	Passed, Failed []string
	Output         string
}

// Runner is a real test runner.
type Runner struct {
	Run func(t *testing.T, p Play) Result
	// Except has the reasons for which some situations cannot occur in this runner, by their names.
	Except map[string]string
}

// Test plays all situations with the samples single and staking.
func (r Runner) Test(t *testing.T) {
	seed := suitetest.Seed(t)

	for _, s := range Situations {
		if _, isExcepted := r.Except[s.Name]; isExcepted {
			continue
		}

		for _, sample := range []string{"single", "staking"} {
			for i := range uint64(*orders) {
				p := Play{Situation: s, Sample: sample, Order: seed + i}
				t.Run(fmt.Sprintf("%s/%s/%d", s.Name, sample, p.Order), func(t *testing.T) { p.check(t, r.Run(t, p)) })
			}
		}
	}
}

func (p Play) check(t *testing.T, r Result) {
	if p.HasTwoProcesses {
		checkTwoProcesses(t, r.Output)
		return
	}

	isCheck := func(name string) bool { return strings.Contains(strings.ToLower(name), "check") }
	passedChecks := slices.DeleteFunc(slices.Clone(r.Passed), func(name string) bool { return !isCheck(name) })

	switch {
	case slices.ContainsFunc(r.Failed, isCheck):
		t.Errorf("the isolation is broken: %q failed:\n%s", r.Failed, r.Output)
	case len(r.Failed) != p.Failures:
		t.Errorf("%q failed, want %d tests:\n%s", r.Failed, p.Failures, r.Output)
	case len(passedChecks) < minChecks:
		t.Errorf("only the checks %q passed, want %d:\n%s", passedChecks, minChecks, r.Output)
	}
}
