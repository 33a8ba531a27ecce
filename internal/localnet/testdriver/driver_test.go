package testdriver_test

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/testdriver"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestMain(m *testing.M) {
	validator.Main("test")
	if err := flag.Set("test.parallel", "6"); err != nil { // tests mostly wait
		panic(err)
	}
	os.Exit(m.Run())
}

// speedLimit matches the terms of the samples that hold only on a machine that is fast enough.
var speedLimit = regexp.MustCompile(`maxBlockTime < duration\('\w+'\)|load\.slowdown < \d+`)

// removeSpeedLimits makes the verdict independent of the machine. Package simnet runs the same files unchanged, in
// virtual time. The step that a wrong copy fails keeps its expressions, because a slow machine violates them, too.
func removeSpeedLimits(test *v1alpha1.PosTest, wantFailure string) {
	for i := range test.Spec.Steps {
		step := &test.Spec.Steps[i]

		waitsForCondition := step.Until != ""
		if strings.HasPrefix(wantFailure, `step "`+step.Name+`"`) {
			waitsForCondition = strings.Contains(wantFailure, ": always ")
		} else {
			step.Until = speedLimit.ReplaceAllString(step.Until, "true")
			step.Always = speedLimit.ReplaceAllString(step.Always, "true")
		}

		if waitsForCondition {
			step.For.Duration = max(step.For.Duration, await.Timeout)
		}
	}
}

// run runs the test of a file, and returns the verdict and the reason. wantFailure is the reason of a wrong copy.
func run(t *testing.T, path, wantFailure string) (v1alpha1.Verdict, string) {
	t.Helper()
	objects, err := manifest.LoadObjects([]string{path})
	if err != nil {
		t.Fatal(err)
	}
	test, network := objects.Tests[0], objects.Networks[0]
	removeSpeedLimits(test, wantFailure)
	if err := plan.CheckTest(test, network); err != nil {
		t.Fatal(err)
	}
	err = testdriver.Run(t.Context(), testdriver.Options{
		Network: supervisor.Options{Manifest: network, Source: path, Dir: t.TempDir(), Ports: ports.Config{Host: "127.0.0.1"}},
		Test:    test, OnStart: func(*supervisor.Supervisor) {}, OnUpdate: func(*v1alpha1.PosTestStatus) {},
	})
	if err != nil {
		t.Fatal(err)
	}
	return test.Status.Verdict, meta.FindStatusCondition(test.Status.Conditions, v1alpha1.ConditionFinished).Message
}

// firstTier has a fault of the links, an edit under load, staking with a faulty validator, and a failure.
var firstTier = []string{"partition", "join-under-load", "double-sign", "wrong no-quorum"}

// runSample runs a parallel subtest in its tier.
func runSample(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()

	t.Run(name, func(t *testing.T) {
		if !slices.Contains(firstTier, name) {
			suitetest.FullOnly(t, "all samples with processes")
		}
		t.Parallel()
		test(t)
	})
}

// The samples pass, and a wrong copy of each fails and says why. testdata has the copies.
func TestSamples(t *testing.T) {
	t.Parallel()

	reasons := map[string]string{
		"one-third-away":  `step "one third away": always "maxBlockTime < duration('15s')" is false at height`,
		"no-quorum":       `step "no quorum": always "blocks <= 1" is false at height`,
		"slow-network":    `step "between continents": always "maxBlockTime < duration('15s')" is false at height`,
		"join-under-load": `step "join": the network did not match its new spec within 20s: eve joins`,
		"restart":         `step "killed": always "maxBlockTime < duration('5s')" is false at height`,
		"stake-shift":     `step "draw": until "blocks >= 20 && won.dave > 2 * won.alice && fair" did not become true within 20s: at height`,
		"downtime":        `step "dave returns": always "burned == 0" is false at height`,
		"image-rollout":   `step "new version": always "maxBlockTime < duration('5s')" is false at height`,
	}
	samples, err := filepath.Glob("../../../config/samples/tests/*.yaml")
	if err != nil || len(samples) < len(reasons) {
		t.Fatalf("there are %d samples, want at least %d: %v", len(samples), len(reasons), err)
	}
	for _, path := range samples {
		name := strings.TrimSuffix(filepath.Base(path), ".yaml")
		runSample(t, name, func(t *testing.T) {
			if verdict, message := run(t, path, ""); verdict != v1alpha1.VerdictPassed {
				t.Errorf("%s: %s", verdict, message)
			}
		})
		if reasons[name] == "" {
			continue
		}
		runSample(t, "wrong "+name, func(t *testing.T) {
			verdict, message := run(t, filepath.Join("testdata", name+".yaml"), reasons[name])
			if verdict != v1alpha1.VerdictFailed || !strings.HasPrefix(message, reasons[name]) {
				t.Errorf("%s: %s\nwant\n%s", verdict, message, reasons[name])
			}
		})
	}
}
