// Package brokennode_test measures how well posnet test finds defects in a user's node.
package brokennode_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var (
	wholeTable = flag.Bool("all", false, "run all defects, and the stock nodes")
	runs       = flag.Int("runs", 1, "number of runs of each defect")
	stockRuns  = flag.Int("stock-runs", 1, "number of runs of each stock node")
)

// quickRows run in the second tier. Each needs another kind of evidence.
var quickRows = []string{"pool-discards-some-transfers", "signer-loads-nothing", "api-adds-to-balance"}

func TestMain(m *testing.M) { programtest.Main(m) }

func TestDefects(t *testing.T) {
	t.Parallel()

	defects := loadDefects(t)
	overlay := writeOverlay(t, defects)
	node := buildNode(t, root(t), overlay)

	for _, d := range defects {
		// A rollout awaits only the first vote of a process, which precedes a lock.
		neverVotes := d.Finding == "dave votes" && d.Name != "lock-outlasts-height"
		if d.Name == "votes-never" || (*wholeTable && neverVotes) {
			repeat(t, "rollout with "+d.Name, 1, func(t *testing.T) { expectStoppedRollout(t, d, node) })
		}

		switch {
		case !*wholeTable && !slices.Contains(quickRows, d.Name):
		case d.UnitTests != "":
			t.Run(d.Name, func(t *testing.T) { expectFailingUnitTests(t, d, overlay) })
		default:
			repeat(t, d.Name, *runs, func(t *testing.T) { expectFinding(t, d, node) })
		}
	}
}

func TestStockNodes(t *testing.T) {
	t.Parallel()

	latest := releasetest.Latest().Commit
	trees := map[string]string{latest: releasetest.Source(t, latest)}
	if *wholeTable {
		trees["current"] = root(t) // otherwise the test of the manual covers it
	}

	for name, tree := range trees {
		node := buildNode(t, tree)
		repeat(t, name, *stockRuns, func(t *testing.T) {
			if r := runConformance(t, node); r.exitCode != 0 {
				t.Errorf("exit code %d:\n%s", r.exitCode, r.output)
			}
		})
	}
}

func repeat(t *testing.T, name string, times int, test func(*testing.T)) {
	for i := range times {
		t.Run(fmt.Sprint(name, "/", i+1), func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

func expectFinding(t *testing.T, d defect, node string) {
	r := runConformance(t, node, d.variable())
	if !strings.Contains(r.nodeLog, d.effect()) {
		t.Error("the defect had no effect")
	}

	isNamed := strings.Contains(r.verdict, "dave") && regexp.MustCompile(d.Finding).MatchString(r.verdict)
	if r.exitCode != 1 || !isNamed {
		t.Errorf("exit code %d, want 1 and a message with dave and %q:\n%s", r.exitCode, d.Finding, r.output)
	}
}

func expectFailingUnitTests(t *testing.T, d defect, overlay string) {
	suitetest.DependOnSources(t)

	cmd := exec.CommandContext(t.Context(), "go", "test", "-C", root(t), overlay, "-count=1", "-vet=off", d.UnitTests)
	cmd.Env = append(os.Environ(), d.variable(), "RAPID_NOFAILFILE=true")

	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), d.effect()) {
		t.Fatalf("the defect has no effect on the tests of %s: %v\n%s", d.UnitTests, err, out)
	}
	t.Logf("out of reach of the conformance test; the tests of %s fail", d.UnitTests)
}

type result struct {
	exitCode                 int
	output, verdict, nodeLog string
}

var verdictLine = regexp.MustCompile(`(?m)^(Passed|Failed|Error): .*`)

func runConformance(t *testing.T, node string, variables ...string) result {
	posnet := programtest.Program{Dir: t.ArtifactDir(), Env: variables}
	cmd := posnet.Command(t.Context(), "test", "--conformance", "--node", "dave="+node, "--dir", ".")

	start := time.Now()
	out, err := cmd.CombinedOutput()
	r := result{exitCode: cmd.ProcessState.ExitCode(), output: string(out), verdict: string(verdictLine.Find(out))}
	if r.verdict == "" {
		t.Fatalf("no verdict: %v\n%s", err, out)
	}
	t.Logf("after %v: %s", time.Since(start).Round(time.Second), r.verdict)

	logs, err := filepath.Glob(filepath.Join(cmd.Dir, "*", "*", "dave", "node.log*"))
	check(t, err)
	for _, path := range logs {
		r.nodeLog += readFile(t, path)
	}

	return r
}
