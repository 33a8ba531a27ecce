package nettest

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
)

// measure is an entry of spec.measures. No check reads it, so it cannot end or prolong a step.
type measure struct {
	name       string
	expression *expression.Expression
}

// compileMeasures returns the valid ones, sorted by name.
func (t *Test) compileMeasures(texts map[string]string) (measures []measure, errs field.ErrorList) {
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		e, err := expressions.CompileNumber(texts[name])
		if err == nil {
			err = t.validateVariables(e)
		}

		if err != nil {
			errs = append(errs, field.Invalid(field.NewPath("spec", "measures").Key(name), field.OmitValueType{}, err.Error()))
			continue
		}
		measures = append(measures, measure{name, e})
	}
	return measures, errs
}

// record sets the value of the measure in the step of the values, or removes it if there is none.
func (m measure) record(v values) {
	set(&v.span.Measures, m.name, v.evalNumber(m.expression))
}

// readsOnlyCounts reports whether all variables of the measure follow from the status of a step.
func (m measure) readsOnlyCounts() bool {
	return !slices.ContainsFunc(m.expression.Variables(), func(name string) bool { return name != "height" && !isSpanVariable(name) })
}

// evalNumber returns the text of a number; empty: it has no value. It has none if it depends on a latency
// that is only a lower bound.
func (v values) evalNumber(e *expression.Expression) string {
	evaluate := func(v values) string {
		text, _ := e.EvalNumber(v.known)
		return text
	}
	if v.load == nil || v.load.P50.Duration == 0 {
		return evaluate(v)
	}

	longest := func(latency time.Duration, isLowerBound bool) time.Duration {
		if isLowerBound || v.load.Committed == 0 {
			return forever
		}
		return latency
	}
	p50, p99 := v.load.P50.Duration, v.load.P99.Duration

	text := evaluate(v.withLatency(p50, p99))
	if text != evaluate(v.withLatency(longest(p50, v.load.P50IsLowerBound), longest(p99, v.load.P99IsLowerBound))) {
		return ""
	}
	return text
}

// hideMeasuredState removes the state that the current step has ordered only for measures. A test waits for a state that
// is missing, and ends its history at the state's height. That would change when steps start and end.
func (t *Test) hideMeasuredState(status *v1alpha1.PosTestStatus, l Ledger) Ledger {
	if len(t.measures) == 0 || len(status.Steps) == 0 {
		return l
	}

	current := &t.steps[len(status.Steps)-1]
	conditions := t.expressions(current)
	if readsPools(conditions) {
		return l
	}

	l.Staking = nil
	if len(current.accountNames(conditions)) == 0 {
		l.Accounts, l.StateHeight, l.IsTorn = nil, 0, false
	}
	return l
}

// measurer writes the values of spec.measures into the statuses of steps.
//
// It evaluates them at the moment at which a step ends, because the state of the network is not stored. But the load
// generator can report the step's last blocks later than that. A measure that reads only the step's counts is then
// evaluated again, so that it agrees with the counts next to it.
type measurer struct{ variables }

// values returns those of a step, with the state that is hidden from the checks.
func (m measurer) values(s *v1alpha1.TestStepStatus) values {
	whole := *m.view
	whole.Ledger = m.wholeLedger
	whole.Staking = cmp.Or(whole.Ledger.Staking, whole.Staking)
	whole.chain().loadRewards(whole.Staking)

	return variables{view: &whole, hasEvents: m.hasEvents}.of(s, true)
}

// endStep evaluates all measures for the current step, if that is one of the spec and has started.
func (m measurer) endStep() {
	current, s := m.step()
	if len(m.test.measures) == 0 || current.isFinal || s.StartTime == nil {
		return
	}

	values := m.values(s)
	for _, one := range m.test.measures {
		one.record(values)
	}
}

// earlierCommits returns the committed transfers of each step before the current one, by index.
func (m measurer) earlierCommits() map[int]int64 {
	if len(m.test.measures) == 0 {
		return nil
	}

	commits := map[int]int64{}
	for i, s := range m.status.Steps[:len(m.status.Steps)-1] {
		if s.Load != nil {
			commits[i] = s.Load.Committed
		}
	}
	return commits
}

// revise evaluates measures again for the steps that have got transfers since earlierCommits. In a step without blocks
// of its own, these were in flight, and the variables exclude them.
func (m measurer) revise(before map[int]int64) {
	for i, committed := range before {
		s := &m.status.Steps[i]
		if s.Load.Committed == committed || countBlocks(s) == 0 {
			continue
		}

		values := m.values(s)
		values.known["height"] = s.Height
		for _, one := range m.test.measures {
			if one.readsOnlyCounts() {
				one.record(values)
			}
		}
	}
}
