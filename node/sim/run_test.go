package sim

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"time"
)

// Result is the result of a run.
type Result struct {
	Counts
	Duration time.Duration // virtual time
	Err      error         // the broken invariant, or nil
}

// Run runs a scenario to its end. It writes the trace of the run to a writer, unless that is nil.
func Run(s *Scenario, trace io.Writer) Result {
	w := newSimulation(s, s.newEngineNodes(), trace)
	if s.Engines != nil {
		if err := w.startEngines(); err != nil {
			w.fail("invalid genesis: %v", err)
		}
	}
	if trace != nil {
		w.log(s.String())
	}
	for _, f := range s.Faults {
		f.schedule(w)
	}
	for _, n := range w.nodes {
		w.after(w.Start.pick(w.rng), n.start)
	}
	w.after(s.HealTime, func() {
		w.log("all faults are over")
		w.healHeight = uint64(len(w.checker.chain))
		if w.liveness != nil {
			w.liveness.(*livenessMode).begin()
		}
	})
	if w.failure == nil && s.Engines != nil && s.Engines.drive != nil {
		s.Engines.drive(w)
	}
	for w.failure == nil && !w.done() {
		if !w.runNext(math.MaxInt64) {
			w.fail("no event is scheduled")
		}
		w.checkProgress()
	}
	w.settle()
	if w.failure == nil {
		w.checkEnd()
	}
	w.failure = cmp.Or(w.shared.findChange(), w.failure)
	if w.failure != nil {
		w.log("FAILED: " + w.failure.Error())
	}
	return Result{Counts: w.counts, Duration: w.now, Err: w.failure}
}

// checkProgress checks that without faults all honest nodes commit blocks, and all clients
// get a result for their records.
func (w *Simulation) checkProgress() {
	if stall := w.now - max(w.lastProgress, w.HealTime); stall > w.MaxStall && !w.reachedHeights() {
		w.fail("the slowest honest node has committed nothing for %v without faults: %s", stall, w.nodeStates())
	}
	for i, c := range w.clients {
		if c.pending != nil && w.now-max(c.sentAt, w.HealTime) > w.MaxStall {
			w.fail("record %s of client %d has no result after %v without faults; its last error: %v%s", c.pending.ID().Short(), i, w.now-c.sentAt, c.lastError, w.nodeStates())
		}
	}
}

func (w *Simulation) done() bool {
	if w.isOutgrown() {
		return true
	}
	return w.reachedHeights() && !slices.ContainsFunc(w.clients, func(c *client) bool { return c.pending != nil })
}

// reachedHeights reports whether all faults are over and all honest nodes have committed
// Scenario.Heights.
func (w *Simulation) reachedHeights() bool {
	if w.liveness != nil {
		return w.liveness.(*livenessMode).isOver()
	}
	return w.now >= w.HealTime && w.progress >= w.Heights
}

func (w *Simulation) isOutgrown() bool {
	return w.liveness != nil && w.liveness.(*livenessMode).outgrown
}

// The copies that only Run checks.
const (
	proposalEvidenceRule ruleCopy = "checkProposalEvidence in node/sim/enginecheck_test.go"
	stateLimit           ruleCopy = "recordState in node/sim/reference.go"
	metadataLimit        ruleCopy = "checkMetadataSize in node/sim/enginecheck_test.go"
	eventLimit           ruleCopy = "maxEvents in node/sim/enginecheck_test.go"
	penaltyRule          ruleCopy = "checkSettled in node/sim/stakingcheck_test.go"
	uptimeRule           ruleCopy = "uptimeChecker in node/sim/uptimecheck_test.go"
	timeoutRule          ruleCopy = "allowance in node/sim/pacecheck_test.go"
	weightRule           ruleCopy = "checkQuorum in node/sim/livenessmode_test.go"
	payoutRule           ruleCopy = "checkPayouts in node/sim/livenessmode_test.go"
)

// nodeStates describes all nodes, for an error.
func (w *Simulation) nodeStates() string {
	out := ""
	for _, n := range w.nodes {
		state := "down"
		if n.up() {
			state = n.process.String()
		}
		if n.outside {
			state += ", outside the core"
		}
		if n.adversary != nil {
			state += fmt.Sprintf(", adversary %T", n.adversary)
		}
		out += fmt.Sprintf("\n  %s: %s", n.name, state)
	}
	return out
}
