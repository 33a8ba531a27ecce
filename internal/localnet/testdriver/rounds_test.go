package testdriver_test

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/await"
)

// The second round alone would take the new process for the one that has always run.
func TestRestartBetweenRounds(t *testing.T) {
	t.Parallel()

	o := newOneStep(t, v1alpha1.TestStep{Until: "true"})
	rounds := 0
	o.Repeat = func() bool {
		rounds++
		return rounds == 1 && errors.Join(o.network.Stop("dave"), o.network.Start("dave")) == nil
	}

	o.expect(t, v1alpha1.VerdictError, "something other than the test restarted dave")
}

func TestCrashBeforeCommandIsReady(t *testing.T) {
	t.Parallel()

	o := newOneStep(t, v1alpha1.TestStep{})
	o.OnReady = func() {
		if dave, err := os.FindProcess(o.network.State().Nodes[3].PID); err != nil || dave.Kill() != nil {
			t.Error("cannot kill dave")
		}
		await.NoError(t, "the crash", func() error {
			if o.network.State().Processes[3].History.Crashes == 0 {
				return errors.New("it is not recorded")
			}
			return nil
		})

		nettest.Abort(&o.Test.Status, time.Now(), "the command has lost its node")
	}

	o.expect(t, v1alpha1.VerdictFailed, "did not stop it: dave")
}
