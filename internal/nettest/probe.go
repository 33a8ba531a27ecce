package nettest

import (
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/types"
)

// ProbeOrder asks a driver to try the rules for records on a node.
type ProbeOrder struct {
	Node string
	Time types.Time // when the step started; it tells the probes of one node apart
}

// ProbeResult is how far a probe has come.
type ProbeResult struct {
	Order    ProbeOrder
	Rule     string // the first one that the node has not kept yet, such as "drop an overdraft"; empty: it has kept all
	Evidence string
	IsBroken bool // the node cannot keep the rule later

	IsPeerFault  bool      // the evidence says nothing about the node
	ProgressTime time.Time // when it began, or last kept a rule or part of one; zero: not known
	Matches      int       // the responses that equal those of a peer, once it has kept all rules
}

func (s *step) probeOrder(status *v1alpha1.TestStepStatus) ProbeOrder {
	if s.Probe == "" || status.StartTime == nil {
		return ProbeOrder{}
	}
	return ProbeOrder{Node: s.Probe, Time: types.TimeOf(status.StartTime.Time)}
}

// validateProbe rejects a probe that a correct node could fail.
func (s *step) validateProbe(load *v1alpha1.TestLoad) error {
	switch {
	case s.Probe == "":
	case load == nil:
		return errors.New("a probe needs blocks with records: add spec.load")
	case len(s.faults) > 0 || s.Apply != nil:
		return errors.New("a fault or an edit can lose the records of a probe: use two steps")
	}
	return nil
}

// probeWatch decides the check of the current step's probe.
type probeWatch struct{ *view }

func (w probeWatch) observe() outcome {
	current, s := w.step()
	r := w.Ledger.Probe
	if current.Probe == "" || r.Order != current.probeOrder(s) {
		return outcome{}
	}

	c := w.check(s.Name, checkProbe)
	evidence := printable.Line(fmt.Sprintf("%s must %s, but %s", current.Probe, r.Rule, r.Evidence), maxEvidenceBytes)
	waited := min(w.Time.Sub(s.StartTime.Add(s.Extension.Duration)), w.Time.Sub(r.ProgressTime))

	switch {
	case c.Result == v1alpha1.CheckHeld:
	case r.Rule == "":
		evidence = current.Probe + " has rejected the invalid records, and exchanged the valid ones"
		if r.Matches > 0 {
			evidence += fmt.Sprintf("; %d of its responses match those of a peer", r.Matches)
		} else {
			evidence += "; its responses were not compared with those of a peer"
		}
		w.record(c, v1alpha1.CheckHeld, evidence)
	case r.IsBroken:
		return w.violate(c, evidence)
	case waited >= current.For.Duration && r.IsPeerFault:
		return w.giveUp(c, evidence)
	case waited >= current.For.Duration:
		return w.timeOut(c, fmt.Sprintf("%s (waited %v)", evidence, current.For.Duration))
	default:
		w.record(c, v1alpha1.CheckUnknown, evidence)
	}
	return outcome{}
}
