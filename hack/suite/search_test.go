package main

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// seededTests write a line for each seed to the file runs. One seed fails, but only with a flag.
const seededTests = `package a

import (
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var isStrict = flag.Bool("strict", false, "")

type player struct{}

func (player) play(t *testing.T, seeds []uint64) {
	for _, seed := range seeds {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			file, _ := os.OpenFile("../runs", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
			fmt.Fprintln(file, t.Name())
			file.Close()

			if *isStrict && t.Name() == "TestHelper/bob's_(case)/8" {
				t.Fatal("the defect")
			}
		})
	}
}

func (p player) pinned(t *testing.T) { p.play(t, suitetest.SeedsFrom(t, 5, 1, 2)) }

func TestDirect(t *testing.T)  { player{}.play(t, suitetest.Seeds(t, 2, 3)) }
func TestHelper(t *testing.T)  { t.Run("bob's (case)", player{}.pinned) }
func TestNoSeeds(t *testing.T) { player{}.play(t, []uint64{99}) }
`

// enterSeededModule makes a module with seededTests and the real package suitetest the working directory.
func enterSeededModule(t *testing.T) tiers {
	dir := t.TempDir()
	check(t, os.CopyFS(dir+"/internal/testkits/suitetest", os.DirFS(root+"/internal/testkits/suitetest")))

	t.Chdir(dir)
	writeFile(t, "go.mod", "module "+strings.TrimSuffix(module, "/")+"\n\ngo 1.27\n")
	writeFile(t, "a/a_test.go", seededTests)
	writeFile(t, "b/b_test.go", "package b\n\nimport \"testing\"\n\nfunc TestOther(t *testing.T) { t.Fail() }\n")
	return tiers{first: []string{module + "a", module + "b"}}
}

func wantRuns(t *testing.T, want ...string) {
	t.Helper()

	runs, err := os.ReadFile("runs")
	check(t, err)
	check(t, os.Remove("runs"))
	if got := strings.Fields(string(runs)); !slices.Equal(got, want) {
		t.Errorf("the runs are %q, want %q", got, want)
	}
}

func TestSeedsOfTheTiers(t *testing.T) {
	enterSeededModule(t)
	seeded := suite{stages: [][]job{{mainModule("./a")}}}.withFlags("-count=1", "-skip=NoSeeds")

	_, err := runSuite(t.Context(), t.Output(), seeded.withEnv(fullVariable+"=").withSeed(defaultSeed))
	check(t, err)
	wantRuns(t, "TestDirect/0", "TestDirect/1", "TestHelper/bob's_(case)/5")

	_, err = runSuite(t.Context(), t.Output(), seeded.withEnv(fullVariable+"=1").withSeed("2"))
	check(t, err)
	wantRuns(t, "TestDirect/1000000", "TestDirect/1000001", "TestDirect/1000002", "TestHelper/bob's_(case)/5", "TestHelper/bob's_(case)/6")
}

func TestSearchRunsOnlySeededTestsAndReplaysOneSeed(t *testing.T) {
	all := enterSeededModule(t)

	units := &searches[len(searches)-1]
	units.binaryArgs = []string{"-strict"}
	t.Cleanup(func() { units.binaryArgs = nil })

	var out strings.Builder
	if err := runSearch(t.Context(), &out, all, units.name, "7", "2", nil); !errors.Is(err, errTestsFailed) {
		t.Fatalf("got %v, want a failed test in:\n%s", err, &out)
	}
	wantRuns(t, "TestDirect/7", "TestDirect/8", "TestHelper/bob's_(case)/7", "TestHelper/bob's_(case)/8")

	// The test prints the command for its seed, and the summary ends with that for the whole test.
	commands := replayLine.FindAllStringSubmatch(out.String(), -1)
	if len(commands) < 2 {
		t.Fatalf("want two commands in:\n%s", &out)
	}

	replay := func(command string) {
		if out, err := exec.Command("sh", "-c", command).CombinedOutput(); err == nil || !strings.Contains(string(out), "the defect") {
			t.Errorf("%s: got %v and:\n%s", command, err, out)
		}
	}
	replay(commands[0][1])
	wantRuns(t, "TestHelper/bob's_(case)/8")

	replay(commands[len(commands)-1][1])
	wantRuns(t, "TestHelper/bob's_(case)/7", "TestHelper/bob's_(case)/8")
}

func TestSearchRefusesWrongValues(t *testing.T) {
	for _, c := range []struct{ part, seed, seeds, want string }{
		{"", "1", "", "sim, sim-operator"},
		{"simulator", "1", "", `PART is "simulator"`},
		{"sim", "-1", "", `SEED is "-1"`},
		{"sim", "18446744073709551615", "2", "SEED is"},
		{"sim", "1", "0", `SEEDS is "0"`},
		{"sim", "1", "1k", `SEEDS is "1k"`},
		{"sim", "1", "1000001", "SEEDS is"},
	} {
		err := runSearch(t.Context(), t.Output(), tiers{}, c.part, c.seed, c.seeds, nil)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestEachSearchHasTests(t *testing.T) {
	t.Chdir(root)
	all, err := listTiers(t.Context())
	check(t, err)

	for _, s := range searches {
		jobs, err := s.jobs(all)
		check(t, err)

		if len(jobs) == 0 {
			t.Errorf("no test of the search %s calls one of %q", s.name, seedFunctions)
		}
		for _, j := range jobs {
			t.Log(s.name, j.packages, j.tests)
		}
	}
}
