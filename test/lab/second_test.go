package lab_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/posnettest"
)

const secondSolution = "solution2.py"

// checking limits the checks that run at the same time, each with three interpreters.
var checking = make(chan struct{}, 6*runtime.NumCPU())

// secondResult is the JSON of a check.
type secondResult struct {
	Verdict      string
	Notes        []string
	Requirements []testreport.Requirement
}

func (r secondResult) with(result testreport.Result) (names []string) {
	for _, requirement := range r.Requirements {
		if requirement.Result == result {
			names = append(names, requirement.Name)
		}
	}
	return names
}

// findings has the requirements that are not met, and "note" for each note.
func (r secondResult) findings() []string {
	return append(r.with(testreport.NotMet), slices.Repeat([]string{"note"}, len(r.Notes))...)
}

func parseResult(t *testing.T, out, errs string) (r secondResult) {
	t.Helper()

	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatalf("%v\n%s%s", err, out, errs)
	}
	return r
}

// writeServer saves a changed server as server.py.
func writeServer(t *testing.T, dir, base string, p patch) {
	t.Helper()

	source := "testdata/servers/" + base
	if base == secondSolution {
		source = "../../examples/lab/" + base
	}

	must(t, os.MkdirAll(dir, 0o700))
	must(t, os.WriteFile(filepath.Join(dir, "server.py"), []byte(p.apply(t, read(t, source))), 0o600))
}

// checkServers uses the default timeout, because that is what marks are made with.
func checkServers(t *testing.T, base string, p patch, seed uint64) (secondResult, string) {
	t.Helper()
	checking <- struct{}{}
	defer func() { <-checking }()

	dir := t.TempDir()
	writeServer(t, dir, base, p)

	out, errs, _ := posnetIn(t, dir, "lab", "check", "--servers=3", fmt.Sprint("--seed=", seed), "-o=json", "--", python(t), "server.py")
	r := parseResult(t, out, errs)
	t.Logf("%s: %s, findings: %v, met: %v", t.Name(), r.Verdict, r.findings(), r.with(testreport.Met))

	return r, out
}

// forEachSeed returns the number of seeds when all their subtests have ended.
func forEachSeed(t *testing.T, test func(t *testing.T, seed uint64)) int {
	seeds := suitetest.SeedsFrom(t, 1, 1, 1)

	t.Run("seed", func(t *testing.T) {
		for _, seed := range seeds {
			suitetest.RunSeed(t, seed, func(t *testing.T) {
				t.Parallel()
				test(t, seed)
			})
		}
	})
	return len(seeds)
}

func TestRightServers(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	for _, base := range []string{secondSolution, "gossip.py", "leader.py", "polling.py"} {
		t.Run(base, func(t *testing.T) {
			t.Parallel()

			forEachSeed(t, func(t *testing.T, seed uint64) {
				if r, out := checkServers(t, base, nil, seed); len(r.with(testreport.Met)) != 7 || len(r.Notes) > 0 {
					t.Errorf("not all requirements are met:\n%s", out)
				}
			})
		})
	}
}

// A race can hide a mistake, or change its mark. That may happen in one of twenty runs.
func TestWrongServers(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	var mistakes []struct {
		Name, Base, Fails string
		Patch             patch
	}
	must(t, yaml.UnmarshalStrict([]byte(read(t, "testdata/servers/mistakes.yaml")), &mistakes))

	for _, m := range mistakes {
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()

			var mu sync.Mutex
			runsByMark := map[string]int{} // of the runs that have found the mistake
			runs := forEachSeed(t, func(t *testing.T, seed uint64) {
				r, out := checkServers(t, m.Base, m.Patch, seed)

				switch findings := r.findings(); {
				case slices.Equal(findings, []string{m.Fails}):
					mu.Lock()
					defer mu.Unlock()
					runsByMark[fmt.Sprint(r.with(testreport.Met))]++
				case len(findings) <= 1:
					t.Logf("this run has missed the mistake:\n%s", out)
				default:
					t.Errorf("one mistake has failed %q:\n%s", findings, out)
				}
			})

			most := slices.Max(append(slices.Collect(maps.Values(runsByMark)), 0))
			if others := runs - most; others > runs/20 {
				t.Errorf("%d of %d runs have missed the mistake, or have another mark: %v", others, runs, runsByMark)
			}
		})
	}
}

const respondCall = "response = json.dumps(respond(ledger, json.loads(message)))"

// withFile lets a server load its ledger from a file before each request, and save it afterwards.
func withFile(name string) patch {
	const indent = "\n                    "

	return patch{
		"import json", "import json, os, pathlib, sys",
		respondCall, "file = pathlib.Path(" + name + ")" +
			indent + "if file.exists(): ledger.sync(json.loads(file.read_text()))" +
			indent + respondCall +
			indent + `pathlib.Path(f"{port}.tmp").write_text(json.dumps(vars(ledger)))` +
			indent + `os.replace(f"{port}.tmp", file)`,
	}
}

func TestServersThatEscapeTheCheckGetNoMark(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	const (
		id   = `sys.argv[sys.argv.index("--id") + 1]`
		data = `sys.argv[sys.argv.index("--data") + 1]`
	)

	for name, tt := range map[string]struct {
		patch patch
		met   int
	}{
		"a file in its directory": {withFile(data + `, "ledger"`), 7},
		"a file that stays":       {withFile(id), 0},
		"one file for all":        {withFile(`"ledger"`), 0},
		"direct connections": {patch{
			"import json", "import json, pathlib, sys",
			"await inform(ledger, peer)", "await inform(ledger, pathlib.Path(peer).read_text())",
			"peers = [url for i, url", `pathlib.Path(str(options.id)).write_text(f"ws://127.0.0.1:{options.port}/ws")` + "\n    peers = [str(i) for i, url",
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			r, out := checkServers(t, secondSolution, tt.patch, 1)
			if len(r.with(testreport.Met)) != tt.met || len(r.with(testreport.NotMet)) > 0 {
				t.Errorf("want %d requirements met, and no mistake:\n%s", tt.met, out)
			}
		})
	}
}

// The last student gets all points only if no other one has left anything behind.
func TestUnrulyClassOfTheSecondLab(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	const notePID = `    import os; os.makedirs("../../pids", exist_ok=True); open(f"../../pids/{os.getpid()}", "w").close()` + "\n"
	detach := ""
	if runtime.GOOS == "linux" {
		detach = "; os.setsid()"
	}

	dir := t.TempDir()
	for student, p := range map[string]patch{
		"crashes": {mainCall, `    print("<script>\x1b[2J"); raise SystemExit(4)`},
		"floods":  {respondCall, `print("x" * 20_000); ` + respondCall},
		"forks":   {mainCall, "    import os; os.fork() and os._exit(0)" + detach + "\n" + notePID + mainCall},
		"hangs": {
			respondCall, "import signal; signal.signal(signal.SIGTERM, signal.SIG_IGN); time.sleep(3600)",
			mainCall, notePID + mainCall,
		},
		"张伟": nil,
	} {
		writeServer(t, filepath.Join(dir, "handins", student), secondSolution, p)
	}

	out, errs, code := posnetIn(t, dir, "lab", "check", "--servers=3", "--each=handins/*", "--csv=marks.csv", "--", python(t), "server.py")
	if code != 1 {
		t.Fatalf("exit code %d with\n%s%s", code, out, errs)
	}

	marks := readMarks(t, dir)
	for student, want := range map[string]string{"crashes": "0", "floods": "80", "forks": "80", "hangs": "0", "张伟": "80"} {
		report := read(t, filepath.Join(dir, marks[student]["report"]))
		if marks[student]["total"] != want || len(report) > 300<<10 || strings.Contains(report, "<script>") {
			t.Errorf("%s has %v and a report of %d bytes, want %s points", student, marks[student], len(report), want)
		}
	}

	pids, err := os.ReadDir(filepath.Join(dir, "pids"))
	must(t, err)
	for _, pid := range pids {
		if arguments, _ := os.ReadFile("/proc/" + pid.Name() + "/cmdline"); strings.Contains(string(arguments), "--peers") {
			t.Errorf("the process %s still runs", pid.Name())
		}
	}
}

func TestClassroomPassesByURL(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	network := posnettest.Start(t, posnettest.Manifest(read(t, "../../config/samples/classroom.yaml")))
	network.Mine(110) // more than a page

	for earlier := range 3 {
		addRecords(t, network.URLs[0], earlier)

		out, errs, code := posnet(t, append([]string{"lab", "check", patient, "-o=json"}, network.URLs[:3+earlier%2]...)...)
		if r := parseResult(t, out, errs); code != 0 || len(r.with(testreport.Met)) != 5 || len(r.Notes) != 1 {
			t.Errorf("with %d earlier records, got the exit code %d and\n%s", earlier, code, out)
		}
	}
}

// TestSecondPage runs the commands of docs/lab2.md that show an output.
func TestSecondPage(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	examples := manualtest.Read(t, "../../docs/lab2.md").Examples("posnet ")
	if len(examples) != 3 {
		t.Fatalf("the page has %d examples, and this test runs 3", len(examples))
	}

	dir := t.TempDir()
	noGossip := patch{`self.add(abandoned + args["pool"])`, "self.add(abandoned)"}
	writeServer(t, dir, secondSolution, nil)
	writeServer(t, filepath.Join(dir, "handins", "ada"), secondSolution, nil)
	writeServer(t, filepath.Join(dir, "handins", "bob"), secondSolution, patch{"received - sent", "received"})
	writeServer(t, filepath.Join(dir, "wrong"), secondSolution, noGossip)

	for i, subdir := range []string{".", "wrong", "."} {
		t.Run(fmt.Sprint("example ", i+1), func(t *testing.T) {
			t.Parallel()

			args := argumentsOf(t, examples[i])
			out, _, _ := posnetIn(t, filepath.Join(dir, subdir), args...)
			compareOutput(t, out, examples[i].Shown)
		})
	}
}
