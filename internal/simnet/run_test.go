package simnet_test

import (
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/types"
)

func load(t *testing.T, path string) (*v1alpha1.PosNetwork, *v1alpha1.PosTest) {
	t.Helper()
	objects, err := manifest.LoadObjects([]string{path})
	if err != nil {
		t.Fatal(err)
	}
	if len(objects.Tests) == 0 {
		return objects.Networks[0], nil
	}
	return objects.Networks[0], objects.Tests[0]
}

// simulate returns the verdict and the reason.
func simulate(t *testing.T, n *v1alpha1.PosNetwork, test *v1alpha1.PosTest, seed uint64) (v1alpha1.Verdict, string) {
	t.Helper()
	if err := simnet.Run(t.Context(), simnet.Options{Network: n, Test: test, Seed: seed}); err != nil {
		t.Fatal(err)
	}
	return test.Status.Verdict, meta.FindStatusCondition(test.Status.Conditions, v1alpha1.ConditionFinished).Message
}

// TestSamples checks that the samples pass, and that their wrong copies fail, as with real processes.
func TestSamples(t *testing.T) {
	samples, err := filepath.Glob("../../config/samples/tests/*.yaml")
	if err != nil || len(samples) == 0 {
		t.Fatalf("there are no samples: %v", err)
	}
	for _, path := range samples {
		name := strings.TrimSuffix(filepath.Base(path), ".yaml")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, test := load(t, path)
			for seed := range suitetest.ByTier[uint64](t, 1, 5) {
				if verdict, message := simulate(t, n, test.DeepCopy(), seed); verdict != v1alpha1.VerdictPassed {
					t.Errorf("seed %d: %s: %s", seed, verdict, message)
				}
			}
		})
	}

	copies, err := filepath.Glob("../localnet/testdriver/testdata/*.yaml")
	if err != nil || len(copies) == 0 {
		t.Fatalf("there are no wrong copies: %v", err)
	}
	for _, path := range copies {
		t.Run("wrong "+filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			n, test := load(t, path)
			if verdict, message := simulate(t, n, test, 1); verdict != v1alpha1.VerdictFailed || !strings.HasPrefix(message, "step ") {
				t.Errorf("the wrong copy: %s: %s", verdict, message)
			}
		})
	}
}

// TestRandomTests checks that the tests of some seeds pass, and that a seed determines test and result.
func TestRandomTests(t *testing.T) {
	t.Parallel()
	n, _ := load(t, "../../config/samples/quickstart.yaml")
	for seed := range uint64(12) {
		first, second := simnet.RandomTest(n, seed), simnet.RandomTest(n, seed)
		if verdict, message := simulate(t, n, first, seed); verdict != v1alpha1.VerdictPassed {
			t.Errorf("seed %d: %s: %s", seed, verdict, message)
		}
		if seed%4 != 0 {
			continue
		}
		if simulate(t, n, second, seed); !reflect.DeepEqual(first, second) {
			t.Errorf("seed %d: two runs have different results:\n%+v\n%+v", seed, first, second)
		}
	}
}

// TestDefects checks that samples fail if nodes have a defect.
func TestDefects(t *testing.T) {
	// The second vote of an equivocator breaks this rule, too. With some seeds, a node reports that first.
	const unjustifiedVote = "dave has sent a precommit for a block without a quorum of prevotes"

	equivocator := map[string]sim.Adversary{"dave": sim.Equivocator{}}
	for name, tt := range map[string]struct {
		sample  string
		options simnet.Options
		want    string
	}{
		"double vote":    {"one-third-away", simnet.Options{Adversaries: equivocator}, "validators equivocated"},
		"lost record":    {"no-quorum", simnet.Options{Defect: sim.LostRecords}, "has accepted and lost"},
		"exit":           {"slow-network", simnet.Options{Defect: sim.FailingDisk}, "a node exited"},
		"forgotten lock": {"restart", simnet.Options{Defect: sim.ForgottenVotes}, "after another message of the same step"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const maxSeeds = 10
			for seed := range uint64(maxSeeds) {
				o := tt.options
				o.Network, o.Test = load(t, "../../config/samples/tests/"+tt.sample+".yaml")
				o.Seed = seed
				if err := simnet.Run(t.Context(), o); err != nil {
					t.Fatal(err)
				}
				message := meta.FindStatusCondition(o.Test.Status.Conditions, v1alpha1.ConditionFinished).Message
				switch verdict := o.Test.Status.Verdict; {
				case verdict == v1alpha1.VerdictFailed && strings.Contains(message, tt.want):
					t.Logf("seed %d: %s", seed, message)
					return
				case o.Adversaries != nil && verdict == v1alpha1.VerdictFailed && strings.Contains(message, unjustifiedVote):
				case verdict != v1alpha1.VerdictPassed:
					t.Fatalf("seed %d: %s: %s", seed, verdict, message)
				}
			}
			t.Errorf("none of %d seeds failed with %q", maxSeeds, tt.want)
		})
	}
}

// TestEdits changes everything that a running network can change, while a validator is away.
func TestEdits(t *testing.T) {
	t.Parallel()
	n, _ := load(t, "../../config/samples/quickstart.yaml")
	step := func(name, edit, until string) v1alpha1.TestStep {
		s := v1alpha1.TestStep{Name: name, Until: until}
		s.For.Duration = 5 * 60e9
		if edit != "" {
			s.Apply = &runtime.RawExtension{Raw: []byte(edit)}
		}
		return s
	}
	for i := range 250 { // as many as a manifest may have
		account := types.NewPrivateKey(types.SumHash([]byte{byte(i)})).Public().String()
		n.Spec.Ledger.Accounts = append(n.Spec.Ledger.Accounts, v1alpha1.AccountBalance{Account: account, Balance: 1})
	}
	test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: n.Name, Load: &v1alpha1.TestLoad{Rate: 5}, Steps: []v1alpha1.TestStep{
		step("rule", `{"builder":{"when":"idle >= duration('1s')"}}`, "blocks >= 3 && lag == 0"),
		step("two join", `{"validators":[{"name":"eve","stake":20,"replicas":2}]}`, "won.eve + won['eve-1'] >= 1"),
		step("stakes", `{"validators":[{"name":"alice","stake":10},{"name":"dave","stake":40}]}`, "won.dave >= 2"),
	}}}
	test.Name = "edits"
	test.Spec.Steps[2].Disconnect = []string{"bob"}
	if verdict, message := simulate(t, n, test, 1); verdict != v1alpha1.VerdictPassed {
		t.Errorf("%s: %s", verdict, message)
	}
	invalid := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: n.Name, Steps: []v1alpha1.TestStep{step("reward", `{"ledger":{"blockReward":7}}`, "blocks >= 1")}}}
	invalid.Name = "invalid"
	if verdict, message := simulate(t, n, invalid, 1); verdict != v1alpha1.VerdictError || !strings.Contains(message, "spec.ledger.blockReward") {
		t.Errorf("an edit that requires a new network: %s: %s", verdict, message)
	}
}

// A new stake needs blocks to take effect, and an idle network makes them. The rule manual holds back the second one,
// which is not the fault of the network.
func TestStakeEditOfIdleChain(t *testing.T) {
	t.Parallel()

	n, _ := load(t, "../../config/samples/dev.yaml")
	for _, until := range []string{"true", ""} {
		s := v1alpha1.TestStep{Name: "edit", Until: until}
		s.For.Duration = 20e9
		s.Apply = &runtime.RawExtension{Raw: []byte(`{"validators":[{"name":"dave","stake":500}]}`)}
		test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: n.Name, Steps: []v1alpha1.TestStep{s}}}
		test.Name = "idle"

		verdict, message := simulate(t, n, test.DeepCopy(), 1)
		if verdict != v1alpha1.VerdictPassed || !strings.HasSuffix(message, "up to height 2") {
			t.Errorf("until %q: %s: %s", until, verdict, message)
		}

		manual := n.DeepCopy()
		manual.Spec.Builder.When = "manual"
		if verdict, message := simulate(t, manual, test, 1); verdict != v1alpha1.VerdictError {
			t.Errorf("until %q, with the rule manual: %s: %s", until, verdict, message)
		}
	}
}

// Virtual time passes even if a node waits neither for messages nor for timers.
func TestBlocksWithoutPause(t *testing.T) {
	t.Parallel()

	n, _ := load(t, "../../config/samples/dev.yaml")
	n.Spec.Validators = n.Spec.Validators[:1]
	n.Spec.Builder.When = "true"

	test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: n.Name}}
	if verdict, message := simulate(t, n, test, 1); verdict != v1alpha1.VerdictPassed {
		t.Errorf("%s: %s", verdict, message)
	}
}
