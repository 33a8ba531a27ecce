package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const exampleMakefile = `
good:
	@echo "good has the seed $(SEED) and the part '$(PART)', and GOGC is $(origin GOGC)"
bad:
	@echo '    sim_test.go:69: seed 5: two blocks at one height'
	@echo '    search.go:80: replay: POSNET_TEST_SEARCH=5-5 go test ./node/sim'
	@echo '    search.go:80: replay: POSNET_TEST_SEARCH=5-5 go test ./node/sim'
	@echo 'replay: posnet test --simulate --seed 3'
	@echo "replay: RAPID_SEED=$(SEED) go test ./a"; exit 1
`

var exampleParts = []longPart{
	{name: "first", args: "bad"},
	{name: "second", args: "good"},
	{name: "third", args: "good", needs: []string{"sh", "absent-program"}},
	{name: "fixed", args: "good SEED=1"},
}

func runExample(t *testing.T, selection string) (output string, err error) {
	t.Chdir(t.TempDir())
	writeFile(t, "Makefile", exampleMakefile)

	// As below "make test-long PART=…".
	t.Setenv("MAKEFLAGS", " -- PART=outer")
	t.Setenv("PART", "outer")
	t.Setenv("GOGC", "400")

	parts, err := selectParts([]longGroup{{"front", exampleParts[:1]}, {"back", exampleParts[1:]}}, selection)
	if err != nil {
		return "", err
	}

	var out strings.Builder
	err = runLong(t.Context(), &out, parts, "7")
	return out.String(), err
}

func TestLongRunContinuesAndEndsWithItsTable(t *testing.T) {
	out, err := runExample(t, "")

	want := regexp.MustCompile(`(?s)good has the seed 7 and the part '', and GOGC is undefined.*good has the seed 1 .*
=== Parts
first +FAILED +\w+ +make bad SEED=7
second +passed +\w+ +make good SEED=7
third +skipped +0s +needs absent-program
fixed +passed +\w+ +make good SEED=1

=== Replay first
make bad SEED=7
POSNET_TEST_SEARCH=5-5 go test ./node/sim
RAPID_SEED=7 go test ./a
$`)
	if !errors.Is(err, errTestsFailed) || !want.MatchString(out) {
		t.Errorf("got %v, want a failure and %s in:\n%s", err, want, out)
	}
}

func TestSelectedLongParts(t *testing.T) {
	if out, err := runExample(t, "second,fixed"); err != nil || strings.Contains(out, "first") || strings.Count(out, "good has") != 2 {
		t.Errorf("got %v and:\n%s", err, out)
	}

	if out, err := runExample(t, "back"); err != nil || strings.Contains(out, "first") || !strings.Contains(out, "needs absent-program") {
		t.Errorf("a group: got %v and:\n%s", err, out)
	}

	for selection, want := range map[string]string{
		"second fourth": `unknown part "fourth": use front, first, back, second, third, fixed`,
		"second third":  "the part third needs absent-program: install it",
	} {
		if out, err := runExample(t, selection); err == nil || err.Error() != want || out != "" {
			t.Errorf("%s: got %v and the output %q, want only %q", selection, err, out, want)
		}
	}
}

func TestLongRunWithoutAPartFails(t *testing.T) {
	if err := runLong(t.Context(), t.Output(), exampleParts[2:3], "7"); err == nil {
		t.Error("the run passed although its only part was skipped")
	}
}

// otherTargets run "go test" or the suite, and are in neither check.
var otherTargets = map[string]string{
	"unit":           "a step of make test",
	"test-long":      "the check itself",
	"race":           "the part race of the second tier",
	"test-race":      "the part race is its short run",
	"cover":          "a measurement",
	"bench-operator": "a measurement",
	"bench-start":    "a measurement",
	"bench-helpers":  "a measurement",
	"bench-costs":    "a measurement",
	"scale":          "a measurement",
}

func TestLongRunHasEachTargetThatTests(t *testing.T) {
	makefile, err := os.ReadFile(filepath.Join(root, "Makefile"))
	check(t, err)

	rule := regexp.MustCompile(`(?m)^([a-z0-9-]+):.*## .*\n((?:\t.*\n)+)`)
	runsTests := regexp.MustCompile(`\$\(GO\) (test|vet -C bench)|\$\(SUITE\)|\$\(GO_BENCH\)|bash hack/(busy|elsewhere|windows)`)

	var targets []string
	for _, match := range rule.FindAllStringSubmatch(string(makefile), -1) {
		if runsTests.MatchString(match[2]) && otherTargets[match[1]] == "" {
			targets = append(targets, match[1])
		}
	}

	parts, err := selectParts(longGroups(), "")
	check(t, err)

	var called []string
	for i, p := range parts {
		if slices.ContainsFunc(parts[:i], func(other longPart) bool { return other.name == p.name }) {
			t.Errorf("two parts have the name %s", p.name)
		}
		called = append(called, strings.Fields(p.args)[0])

		// A variable that the Makefile lacks would turn a short run into a long one.
		for word := range strings.FieldsSeq(p.args) {
			name, _, isVariable := strings.Cut(word, "=")
			if isVariable && !strings.Contains(string(makefile), "$("+name+")") {
				t.Errorf("the part %s sets %s, which the Makefile does not use", p.name, name)
			}
		}
	}

	slices.Sort(targets)
	slices.Sort(called)
	if called = slices.Compact(called); !slices.Equal(called, targets) {
		t.Errorf("make test-long calls\n%q\nbut these targets run tests:\n%q", called, targets)
	}
}

func TestWorkflowRunsEachGroup(t *testing.T) {
	workflow, err := os.ReadFile(filepath.Join(root, ".github/workflows/long.yaml"))
	check(t, err)

	var names []string
	for _, g := range longGroups() {
		names = append(names, g.name)
	}

	if want := "group: [" + strings.Join(names, ", ") + "]"; !strings.Contains(string(workflow), want) {
		t.Errorf("the matrix of long.yaml must have %q", want)
	}
}
