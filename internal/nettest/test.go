package nettest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// Test is a valid test. It is immutable.
type Test struct {
	name, network string
	load          *v1alpha1.TestLoad
	always        *expression.Expression // of the whole test; nil: none
	measures      []measure
	steps         []step // those of the spec, and the final check

	// idle replaces a test without steps on a network that makes no blocks for it; nil: the test has steps.
	idle *Test
}

type step struct {
	v1alpha1.TestStep
	until, always, after *expression.Expression // nil: none
	faults               []testfault.Fault
	isFinal              bool
}

// expressions returns those of a step.
func (s *step) expressions() []*expression.Expression {
	all := []*expression.Expression{s.until, s.always, s.after}

	return slices.DeleteFunc(all, func(e *expression.Expression) bool { return e == nil })
}

// expressions returns those that are evaluated during a step.
func (t *Test) expressions(s *step) []*expression.Expression {
	if t.always == nil {
		return s.expressions()
	}
	return append(s.expressions(), t.always)
}

// readers returns the expressions whose variables a driver must poll during a step.
func (t *Test) readers(s *step) []*expression.Expression {
	list := t.expressions(s)
	if s.isFinal {
		return list
	}

	for _, m := range t.measures {
		list = append(list, m.expression)
	}
	return list
}

// keysOf returns the names that expressions look up.
func keysOf(list []*expression.Expression) (keys []expression.Key) {
	for _, e := range list {
		keys = append(keys, expression.Keys(e)...)
	}
	return keys
}

// blocksStep is the step of a test without steps.
var blocksStep = v1alpha1.TestStep{
	Name: "blocks", Until: "blocks >= 5 && lag == 0", For: metav1.Duration{Duration: 5 * time.Minute},
}

// idleStep replaces it if the builder rules wait for more than the test provides.
var idleStep = v1alpha1.TestStep{
	Name: "online, no block is due", Until: "onlineStake == 1.0 && lag == 0",
	For: metav1.Duration{Duration: time.Minute},
}

// defaultRate is the load of the default test, in transfers per second.
const defaultRate = 10

// Default returns the test of a network for which the user has written none. It sends transfers and
// waits for blocks, as far as the faucet and the builder rules allow.
func Default(n *v1alpha1.PosNetwork) *v1alpha1.PosTest {
	t := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: n.Name, Steps: []v1alpha1.TestStep{blocksStep}}}
	t.Name, t.Namespace = n.Name, n.Namespace
	if ptr.Deref(n.Spec.Faucet.Enabled, false) {
		t.Spec.Load = &v1alpha1.TestLoad{Rate: defaultRate}
	}

	if forecastBlock(n, t.Spec.Load).isIdle() {
		t.Spec.Load = nil
		t.Spec.Steps[0] = idleStep
	}
	return t
}

// New compiles a test. It returns all errors that the schema does not find.
func New(t *v1alpha1.PosTest) (*Test, field.ErrorList) {
	if len(t.Spec.Steps) > 0 {
		return newTest(t, t.Spec.Steps...)
	}

	out, errs := newTest(t, blocksStep)
	idle, idleErrs := newTest(t, idleStep)
	out.idle = idle
	if len(errs) > 0 { // the same as those of the other
		return out, errs
	}
	return out, idleErrs
}

func newTest(t *v1alpha1.PosTest, steps ...v1alpha1.TestStep) (*Test, field.ErrorList) {
	out := &Test{name: t.Name, network: t.Spec.Network, load: t.Spec.Load}
	var errs field.ErrorList
	out.measures, errs = out.compileMeasures(t.Spec.Measures)

	var err error
	if out.always, err = out.compile(t.Spec.Always, 0); err != nil {
		errs = append(errs, field.Invalid(field.NewPath("spec", "always"), field.OmitValueType{}, err.Error()))
	}

	for i, one := range steps {
		path := field.NewPath("spec", "steps").Index(i)
		check := func(name string, err error) {
			if err != nil { // which contains the value
				errs = append(errs, field.Invalid(path.Child(name), field.OmitValueType{}, err.Error()))
			}
		}

		if slices.ContainsFunc(out.steps, func(s step) bool { return s.Name == one.Name }) {
			errs = append(errs, field.Duplicate(path.Child("name"), one.Name))
		}
		until, err := out.compile(one.Until, i)
		check("until", err)
		always, err := out.compile(one.Always, i)
		check("always", err)
		after, err := out.compile(one.After, i)
		check("after", err)
		if one.Apply != nil {
			check("apply", validateEdit(one.Apply.Raw))
		}

		s := step{TestStep: one, until: until, always: always, after: after, faults: testfault.Of(&one)}
		check(checkProbe, s.validateProbe(out.load))
		errs = append(errs, s.findContradictions(path)...)
		out.steps = append(out.steps, s)
	}

	out.steps = append(out.steps, step{TestStep: v1alpha1.TestStep{Name: "final check"}, isFinal: true})
	return out, errs
}

// variant returns t or t.idle. The choice is fixed once the step has begun.
func (t *Test) variant(status *v1alpha1.PosTestStatus, n *v1alpha1.PosNetwork) *Test {
	switch {
	case t.idle == nil:
	case len(status.Steps) > 0:
		if status.Steps[0].Name == idleStep.Name {
			return t.idle
		}
	case n != nil && forecastBlock(n, t.load).isIdle():
		return t.idle
	}
	return t
}

// compile returns nil for an empty text.
func (t *Test) compile(text string, stepIndex int) (*expression.Expression, error) {
	if text == "" {
		return nil, nil
	}
	e, err := expressions.Compile(text)
	if err != nil {
		return nil, err
	}
	if err := t.validateVariables(e); err != nil {
		return nil, err
	}
	if stepIndex == 0 && uses(e, "load.slowdown") {
		return nil, fmt.Errorf("expression %q: load.slowdown is relative to the first step, where it is always 1: "+
			"add a step without faults, and use it in a later one", text)
	}

	return e, nil
}

// validateVariables checks what does not depend on the step or the network.
func (t *Test) validateVariables(e *expression.Expression) error {
	for _, name := range e.Variables() {
		if strings.HasPrefix(name, loadPrefix) && t.load == nil {
			return fmt.Errorf("expression %q: %s requires spec.load", e, name)
		}
	}
	return validateLookups(e)
}
