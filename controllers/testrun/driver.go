package testrun

import (
	"context"
	"time"

	"github.com/posnet/posnet/controllers/internal/statusinput"
	"github.com/posnet/posnet/controllers/internal/testdriver"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/control/conditions"
)

// Driver advances the tests of one network.
type Driver struct {
	Runner *testdriver.Runner

	history testdriver.History
}

// ForgetChain drops what describes the nodes and tests of a chain that a reset deletes.
func (t *Driver) ForgetChain() { t.history = testdriver.History{} }

// Advance gives the running test the current state of its network, and makes the changes that it orders.
//
// It must also run after a failed write, so that the test reaches its time limits, and without a test, because the next
// one waits for the evidence of an earlier equivocation. Its error repeats the reconcile, but is no condition of the network.
func (t *Driver) Advance(ctx context.Context, s *state.Observed, d *state.Desired, out *state.Outcome) {
	statusInput := func(now time.Time) conditions.Observation { return statusinput.Build(s, d, out, now) }

	out.Retry(t.Runner.Update(ctx, out.Tested, statusInput, &t.history))
}
