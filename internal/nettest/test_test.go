package nettest_test

import (
	"strings"
	"testing"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

func TestCompileNamesTheFieldOfAMistake(t *testing.T) {
	const load = "load: {rate: 1}, "

	for spec, want := range map[string]string{
		`always: "x"`:                      "spec.always: .*undeclared reference",
		`always: "x", steps: [{name: a}]`:  "spec.always: .*undeclared reference",
		`steps: [{name: a, after: "x"}]`:   "spec.steps[0].after: .*undeclared reference",
		`steps: [{name: a}, {name: a}]`:    "spec.steps[1].name: Duplicate",
		`steps: [{name: a}, {name: b}]`:    "",
		`always: "load.sent > 0"`:          "spec.always: .*load.sent requires spec.load",
		load + `always: "load.sent > 0"`:   "",
		load + `always: "load.slowdown<2"`: "spec.always: .*relative to the first step",

		load + `steps: [{name: a, after: "load.slowdown < 2"}]`:            "spec.steps[0].after: .*relative to the first step",
		load + `steps: [{name: a}, {name: b, after: "load.slowdown < 2"}]`: "",
	} {
		var test v1alpha1.PosTest
		if err := yaml.UnmarshalStrict([]byte("{"+spec+"}"), &test.Spec); err != nil {
			t.Fatal(err)
		}

		_, errs := nettest.New(&test)
		if want == "" && len(errs) == 0 {
			continue
		}
		if want == "" || len(errs) != 1 || !hasInOrder(errs[0].Error(), strings.Split(want, ".*")) {
			t.Errorf("%s: the errors are %v, want %q", spec, errs, want)
		}
	}
}

func TestDefaultFollowsTheBuilderRule(t *testing.T) {
	const blocks, idle = "blocks", "online, no block is due"

	for name, tt := range map[string]struct {
		rule               string
		hasFaucet, hasLoad bool
		step               string
	}{
		"the load makes blocks":       {"pool.size >= 1", true, true, blocks},
		"no tokens for a load":        {"pool.size >= 1", false, false, idle},
		"blocks without a load":       {"true", false, false, blocks},
		"more than the load can send": {"pool.size >= 100000", true, false, idle},
	} {
		n := newNetwork(t, "steps: [{name: a}]")
		n.Namespace = "team"
		n.Spec.Builder.When = tt.rule
		n.Spec.Faucet.Enabled = ptr.To(tt.hasFaucet)

		test := nettest.Default(n.PosNetwork)
		if test.Spec.Steps[0].Name != tt.step || (test.Spec.Load != nil) != tt.hasLoad {
			t.Errorf("%s: the default is %+v", name, test.Spec)
		}
		if test.Name != "quickstart" || test.Namespace != "team" {
			t.Errorf("%s: the test is %s/%s", name, test.Namespace, test.Name)
		}
	}
}

// The builder rule at the start chooses the step. A later change of the forecast does not replace it.
func TestDefaultStepIsChosenOnce(t *testing.T) {
	for _, tt := range []struct{ first, then, want string }{
		{"true", "pool.size >= 1", `Running: step "blocks"`},
		{"pool.size >= 1", "true", "online, no block is due/until Held"},
	} {
		p := newPollFixture(t, "")
		p.change = halted(tt.first)
		p.poll(pollInterval)

		p.change = halted(tt.then)
		p.poll(pollInterval)
		p.poll(pollInterval)
		p.want(tt.want)
	}
}
