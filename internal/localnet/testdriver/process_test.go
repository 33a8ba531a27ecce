package testdriver_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/testdriver"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/await"
)

// oneStep is a test of the quickstart network.
type oneStep struct {
	testdriver.Options
	network *supervisor.Supervisor
}

func newOneStep(t *testing.T, step v1alpha1.TestStep) *oneStep {
	t.Helper()

	n, err := manifest.Load("../../../config/samples/quickstart.yaml")
	if err != nil {
		t.Fatal(err)
	}
	step.Name = "only"
	step.For.Duration = await.Timeout

	o := &oneStep{}
	o.Network = supervisor.Options{Manifest: n, Dir: t.TempDir(), Ports: ports.Config{Host: "127.0.0.1"}}
	o.OnStart = func(started *supervisor.Supervisor) { o.network = started }
	o.Test = nettest.Default(n)
	o.Test.Spec.Load = nil
	o.Test.Spec.Steps = []v1alpha1.TestStep{step}

	return o
}

func (o *oneStep) expect(t *testing.T, verdict v1alpha1.Verdict, reason string) {
	t.Helper()

	if err := testdriver.Run(t.Context(), o.Options); err != nil {
		t.Fatal(err)
	}

	message := meta.FindStatusCondition(o.Test.Status.Conditions, v1alpha1.ConditionFinished).Message
	if o.Test.Status.Verdict != verdict || !strings.Contains(message, reason) {
		t.Errorf("%s: %s\nwant %s: %s", o.Test.Status.Verdict, message, verdict, reason)
	}
}

// A crash fails the test. OnFinish then finds the network without the faults of the step.
func TestCrash(t *testing.T) {
	t.Parallel()

	o := newOneStep(t, v1alpha1.TestStep{Stop: []string{"bob"}, Disconnect: []string{"alice"}})
	isKilled := false
	o.OnUpdate = func(s *v1alpha1.PosTestStatus) {
		if !isKilled && len(s.Steps) > 0 && s.Steps[0].StartTime != nil {
			dave, err := os.FindProcess(o.network.State().Nodes[3].PID)
			isKilled = err == nil && dave.Kill() == nil
		}
	}

	restored := 0
	o.OnFinish = func() {
		for _, v := range o.network.State().Nodes {
			await.NoError(t, v.Name, func() error {
				c, err := client.Dial(t.Context(), v.Address, client.Options{})
				if err != nil {
					return err
				}
				defer c.Close()

				status, err := c.Status(t.Context())
				if status.Faults != nil {
					return fmt.Errorf("it is %v", status.Faults)
				}
				return err
			})
			restored++
		}
	}

	o.expect(t, v1alpha1.VerdictFailed, "did not stop it: dave")
	if restored != 4 {
		t.Errorf("OnFinish has seen %d nodes, want 4", restored)
	}
}

func TestWipe(t *testing.T) {
	t.Parallel()

	o := newOneStep(t, v1alpha1.TestStep{Wipe: []string{"dave"}, Until: "restarts.dave == 1"})
	isDeleted := false
	o.OnUpdate = func(s *v1alpha1.PosTestStatus) {
		if len(s.Steps) > 0 {
			_, err := os.Stat(filepath.Join(o.network.Dir.Path(), "dave", state.DataDir))
			isDeleted = isDeleted || os.IsNotExist(err)
		}
	}
	o.OnFinish = func() {
		if o.network.Wipe("alice") == nil {
			t.Error("a running validator was wiped")
		}
	}

	o.expect(t, v1alpha1.VerdictPassed, "")
	if !isDeleted {
		t.Error("the data of dave was never gone")
	}
}
