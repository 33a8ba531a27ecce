package nettest_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestAdviceOnNetwork(t *testing.T) {
	for _, tt := range []struct{ spec, advice, edit string }{
		{"faucet: {enabled: false}", "the load needs tokens: set faucet.enabled to true", "faucet: {enabled: true}"},
		{
			"staking: {downtime: {windowBlocks: 100, minSignedPercent: 50, slashPercent: 1}}",
			"faults can burn tokens, because downtime is slashed: to allow them, set spec.disruption.allowDestructiveTests",
			"disruption: {allowDestructiveTests: true}",
		},
	} {
		if got := verdictAfterEdits(t, tt.spec); !strings.Contains(got, tt.advice) {
			t.Errorf("got %q, want %q", got, tt.advice)
		}
		if got := verdictAfterEdits(t, tt.spec, tt.edit); !strings.HasPrefix(got, "Passed") {
			t.Errorf("with %s: %s", tt.edit, got)
		}
	}
}

func verdictAfterEdits(t *testing.T, edits ...string) string {
	t.Helper()

	n := newNetwork(t, noQuorum)
	for _, edit := range edits {
		if err := yaml.UnmarshalStrict([]byte(edit), &n.Spec); err != nil {
			t.Fatal(err)
		}
	}

	if n.Spec.Staking != nil {
		n.observe = func(_ *network, o *nettest.Observation) { o.Staking = &message.Staking{} }
	}
	return n.run(t)
}

func TestAdviceOnProbe(t *testing.T) {
	test := newNetwork(t, "steps: [{name: one}]").test
	test.Spec.Steps[0].Probe = "dave"
	if _, errs := nettest.New(test); !strings.Contains(fmt.Sprint(errs), "a probe needs blocks with records: add spec.load") {
		t.Errorf("without a load: %v", errs)
	}

	test.Spec.Load = &v1alpha1.TestLoad{Rate: 10}
	if _, errs := nettest.New(test); len(errs) > 0 {
		t.Errorf("with a load: %v", errs)
	}
}
