package test

import (
	"io"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// Each program gets the role of dave among stock nodes, whatever its name is.
func TestConformanceCases(t *testing.T) {
	suitetest.FullOnly(t, "large and long simulations")

	s := conformanceSource{
		files: []string{"../../../config/samples/staking.yaml"}, programs: map[string]string{"alice": "a", "no": "b", "small-1": "c"},
		errs: io.Discard,
	}
	cases, err := loadCases(s, settings{}, processDriver{})
	if err != nil || len(cases) != len(s.programs) {
		t.Fatalf("%d cases: %v", len(cases), err)
	}

	for _, c := range cases {
		target := c.network.Spec.Validators[3].Name
		if len(c.programs) != 1 || c.programs[target] == "" || c.test.Spec.Steps[0].Probe != target {
			t.Errorf("%s runs %v, and is aimed at %s", c.test.Name, c.programs, target)
		}

		err := simnet.Run(t.Context(), simnet.Options{Network: c.network, Test: c.test, Seed: 1})
		if err != nil || c.test.Status.Verdict != v1alpha1.VerdictPassed || c.network.Spec.Staking == nil {
			t.Errorf("%s: %v, %+v", c.test.Name, err, c.test.Status.Conditions)
		}
	}
}

func TestConformanceFlags(t *testing.T) {
	for args, want := range map[string]string{
		"":                         "requires the node",
		"--node dave=x --random":   "--random",
		"--node dave=x --simulate": "--simulate",
		"--node dave=x -- true":    "a command",
	} {
		cmd := New()
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		cmd.SetArgs(strings.Fields("--conformance " + args))

		if err := cmd.Execute(); usage.ExitCode(err) != usage.ExitUsage || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", args, err, want)
		}
	}
}
