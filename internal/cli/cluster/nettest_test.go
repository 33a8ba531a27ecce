package cluster

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// A PosTest holds the only record of its run.
func TestFinishedTestIsNotDeleted(t *testing.T) {
	for _, verdict := range []v1alpha1.Verdict{v1alpha1.VerdictPassed, v1alpha1.VerdictFailed} {
		inMemory(t, func(t *testing.T, m *memoryCluster) {
			m.tests = []v1alpha1.PosTest{testOf("net", "")}
			m.events[5] = func() { m.tests[0].Status.Verdict = verdict }

			f := &clusterTest{cluster: m.connect()}
			r := f.newRun(new(testOf("net", "")))
			p := testreport.NewProgress(io.Discard, true)
			w := &follower{flags: f, run: r, limit: time.Minute, command: f.Command.NewCheck(r, p), errs: io.Discard}

			if err := w.runRounds(t.Context(), p); err != nil || r.Test.Status.Verdict != verdict || len(m.writes) > 0 {
				t.Errorf("got %q and %v after the changes %v, want %q", r.Test.Status.Verdict, err, m.writes, verdict)
			}
		})
	}
}

// The report of a simulation has a status with fields that the CRD lacks.
func TestStatusOfTestIsNotApplied(t *testing.T) {
	for _, oneByOne := range []bool{false, true} {
		report := map[string]any{
			"kind":   v1alpha1.TestKind,
			"spec":   map[string]any{"network": "net"},
			"status": map[string]any{"verdict": "Passed", "results": []any{map[string]any{"seed": 1}}},
		}

		batches, err := groupObjects([]map[string]any{report}, oneByOne)
		if err != nil || len(batches) != 1 {
			t.Fatalf("got %d batches and the error %v", len(batches), err)
		}

		const want = `{"kind":"PosTest","spec":{"network":"net"}}`
		input, err := newCluster("test").encodeBatch(t.Context(), batches[0])
		if got := strings.TrimSpace(string(input)); got != want {
			t.Errorf("oneByOne=%v: got %s and %v, want %s", oneByOne, got, err, want)
		}
	}
}

func TestEarlierRunIsNoted(t *testing.T) {
	for name, tt := range map[string]struct {
		status v1alpha1.PosTestStatus
		note   string
	}{
		"a new test":      {v1alpha1.PosTestStatus{}, ""},
		"it has started":  {v1alpha1.PosTestStatus{Steps: make([]v1alpha1.TestStepStatus, 1)}, "was started by an earlier run"},
		"it has finished": {v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictPassed}, "has the verdict of an earlier run"},
	} {
		got := (&clusterTest{cluster: newCluster("test")}).newRun(&v1alpha1.PosTest{Status: tt.status}).Note
		if (got == "") != (tt.note == "") || !strings.Contains(got, tt.note) {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
