package main

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
)

const mutatedSource = `package a

func IsAdult(age int) bool { return age >= 18 }

func Greet(name string) string { return "hello, " + name }

func Wait(n int) {
	for n != 0 {
		n--
	}
}
`

// mutatedReport has the format of Gremlins.
const mutatedReport = `{"files": [{"file_name": "testdata/a/a.go", "mutations": [
	{"type": "CONDITIONALS_BOUNDARY", "status": "NOT COVERED", "line": 3, "column": 41},
	{"type": "CONDITIONALS_NEGATION", "status": "NOT COVERED", "line": 3, "column": 41},
	{"type": "ARITHMETIC_BASE", "status": "NOT COVERED", "line": 5, "column": 51},
	{"type": "INCREMENT_DECREMENT", "status": "NOT COVERED", "line": 9, "column": 4}
]}]}`

func TestMutationTest(t *testing.T) {
	const tests = `package a

import "testing"

func Test(t *testing.T) {
	if %s {
		t.Fail()
	}
}
`
	mutants, err := readMutants([]byte(mutatedReport))
	check(t, err)

	for _, c := range []struct {
		name, failure string // of the test; empty: there is none
		sample        int
		want, wantErr string
	}{
		{
			name: "an endless loop is caught, and a subtraction of strings does not count", failure: "Wait(1); !IsAdult(18)", sample: 9,
			want: "a: caught 3 of 3 mutants (100 %)\n",
		},
		{
			name: "a weak test misses the goal", failure: "!IsAdult(30)", sample: 9,
			want:    "a: caught 1 of 3 mutants (33 %)\n  missed a/a.go:3:41: > instead of >=\n  missed a/a.go:9:4: ++ instead of --\n",
			wantErr: "less than 85 % in a",
		},
		{name: "no test catches nothing", sample: 2, want: "a: caught 0 of 2 mutants", wantErr: "less than 85 % in a"},
		{name: "a broken test has no score", failure: "IsAdult(30)", sample: 9, wantErr: "the tests fail without a mutant"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			check(t, os.Mkdir("a", 0o700))
			check(t, os.WriteFile("go.mod", []byte("module example\n"), 0o600))
			check(t, os.WriteFile("a/a.go", []byte(mutatedSource), 0o600))
			if c.failure != "" {
				check(t, os.WriteFile("a/a_test.go", fmt.Appendf(nil, tests, c.failure), 0o600))
			}

			var out strings.Builder
			err := mutationTest{seed: 1, sample: c.sample}.run(t.Context(), &out, []string{"a"}, mutants)

			if !strings.HasPrefix(out.String(), c.want) {
				t.Errorf("the output is %q, want %q", &out, c.want)
			}
			if (err == nil) != (c.wantErr == "") || !strings.Contains(fmt.Sprint(err), c.wantErr) {
				t.Errorf("the error is %v, want %q", err, c.wantErr)
			}
		})
	}
}

func TestTestsNextToAMutantRunFirst(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "go.mod", "module example\n")
	writeFile(t, "a/rule.go", mutatedSource)
	writeFile(t, "a/rule_test.go", `package a
import "testing"
func TestRule(t *testing.T) { if !IsAdult(30) { t.Fail() } }`)
	writeFile(t, "a/driver_test.go", `package a
import ("os"; "testing")
func TestRuleInDriver(t *testing.T) { os.Mkdir("ran", 0o700); if !IsAdult(18) { t.Fail() } }`)

	tests := quickTests{dir: "a", work: t.TempDir()}
	for kind, needsDriver := range map[string]bool{"CONDITIONALS_NEGATION": false, "CONDITIONALS_BOUNDARY": true} {
		_, result, err := tests.try(t.Context(), mutant{Path: "a/rule.go", Line: 3, Column: 41, Kind: kind})
		check(t, err)

		hasRun := os.Remove("a/ran") == nil
		if result != caught || hasRun != needsDriver {
			t.Errorf("%s: caught: %t, the other test has run: %t", kind, result == caught, hasRun)
		}
	}
}

func TestSeedDeterminesTheSample(t *testing.T) {
	var mutants []mutant
	for line := range 20 {
		mutants = append(mutants, mutant{Line: line})
	}

	first := mutationTest{seed: 1}.shuffle(mutants)
	slices.Reverse(mutants)

	if again := (mutationTest{seed: 1}).shuffle(mutants); !slices.Equal(first, again) {
		t.Errorf("one seed gives %v and %v", first, again)
	}
	if other := (mutationTest{seed: 2}).shuffle(mutants); slices.Equal(first, other) {
		t.Errorf("two seeds give %v", first)
	}
}

func TestMutantOfEditedSource(t *testing.T) {
	m := mutant{Path: "a.go", Line: 3, Column: 41, Kind: "CONDITIONALS_BOUNDARY"}
	if _, _, err := m.apply([]byte("\n" + mutatedSource)); err == nil {
		t.Error("the mutant applies although its operator has moved")
	}
}

func TestMutatedPackagesAreInTheFirstTier(t *testing.T) {
	t.Chdir(root)

	both, err := listTiers(t.Context())
	check(t, err)

	for _, path := range mutatedPaths(nil) {
		if !slices.Contains(both.first, module+packageOf(path)) {
			t.Errorf("%s has no tests in the first tier", path)
		}
	}
}

func TestOnlyNamedFilesAreMutated(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"a/driver.go", "a/rule.go", "b/all.go", "b/all_test.go"} {
		writeFile(t, name, "package "+name[:1]+"\n")
	}

	check(t, copySources([]string{"a/rule.go", "b"}, "copy"))
	got, err := fs.Glob(os.DirFS("copy/testdata"), "*/*")
	if want := []string{"a/rule.go", "b/all.go"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}

	if err := copySources([]string{"a/absent.go"}, "copy"); err == nil {
		t.Error("a file that does not exist is accepted")
	}
}
