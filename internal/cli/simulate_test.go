package cli

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func simulate(t *testing.T, args ...string) (test v1alpha1.PosTest) {
	t.Helper()
	out, err := posnet(t.Context(), append(args, "--output", "json")...)
	if err == nil {
		err = json.Unmarshal([]byte(out), &test)
	}
	if err != nil {
		t.Fatal(err)
	}
	return test
}

// The virtual time of a test depends on the schedule. The sum shows that each schedule was run.
func TestSimulatedSchedules(t *testing.T) {
	suitetest.Long(t)

	const seeds = 6
	command := []string{"test", "--filename", "../../config/samples/tests/no-quorum.yaml", "--simulate"}
	var sum time.Duration
	for seed := range seeds {
		s := simulate(t, append(command, "--seed", strconv.Itoa(1+seed))...).Status
		sum += s.CompletionTime.Sub(s.StartTime.Time)
	}
	out, err := posnet(t.Context(), append(command, "--seeds", strconv.Itoa(seeds))...)
	if want := fmt.Sprintf("all %d schedules, %v of virtual time", seeds, sum.Round(time.Second)); err != nil || !strings.Contains(out, want) {
		t.Errorf("got %v, %s, want %s", err, out, want)
	}
}

// A random test has its own steps for each seed. The status must belong to the printed one.
func TestStatusOfRandomTest(t *testing.T) {
	suitetest.Long(t)

	test := simulate(t, "test", "--filename", "../../config/samples/quickstart.yaml", "--simulate", "--random", "--seeds", "6")
	for _, step := range test.Spec.Steps {
		if !slices.ContainsFunc(test.Status.Steps, func(s v1alpha1.TestStepStatus) bool { return s.Name == step.Name }) {
			t.Errorf("step %s has no status", step.Name)
		}
	}
}
