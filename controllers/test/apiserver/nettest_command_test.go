package apiserver

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// reportCommand annotates a test as the plugin does.
func (r *testEnv) reportCommand(name, value string) {
	r.t.Helper()

	test := &v1alpha1.PosTest{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: name}}
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationCommand, value)
	if err := r.client.Patch(r.t.Context(), test, client.RawPatch(apitypes.MergePatchType, patch)); err != nil {
		r.t.Fatal(err)
	}
}

// A test waits for a command as long as the plugin renews its annotation, also across a restart of the operator.
func TestNetworkTestAwaitsCommand(t *testing.T) {
	suitetest.FullOnly(t, "it runs two tests with real nodes")
	t.Parallel()
	const interval = nettest.CommandTTL / 4

	r := newTestEnv(t)
	for _, name := range []string{"exits", "killed"} {
		r.createTest(name, "  network: alpha\n  steps: [{name: one, until: \"blocks >= 1\"}]\n")
		r.reportCommand(name, "running")
		r.awaitTest(name, "it is queued", func(s *v1alpha1.PosTestStatus) bool { return len(s.Conditions) > 0 })
	}
	r.apply("alpha", twoValidators+activeBuilder)
	r.awaitReady("alpha")
	r.reportCommand("exits", "running still")

	r.awaitTest("exits", "the network has recovered", nettest.HasRecovered)
	r.stop()
	r.startOperator()
	for i := range 6 {
		r.reportCommand("exits", fmt.Sprint("running ", i))
		if s := r.passTestTime("exits", interval); s.Verdict != "" {
			t.Fatalf("the test has ended before its command: %v", unexpectedStatus{s})
		}
	}

	r.reportCommand("exits", "exited")
	if s := r.awaitVerdict("exits", v1alpha1.VerdictPassed, ""); !nettest.HasAwaitedCommand(s) {
		t.Errorf("the test has not seen the exit: %v", unexpectedStatus{s})
	}

	r.awaitTest("killed", "the network has recovered", nettest.HasRecovered)
	for range 4 {
		r.passTestTime("killed", interval)
	}
	if s := r.awaitVerdict("killed", v1alpha1.VerdictPassed, ""); nettest.HasAwaitedCommand(s) {
		t.Errorf("the test claims to have seen an exit: %v", unexpectedStatus{s})
	}
}
