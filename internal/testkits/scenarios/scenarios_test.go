package scenarios_test

import (
	"flag"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/testdriver"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/internal/testkits/scenarios"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var processes = flag.Bool("processes", false, "also run the scenarios with processes")

func TestMain(m *testing.M) {
	validator.Main("test")
	os.Exit(m.Run())
}

// forEach calls run in a parallel subtest for each scenario that posnet test would start.
func forEach(t *testing.T, run func(*testing.T, scenarios.Scenario, *v1alpha1.PosNetwork, *v1alpha1.PosTest)) {
	for _, s := range scenarios.All() {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()

			dir := t.TempDir()
			for name, data := range map[string][]byte{"net.json": s.NetworkJSON("net"), "test.json": s.TestJSON("net")} {
				if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
					t.Fatal(err)
				}
			}

			objects, refusal := manifest.LoadObjects([]string{dir})
			if refusal == nil {
				refusal = plan.CheckTest(objects.Tests[0], objects.Networks[0])
			}

			if refusal == nil {
				run(t, s, objects.Networks[0], objects.Tests[0])
			} else if err := s.CheckRefusal(refusal); err != nil {
				t.Error(err)
			}
		})
	}
}

// pollIntervals must all lead to the same verdict. 0 stands for the random one of posnet test.
var pollIntervals = []time.Duration{0, 50 * time.Millisecond, 500 * time.Millisecond, 3 * time.Second}

// The first tier has one seed, with the random interval.
func TestSimulator(t *testing.T) {
	forEach(t, func(t *testing.T, s scenarios.Scenario, n *v1alpha1.PosNetwork, test *v1alpha1.PosTest) {
		for _, seed := range suitetest.SeedsFrom(t, 0, 1, 2) {
			suitetest.RunSeed(t, seed, func(t *testing.T) {
				for _, interval := range suitetest.ByTier(t, pollIntervals[:1], pollIntervals) {
					simulate(t, s, simnet.Options{Network: n, Test: test.DeepCopy(), Seed: seed, PollInterval: interval})
				}
			})
		}
	})
}

func simulate(t *testing.T, s scenarios.Scenario, o simnet.Options) {
	if err := simnet.Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	if err := s.Check(&o.Test.Status); err != nil {
		t.Errorf("poll interval %v: %v", o.PollInterval, err)
		return
	}

	if took := o.Test.Status.CompletionTime.Sub(o.Test.Status.StartTime.Time); took > s.Timeout() {
		t.Errorf("poll interval %v: the verdict came after %v, want at most %v", o.PollInterval, took, s.Timeout())
	}
}

func TestProcesses(t *testing.T) {
	if !*processes {
		t.Skip("make scenarios runs this test")
	}

	forEach(t, func(t *testing.T, s scenarios.Scenario, n *v1alpha1.PosNetwork, test *v1alpha1.PosTest) {
		network := supervisor.Options{Manifest: n, Dir: t.TempDir(), Ports: ports.Config{Host: "127.0.0.1"}}
		if err := testdriver.Run(t.Context(), testdriver.Options{Network: network, Test: test}); err != nil {
			t.Fatal(err)
		}
		if err := s.Check(&test.Status); err != nil {
			t.Error(err)
		}
	})
}

func TestTableIsBalanced(t *testing.T) {
	all := scenarios.All()

	notPassed := 0
	for _, s := range all {
		if s.Verdict == v1alpha1.VerdictPassed {
			continue
		}
		notPassed++
		if s.Reason == "" {
			t.Errorf("%s has no reason", s.Name)
		}
	}

	if len(all) < 40 || 2*notPassed < len(all) {
		t.Errorf("%d of %d scenarios do not pass, want half of at least 40", notPassed, len(all))
	}
}
