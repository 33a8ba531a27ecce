package cli

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// paceManifest builds blocks all the time, so that their number depends on the latency.
const paceManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: net}
spec:
  validators: [{name: alice, stake: 1}, {name: bob, stake: 1}]
  builder: {when: "true"}
  consensus: {minBlockInterval: 50ms}
  faucet: {enabled: true}
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: pace}
spec: {network: net, load: {rate: 5}, steps: [{name: run, for: 2s}]}
`

// strictTest fails with a slow network, such as that of seed 4.
const strictTest = `apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: strict}
spec: {network: net, steps: [{name: run, until: blocks >= 8, for: 2s}]}
`

// seedsReport is a test in the output of posnet test, or a list of them.
type seedsReport struct {
	Items  []seedsReport
	Status struct {
		v1alpha1.PosTestStatus
		Results []experiment.Row
	}
}

// simulatePace runs paceManifest in the current directory. A test that fails also has a report.
func simulatePace(t *testing.T, flags string) (report seedsReport, text string) {
	t.Helper()
	must(t, os.WriteFile("pace.yaml", []byte(paceManifest), 0o600))

	text, runErr := posnet(t.Context(), strings.Fields("test -f pace.yaml --simulate --dir logs -o json "+flags)...)
	if err := json.Unmarshal([]byte(text), &report); err != nil {
		t.Fatalf("%s: %v, after %v", flags, err, runErr)
	}
	return report, text
}

func TestResultsAreThoseOfEachSeedAlone(t *testing.T) {
	suitetest.Long(t)

	isolate(t)

	all, text := simulatePace(t, "--seed 3 --seeds 3")
	rows := all.Status.Results
	for seed := uint64(3); seed <= 5; seed++ {
		alone, _ := simulatePace(t, "--seed "+strconv.FormatUint(seed, 10))
		if alone.Status.Results != nil {
			t.Errorf("seed %d has results without --seeds", seed)
		}

		for _, step := range alone.Status.Steps {
			if len(rows) == 0 {
				t.Fatalf("seed %d has no result for step %q", seed, step.Name)
			}
			row := rows[0]
			rows = rows[1:]

			got := []any{*row.Seed, row.Step, row.Seconds, row.Won, row.Load.Committed, row.Load.P50Seconds, row.Blocks}
			want := []any{
				seed, step.Name, step.Duration.Seconds(), step.Won, step.Load.Committed, step.Load.P50.Seconds(),
				step.Won["alice"] + step.Won["bob"],
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		}
	}
	if len(rows) > 0 {
		t.Errorf("got the surplus results %+v", rows)
	}

	// The report stays valid as input, and its results are replaced.
	must(t, os.WriteFile("report.json", []byte(text), 0o600))
	again, _ := simulatePace(t, "-f report.json --seed 3 --seeds 1")
	if len(again.Items) != 2 || !reflect.DeepEqual(again.Items[1].Status.Results, all.Status.Results[:2]) {
		t.Errorf("with the report as input, got %+v", again)
	}
}

func TestResultsEndWithFailedSeed(t *testing.T) {
	isolate(t)
	must(t, os.WriteFile("strict.yaml", []byte(strictTest), 0o600))

	report, _ := simulatePace(t, "-f strict.yaml --seed 3 --seeds 3")
	var got []string
	for _, test := range report.Items {
		for _, row := range test.Status.Results {
			if row.Step == "run" {
				got = append(got, row.Test+" "+strconv.FormatUint(*row.Seed, 10)+" "+string(row.Verdict))
			}
		}
	}

	want := []string{"pace 3 Passed", "pace 4 Passed", "pace 5 Passed", "strict 3 Passed", "strict 4 Failed"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A block takes at most the pause of 50 ms and three messages: proposal, prevote and precommit.
func TestLatencyIsThatOfEachSeed(t *testing.T) {
	isolate(t)

	report, _ := simulatePace(t, "--seed 3 --seeds 3 --latency 40ms")
	rows := slices.DeleteFunc(report.Status.Results, func(r experiment.Row) bool { return r.Step != "run" })
	if len(rows) != 3 {
		t.Fatalf("got %+v, want three seeds", rows)
	}

	for _, row := range rows {
		if want := (50 + 3*40) * time.Millisecond; row.LongestPauseSeconds != want.Seconds() {
			t.Errorf("seed %d: the slowest block takes %v s, want %v", *row.Seed, row.LongestPauseSeconds, want)
		}
	}
}
