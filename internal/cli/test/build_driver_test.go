//go:build unix

package test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/genesis"
)

// TestMain lets this program stand for a build of posnet.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == runCaseName {
		cmd := NewRunCase()
		cmd.SetArgs([]string{})
		if cmd.Execute() != nil {
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

const buildStudy = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, spec: {
  validators: [{name: ann, stake: 3, region: europe}, {name: bob, stake: 1, region: brazil}], builder: {when: "true"}}}
---
{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: study}, spec: {network: net, load: {rate: 5},
  measures: {share: won.ann}, steps: [{name: calm, for: 3s}, {name: slow, delay: {by: 30ms}, for: 3s}]}}`

// writeBuilds changes to a directory with a study, and with a shell script for each name. POSNET runs the real command.
func writeBuilds(t *testing.T, scripts map[string]string) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	t.Setenv("TMPDIR", t.TempDir())

	files := map[string]string{"study.yaml": buildStudy}
	for name, script := range scripts {
		files[name] = "#!/bin/sh\n" + strings.ReplaceAll(script, "POSNET", fmt.Sprintf("%q %s", self, runCaseName))
	}
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
}

func simulateStudy(t *testing.T, flags string) ([]experiment.Row, error) {
	var out bytes.Buffer
	cmd := New()
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	cmd.SetOut(&out)
	cmd.SetArgs(strings.Fields("-f study.yaml --simulate -o json " + flags))
	err := cmd.ExecuteContext(t.Context())

	var printed struct {
		Status struct{ Results []experiment.Row }
	}
	_ = json.Unmarshal(out.Bytes(), &printed) // a refusal prints nothing
	return printed.Status.Results, err
}

func TestEachBuildHasTheRowsThatItPrintsAlone(t *testing.T) {
	writeBuilds(t, map[string]string{"a": "exec POSNET", "b": "echo rebuilt >a; echo rebuilt >b; exec POSNET"})

	const flags = " --seed 7 --seeds 2 --vary latency=3ms,40ms"
	alone, err := simulateStudy(t, flags)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := simulateStudy(t, "--vary program=a,b"+flags)
	if err != nil || len(rows) != 2*len(alone) {
		t.Fatalf("%d rows for %d: %v", len(rows), len(alone), err)
	}

	hashes := map[string]string{}
	for i, row := range rows {
		hashes[row.ProgramHash] = row.Settings["program"]
		row.ProgramHash = ""
		delete(row.Settings, "program")

		if want := alone[i%len(alone)]; !reflect.DeepEqual(row, want) {
			t.Errorf("row %d is\n%+v\nand alone\n%+v", i, row, want)
		}
	}
	if len(hashes) != 2 || hashes[rows[0].ProgramHash] != "a" || len(rows[0].ProgramHash) != 8 {
		t.Errorf("the programs are %v", hashes)
	}
	if left, _ := os.ReadDir(os.TempDir()); len(left) > 0 {
		t.Errorf("these files stay: %v", left)
	}
}

func TestUnfitBuildsAreRefusedBeforeTheFirstRun(t *testing.T) {
	writeBuilds(t, map[string]string{
		"a": "tee -a requests | POSNET", "same": "tee -a requests | POSNET",
		"silent": "true", "failing": "exit 2", "endless": "yes",
		"older":    `echo '{"version": "0.1.0"}'`,
		"refusing": fmt.Sprintf(`echo '{"version": %q, "refusal": "too many"}'`, release.Version),
	})

	for _, other := range []string{"same", "silent", "failing", "endless", "older", "refusing", "missing", "sh", ".", "study.yaml"} {
		_, err := simulateStudy(t, "--vary program=a,"+other)

		if usage.ExitCode(err) != usage.ExitUsage || !strings.Contains(err.Error(), other) {
			t.Errorf("%s gives %v", other, err)
		}
	}
	if requests, _ := os.ReadFile("requests"); bytes.Contains(requests, []byte(`"seed"`)) {
		t.Errorf("a run has begun: %s", requests)
	}
}

func TestBrokenRunOfABuildIsAnError(t *testing.T) {
	// Only the request of a run has a seed.
	const whenRunning = `request=$(cat); case "$request" in *'"seed"'*) echo evidence >&2; %s;; esac; printf '%%s' "$request" | POSNET`
	writeBuilds(t, map[string]string{
		"a":        "exec POSNET",
		"crash":    fmt.Sprintf(whenRunning, "exit 2"),
		"nonsense": fmt.Sprintf(whenRunning, "echo hello; exit"),
		"empty":    fmt.Sprintf(whenRunning, `echo '{"version": "`+release.Version+`", "status": {"verdict": "Passed"}}'; exit`),
	})

	rows, err := simulateStudy(t, "--seed 5 --vary program=crash,nonsense,empty,a")
	if err == nil || len(rows) < 4 {
		t.Fatalf("%d rows: %v", len(rows), err)
	}

	for _, row := range rows {
		program := row.Settings["program"]
		if program == "a" {
			if row.RunVerdict != "Passed" {
				t.Errorf("the working program has %+v", row)
			}
			continue
		}

		log, _ := os.ReadFile(filepath.Clean(row.Logs))
		isReplayed := strings.HasPrefix(row.Replay, "./"+program+" test ") && strings.HasSuffix(row.Replay, "--seed 5")
		if row.RunVerdict != "Error" || !bytes.Contains(log, []byte("evidence")) || !isReplayed {
			t.Errorf("%s has %+v, and the log %q", program, row, log)
		}
	}
}

func TestFailureOfABuildIsAResult(t *testing.T) {
	writeBuilds(t, map[string]string{"a": "exec POSNET", "b": "exec POSNET # other"})

	rows, _ := simulateStudy(t, "--vary steps.calm.after=false,height<0 --vary program=a,b")
	if len(rows) != 4 || rows[0].ProgramHash == rows[1].ProgramHash || rows[0].ProgramHash != rows[2].ProgramHash {
		t.Fatalf("the rows are %+v", rows)
	}
	for _, row := range rows {
		if row.RunVerdict != v1alpha1.VerdictFailed {
			t.Errorf("a failed run has %+v", row)
		}
	}
}

func TestBuildGetsTheSnapshot(t *testing.T) {
	snapshot := &genesis.Snapshot{Origin: genesis.Origin{Snapshot: "saved", Height: 7}}
	c := testCase{network: &v1alpha1.PosNetwork{}, snapshots: manifest.Snapshots{"saved": snapshot}}
	c.network.Spec.Ledger.Snapshot = "saved"

	var received caseRequest
	text, err := json.Marshal(newCaseRequest(c))
	if err == nil {
		err = json.Unmarshal(text, &received)
	}
	if err != nil || !reflect.DeepEqual(received.testCase().snapshot(), snapshot) {
		t.Errorf("%s gives %+v: %v", text, received.Snapshot, err)
	}
}
