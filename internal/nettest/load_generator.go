package nettest

// A load generator that lacks processor time sends its transfers late. The rate drops and the latencies rise, as on
// a slow network. The generator counts the transfers that it has delayed itself. The test excuses the network
// only if it has also kept up with the transfers that it got.

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
)

// judgeGenerator records whether the generator has fallen behind in a step that ends.
func (m loadMeter) judgeGenerator(s *v1alpha1.TestStepStatus) {
	totals := m.totals()
	if m.test.load == nil || s.Load == nil || totals == nil {
		return
	}

	// A generator that catches up sends its backlog at once. The chain has had no time for those transfers.
	isChainSlow := m.excessUncommitted(s) > totals.JustSent
	hasKeptUp := !isChainSlow && s.Load.Rejected == 0 && explainer(m).halt() == ""

	s.Load.GeneratorFellBehind = s.Load.Late > m.tolerance(s) && hasKeptUp
}

func describeLateGenerator(load *v1alpha1.TestLoadStatus) string {
	return fmt.Sprintf("the load generator fell behind, and delayed %d of %d transfers by its own fault: "+
		"raise spec.load.resources in a cluster, or lower the rate on a laptop", load.Late, load.Due)
}

// excuseLateLoad turns a failure into an Error if a step's condition reads the numbers of a generator that fell behind.
// It returns any other outcome unchanged.
func (m loadMeter) excuseLateLoad(o outcome) outcome {
	_, s := m.step()
	readsLoad := o.verdict == v1alpha1.VerdictFailed && o.failed != nil && uses(o.failed.expression, loadPrefix)
	if !readsLoad || s.Load == nil || !s.Load.GeneratorFellBehind {
		return o
	}

	return m.giveUp(o.check, fmt.Sprintf("%s (%s)", describeLateGenerator(s.Load), o.message))
}
