package nettest

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
)

// maxInputs keeps the status small, which the operator writes after each observation. Further inputs have no history.
const maxInputs = 64

// spanVariables count from the start of a step, or from that of the test in spec.always. So do those of the load.
var spanVariables = []string{
	"blocks", "blockTime", "maxBlockTime", "finality.p50", "finality.p99", "maxRound", "failedRounds", "won", WonByEntry, "missed",
}

func isSpanVariable(name string) bool {
	return slices.Contains(spanVariables, name) || strings.HasPrefix(name, loadPrefix)
}

// inputLog keeps the last change of each value that the expressions of a test read.
type inputLog struct{ *view }

// Values of TestedInput.Scope. It is empty for a state of the network.
const (
	scopeStep = "step"
	scopeTest = "test"
)

func (l inputLog) scope(input expression.Input, span *v1alpha1.TestStepStatus) string {
	switch {
	case !isSpanVariable(input.Variable):
		return ""
	case span == l.status.Network.Overall:
		return scopeTest
	}
	return scopeStep
}

// find returns the history of an input; nil: it has none.
func (l inputLog) find(input expression.Input, span *v1alpha1.TestStepStatus) *v1alpha1.TestedInput {
	name, scope := input.String(), l.scope(input, span)
	for i := range l.status.Network.Inputs {
		if one := &l.status.Network.Inputs[i]; one.Name == name && one.Scope == scope {
			return one
		}
	}
	return nil
}

// beginStep forgets the counters of the previous step.
func (l inputLog) beginStep() {
	seen := l.status.Network
	seen.Inputs = slices.DeleteFunc(seen.Inputs, func(i v1alpha1.TestedInput) bool { return i.Scope == scopeStep })
}

// observe takes in the values of the current moment. A later step can fail on a state that changes now.
func (l inputLog) observe(v values) {
	if v.load != nil && v.load.P50.Duration > 0 {
		v = v.withLatency(v.load.P50.Duration, v.load.P99.Duration)
	}

	if v.span == l.status.Network.Overall {
		for _, input := range expression.Inputs(l.test.always) {
			l.update(input, v)
		}
		return
	}

	current := len(l.status.Steps) - 1
	for i := current; i < len(l.test.steps); i++ {
		for _, e := range l.test.steps[i].expressions() {
			for _, input := range expression.Inputs(e) {
				if i == current || l.scope(input, v.span) == "" {
					l.update(input, v)
				}
			}
		}
	}
}

func (l inputLog) update(input expression.Input, v values) {
	value, isKnown := lookUp(v.known, input)
	if !isKnown {
		return
	}

	seen := l.status.Network
	text, now := formatValue(value), metav1.NewMicroTime(l.at)
	h := l.find(input, v.span)
	if h == nil {
		if len(seen.Inputs) < maxInputs {
			seen.Inputs = append(seen.Inputs, v1alpha1.TestedInput{
				Name: input.String(), Scope: l.scope(input, v.span), Value: text,
				Height: seen.Height, Time: now, ReadTime: now,
			})
		}
		return
	}

	if h.Value != text {
		if h.Changes == 0 {
			h.First, h.FirstChangeTime = h.Value, &now
		}
		h.Previous, h.PreviousTime = h.Value, h.ReadTime.DeepCopy()
		h.Value, h.Time = text, now
		h.Height = seen.Height
		h.Changes++
	}
	h.ReadTime = now
}
