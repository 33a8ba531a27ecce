// Package nettest runs network tests: given a test, its status so far and an observation of the
// network, it returns the next status, the faults that the network must have, and finally the verdict.
// It is pure, and shared by the drivers for laptop, cluster and simulator.
//
// An observation extends the history: blocks with their events, and exits and starts of processes. Expressions are
// evaluated after each of these changes, so that a verdict does not depend on when a driver looks.
//
// A test is a list of checks. Each is unknown until an observation shows that it held or was violated.
// A step, and the test, can pass only if all their checks held.
package nettest

import (
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// Observation is the state of a network at one time.
type Observation struct {
	Time    time.Time
	Network *v1alpha1.PosNetwork // with its status; nil: it does not exist
	Nodes   map[string]Node      // by validator; only those that respond
	Load    *Load                // nil: it does not run
	// LoadError is why the load does not run.
	LoadError string
	// Violation is an invariant that the network has violated, as the simulator found; empty: none.
	Violation string

	// Processes are those of all nodes, also of those that do not respond; nil: the driver cannot see them.
	Processes map[string]Process
	// Transitions are the newest exits and starts of each node, the oldest first. They can repeat those of earlier
	// observations. For a node without any, they are derived from its responses.
	Transitions map[string][]Transition
	// Winners are those of the newest blocks, in any order; nil: those in the status of the network.
	Winners []message.Winner
	// Disposable says that the network exists for this test only, which allows destructive faults.
	Disposable bool

	Staking *message.Staking // nil: the network has none, or no node has reported it
	Ledger  Ledger

	// Validators are those of the chain, also the ones that have left the spec; nil: no node has reported them.
	Validators *message.Validators
	// ReadsBlocks says that the driver follows LedgerOrders.Blocks. Otherwise they are estimated from the heights.
	ReadsBlocks bool

	// Command is the state of the user's command before any node was polled for this observation.
	Command CommandState

	// Editors are the field managers that have last edited the spec during the test, if the driver knows them.
	Editors []string

	// Host lets the time limits of steps count from the last progress; nil: they count from the start.
	Host *Host

	// Trace is called whenever the expressions of a step are evaluated; nil: not needed.
	Trace func(Moment)
}

// Moment is a point in the history of a test.
type Moment struct {
	Time   time.Time
	Height int64
	Step   string
	Values map[string]any // of the variables that are known, except for latencies
}

// Process is what the supervisor of a node knows about it.
type Process struct {
	// Instance changes when the node is started on purpose, but not when it is restarted after a crash.
	// In a cluster, it is the UID of the pod. Empty: there is none.
	Instance string
	Crashes  int    // exits of this instance that the driver did not cause
	Exit     string // describes the last of them, such as "exit code 2: out of memory"
}

// Transition is an exit or a start of a node's process.
type Transition struct {
	Time    time.Time
	IsStart bool
}

// Node is the state of a node that responds.
type Node struct {
	IsCaughtUp bool                 // it votes, and has the blocks that the others had before; see poll.CaughtUp
	Faults     *message.FaultStatus // nil: none
	Status     *message.Status      // its response
}

// Load is the state of the load generator.
type Load struct {
	Pending int    // transfers that were sent and are not committed
	Done    bool   // it was stopped, and all transfers are committed
	Error   string // a transfer was lost, or committed twice

	// Unreachable is the error of the last request, if the generator has tried all nodes in vain; empty: it has one.
	Unreachable string `json:",omitempty"`

	Totals *LoadTotals
}

// LoadTotals count from the start of a load generator. A test computes the statistics of its steps from
// their differences, so that no transfer falls between two steps.
type LoadTotals struct {
	Instance  string // differs between generators
	Due       int64  // transfers that the rate has required, sent or not
	Sent      int64  // for the first time
	Committed int64
	Rejected  int64 // rejections because of overload

	Late     int64 // transfers that the generator has delayed by its own fault, sent or not
	JustSent int64 // within the last second, and not committed

	Latency Histogram // of the committed transfers, from when they were due
	Waiting Histogram // of all other transfers that are due, sent or not: their age now

	// Blocks are the newest ones with transfers, the oldest first.
	Blocks []LoadBlock `json:",omitempty"`

	// Regions has each region in which a node has been, up to MaxLoadRegions.
	Regions map[string]RegionTotals `json:",omitempty"`
}

// Orders are what a driver must ensure until the next observation. After the test, they are zero: no
// faults, no load, and all validators run.
type Orders struct {
	Faults map[string]message.Faults // by validator; the driver sets the duration, and renews them
	Stop   []string                  // validators that must not run
	Edit   []byte                    // of the network's spec, in JSON; nil: none. See RecordEdit.
	// Load keeps the load running.
	// StopLoad waits until all transfers so far are committed. Sending continues.
	Load, StopLoad bool

	// Wipe lists validators whose data must be deleted. They are also in Stop. See RecordWipe.
	Wipe []string

	Ledger LedgerOrders
}

// Update advances a test by one observation: it changes the status. A finished test does not change.
func (t *Test) Update(status *v1alpha1.PosTestStatus, o Observation) Orders {
	if status.Verdict != "" {
		return Orders{}
	}
	o.Time = o.Time.Truncate(time.Microsecond) // the precision of the status
	if status.Network != nil && !o.Time.After(status.Network.Time.Time) {
		return t.Orders(status, o.Network) // no new observation
	}

	variant, whole := t.variant(status, o.Network), o.Ledger
	o.Ledger = variant.hideMeasuredState(status, whole)
	r := &run{view: newView(variant, status, o)}
	r.wholeLedger = whole
	if !(history{r.view}).awaitsBlocks() {
		r.update()
	}
	return t.Orders(status, o.Network)
}

// RecordEdit records that Orders.Edit was applied, which resulted in a generation of the network.
func RecordEdit(status *v1alpha1.PosTestStatus, generation int64) {
	status.Steps[len(status.Steps)-1].Generation = generation
	status.Network.Generation = generation
	status.Network.StakeHeight = 0
}

// RecordWipe records that a validator of Orders.Wipe has stopped, and that its data is gone.
func RecordWipe(status *v1alpha1.PosTestStatus, validator string) {
	s := &status.Steps[len(status.Steps)-1]
	if !slices.Contains(s.Wiped, validator) {
		s.Wiped = append(s.Wiped, validator)
	}
}

// AddCheck adds a check that was made outside of the network to a finished test, such as the exit code of
// a command. Unless it held, a test that has passed gets the verdict Failed or Error.
func AddCheck(status *v1alpha1.PosTestStatus, now time.Time, check v1alpha1.TestCheck) {
	r := runAt(status, now)
	if check.Time == nil {
		check.Time = r.now()
	}
	status.Checks = append(status.Checks, check)
	if status.Verdict != v1alpha1.VerdictPassed || check.Result == v1alpha1.CheckHeld {
		return
	}

	verdict := v1alpha1.VerdictError
	if check.Result == v1alpha1.CheckViolated {
		verdict = v1alpha1.VerdictFailed
	}
	status.Cause = "all checks of the network held, but the check " + check.Name + " did not"
	r.finish(verdict, check.Name+": "+check.Evidence)
	r.setConditions()
}

// Abort finishes a test with the verdict Error, for example because an edit was rejected.
func Abort(status *v1alpha1.PosTestStatus, now time.Time, reason string) {
	r := runAt(status, now)
	r.finishStep(v1alpha1.VerdictError, reason)
	r.setConditions()
}

// Wait reports in the status why a test has not begun, for example because another one runs.
func Wait(status *v1alpha1.PosTestStatus, now time.Time, reason string) {
	r := runAt(status, now)
	r.wait(reason)
	r.setConditions()
}

// Restore finishes a test that has run before with its verdict, without running a step.
func Restore(status *v1alpha1.PosTestStatus, now time.Time, verdict v1alpha1.Verdict, reason string) {
	r := runAt(status, now)
	r.finish(verdict, reason)
	r.setConditions()
}
